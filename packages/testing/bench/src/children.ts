/**
 * Owns the processes, cgroups and folder of a run. `stop` removes them; if this process dies first, a watchdog shell does so
 * when its pipe closes.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdirSync, openSync, readFileSync, rmdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { KvError } from '@base-kv/base'

const STOP_WITHIN_MS = 8_000

// Reads PIDs and cgroup paths, one per line. It exits on "done", and cleans up if the pipe closes without it.
const WATCH = `trap '' INT TERM HUP
folder=$1
shift
pids=
while read -r line; do
  case $line in
    done) exit 0 ;;
    /*) set -- "$@" "$line" ;;
    *) pids="$pids $line" ;;
  esac
done
for pid in $pids; do kill -9 "$pid" 2>/dev/null; done
sleep 0.2
for group; do
  for _ in 1 2 3 4 5 6 7 8 9 10; do
    if [ ! -d "$group" ] || rmdir -- "$group"; then break; fi
    sleep 1
  done
done
rm -rf -- "$folder"`

// The shell becomes the server and keeps its PID.
const ENTER_CGROUP = 'echo $$ > "$0/cgroup.procs" && exec "$@"'

export interface Child {
  readonly name: string
  readonly pid: number
  readonly logFile: string
  /** Throws with the end of its log when the process has ended. */
  check(): void
  exited(): Promise<void>
  /** Starts a new process with the same command, after the previous one has exited. */
  restart(): void
}

export class Children {
  /** Holds all files of the run, and is removed at the end. */
  readonly folder: string
  readonly #processes: { readonly name: string; readonly process: ChildProcess; readonly logFile: string | null }[] = []
  readonly #cgroups: string[] = []
  readonly #watch: ChildProcess
  #cgroupOf: ((name: string) => string) | undefined
  #stopped: Promise<void> | undefined

  constructor(folder: string) {
    this.folder = folder
    this.#watch = spawn('sh', ['-c', WATCH, 'sh', folder], { stdio: ['pipe', 'ignore', 'ignore'], detached: true })
    this.#watch.stdin?.on('error', () => {})
    this.#watch.on('error', () => {})
    this.#watch.unref()
  }

  /**
   * Starts a server with its output in a file.
   * @param more additional environment variables
   */
  start(name: string, command: string, args: readonly string[], cwd?: string, more: NodeJS.ProcessEnv = {}): Child {
    const logFile = join(this.folder, `${name}.log`)
    const cgroup = this.#cgroupOf?.(name)
    const [program, ...programArgs] = cgroup ? ['sh', '-c', ENTER_CGROUP, cgroup, command, ...args] : [command, ...args]
    const launch = (): ChildProcess => {
      const log = openSync(logFile, 'a')
      const launched = this.#spawn(name, program, programArgs, {
        stdio: ['ignore', log, log],
        logFile,
        more,
        ...(cwd ? { cwd } : {}),
      })
      closeSync(log)
      return launched
    }
    let child = launch()
    return {
      name,
      get pid() {
        return child.pid as number
      },
      logFile,
      exited: async () => {
        if (child.exitCode === null && child.signalCode === null) await once(child, 'exit')
      },
      restart: () => void (child = launch()),
      check: () => {
        if (child.exitCode === null && child.signalCode === null) return
        throw new KvError(
          'InternalError',
          `${name} ended (${child.signalCode ?? child.exitCode}): ${lastLines(logFile)}`,
        )
      },
    }
  }

  /** Runs a command and returns its output. Calls `onPid` once it has started. */
  async run(name: string, command: string, args: readonly string[], onPid?: (pid: number) => void): Promise<string> {
    const child = this.#spawn(name, command, args, { stdio: ['ignore', 'pipe', 'pipe'], logFile: null })
    onPid?.(child.pid as number)
    let printed = ''
    let complaint = ''
    child.stdout?.setEncoding('utf8').on('data', (text: string) => (printed += text))
    child.stderr?.setEncoding('utf8').on('data', (text: string) => (complaint += text))
    const code = await new Promise((resolve, reject) => {
      child.on('close', (exit, signal) => resolve(exit ?? signal))
      child.on('error', reject)
    })
    this.#processes.splice(
      this.#processes.findIndex(({ process }) => process === child),
      1,
    )
    if (code === 0) return printed
    throw new KvError(
      'InternalError',
      `${name} ended with ${String(code)}: ${(complaint || printed).trim().slice(-500)}`,
    )
  }

  /**
   * Creates a cgroup, which is removed after the processes have exited.
   * @param path absolute
   */
  createCgroup(path: string): void {
    if (this.#stopped) throw new KvError('Cancelled', 'the run is being stopped')
    mkdirSync(path)
    this.#cgroups.push(path)
    this.#watch.stdin?.write(`${path}\n`)
  }

  /**
   * Makes every later server start inside a cgroup, so that it sees its limits and is charged for all of its memory.
   * @param cgroupOf returns the path for a server's name
   */
  startInCgroups(cgroupOf: (name: string) => string): void {
    this.#cgroupOf = cgroupOf
  }

  /** Ends all processes, removes the cgroups and the folder. */
  stop(): Promise<void> {
    return (this.#stopped ??= this.#stop())
  }

  async #stop(): Promise<void> {
    const running = this.#processes.filter(({ process }) => process.exitCode === null && process.signalCode === null)
    const ended = running.map(({ process }) => new Promise((resolve) => process.once('exit', resolve)))
    for (const { process } of running) process.kill('SIGTERM')
    const cut = setTimeout(() => running.forEach(({ process }) => process.kill('SIGKILL')), STOP_WITHIN_MS)
    await Promise.all(ended)
    clearTimeout(cut)
    for (const path of this.#cgroups) rmdirSync(path)
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 })
    this.#watch.stdin?.end('done\n')
  }

  #spawn(
    name: string,
    command: string,
    args: readonly string[],
    {
      stdio,
      logFile,
      cwd,
      more,
    }: { stdio: ('ignore' | 'pipe' | number)[]; logFile: string | null; cwd?: string; more?: NodeJS.ProcessEnv },
  ): ChildProcess {
    if (this.#stopped) throw new KvError('Cancelled', 'the run is being stopped')
    // Settings of the user's own nodes must not reach these.
    const own = Object.entries(process.env).filter(([key]) => !/^(BASE_KV_|ETCD_|NODE_)/.test(key))
    const env = { ...Object.fromEntries(own), ...more }
    // Use a separate process group, so that this process handles Ctrl-C and stops them in order.
    const child = spawn(command, args, { stdio, env, detached: true, ...(cwd ? { cwd } : {}) })
    child.on('error', () => {})
    if (child.pid === undefined) throw new KvError('InternalError', `${name} could not be started: ${command}`)
    this.#processes.push({ name, process: child, logFile })
    this.#watch.stdin?.write(`${child.pid}\n`)
    return child
  }
}

function lastLines(file: string): string {
  return readFileSync(file, 'utf8').trim().split('\n').slice(-5).join(' | ').slice(-1_000) || 'it said nothing'
}
