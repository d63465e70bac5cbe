/** The command `base-kv` as users run it: a process with arguments, output and an exit code. */
import { type ChildProcess, spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { identify } from '../../packages/app/cli/src/cluster/process-identity.ts'

export const root = fileURLToPath(new URL('../../', import.meta.url))

export interface Ended {
  readonly code: number | null
  readonly signal: NodeJS.Signals | null
  readonly stdout: string
  readonly stderr: string
}

export interface CliOptions {
  readonly env?: Readonly<Record<string, string>>
  readonly stdin?: string | Uint8Array
  /** The built clone whose command runs; this one by default. */
  readonly checkout?: string
  readonly withinMs?: number
  /** A command that runs the rest, such as one that enters a network namespace. */
  readonly through?: readonly string[]
  /** Runs the command's code inside the test; only `env` and `stdin` apply. Not for commands that start nodes or wait for signals. */
  readonly inProcess?: boolean
}

export interface RunningCli {
  readonly child: ChildProcess
  /** What it printed so far. */
  readonly stdout: string
  readonly stderr: string
  readonly ended: Promise<Ended>
}

/** Clusters and nodes started with this environment end with the test process. */
export function ownEnvironment(): Record<string, string> {
  const { startTicks } = identify(process.pid)
  return {
    BASE_KV_SUPERVISOR: `${process.pid}:${startTicks}`,
    // Tests enable the other services only when needed, because each slows down startup.
    BASE_KV_STORES: 'kv.store',
    // An earlier release ignores this variable, whereas it would refuse the key in a file.
    BASE_KV_STORAGE_DISK_FREE_PERCENT_MIN: '0',
  }
}

function commandEnvironment(env: CliOptions['env']): Record<string, string> {
  const { BASE_KV_ENDPOINTS: _, BASE_KV_DATA: __, ...inherited } = process.env
  return { ...(inherited as Record<string, string>), ...ownEnvironment(), ...env }
}

export function startCli(
  args: readonly string[],
  { env = {}, stdin, withinMs = 110_000, through = [], checkout = root }: CliOptions = {},
): RunningCli {
  if (!existsSync(`${root}packages/app/cli/dist/base-kv.cjs`)) throw new Error('nothing is built; run `npm run build`')
  const [command = '', ...rest] = [...through, process.execPath, join(checkout, 'packages/app/cli/main.mjs'), ...args]
  const child = spawn(command, rest, {
    env: commandEnvironment(env),
    stdio: ['pipe', 'pipe', 'pipe'],
  })
  const output = { stdout: '', stderr: '' }
  child.stdout.setEncoding('utf8').on('data', (text: string) => (output.stdout += text))
  child.stderr.setEncoding('utf8').on('data', (text: string) => (output.stderr += text))
  // It may end without having read everything.
  child.stdin.on('error', () => {})
  child.stdin.end(stdin ?? '')
  const timer = setTimeout(() => child.kill('SIGKILL'), withinMs)
  const ended = new Promise<Ended>((resolve, reject) => {
    child.on('error', reject)
    child.on('close', (code, signal) => {
      clearTimeout(timer)
      resolve({ code, signal, ...output })
    })
  })
  return {
    child,
    get stdout() {
      return output.stdout
    },
    get stderr() {
      return output.stderr
    },
    ended,
  }
}

export async function runCli(args: readonly string[], options: CliOptions = {}): Promise<Ended> {
  if (!options.inProcess) return startCli(args, options).ended
  const { runInProcess } = await import('./cli-in-process.ts')
  return runInProcess(args, { ...options, env: commandEnvironment(options.env) })
}
