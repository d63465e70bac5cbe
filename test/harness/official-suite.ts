/** The suites that other projects have for implementations of their interfaces: programs of node:test, run beside jest. */
import { spawn } from 'node:child_process'
import { text } from 'node:stream/consumers'
import { ownEnvironment, root } from './cli.ts'

export interface SuiteResult {
  readonly passed: number
  /** Each with its name and why. */
  readonly failed: readonly string[]
}

/** `file`, from the root of the repository. Rejects when it does not come to its end. */
export async function runOfficialSuite(file: string, env: Readonly<Record<string, string>>): Promise<SuiteResult> {
  const args = ['--no-warnings', '--conditions=source', '--test-reporter=tap', file]
  const { NODE_OPTIONS: _, ...inherited } = process.env
  const child = spawn(process.execPath, args, {
    cwd: root,
    env: { ...inherited, ...ownEnvironment(), ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: 280_000,
  })
  const [tap, errors] = await Promise.all([text(child.stdout), text(child.stderr)])
  const count = (what: string) => Number(new RegExp(`^# ${what} (\\d+)$`, 'm').exec(tap)?.[1])
  const failed = [...tap.matchAll(/^not ok .*\n(?: .*\n)*/gm)].map(([lines]) => lines)
  if (count('tests') === count('pass') + failed.length) return { passed: count('pass'), failed }
  throw new Error(`${file} did not come to its end:\n${tap.slice(-2_000)}\n${errors}`)
}
