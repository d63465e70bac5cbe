/** Runs other projects' conformance suites, which use node:test, in a separate process. */
import { spawn } from 'node:child_process'
import { text } from 'node:stream/consumers'
import { ownEnvironment, root } from './cli.ts'

export interface SuiteResult {
  readonly passed: number
  /** The name and error of each failed test. */
  readonly failed: readonly string[]
}

/** @param file relative to the repository root @throws if the suite does not finish */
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
