import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { convertProcessSignalToExitCode } from 'node:util'
import { KvError } from '@base-kv/base'
import { cloneRoot } from '../installation.ts'

/** Node's arguments for a tool. An installed package contains only the chaos runner. */
function toolArguments(name: string): string[] {
  if (cloneRoot !== null) return [join(cloneRoot, 'scripts/launch.mjs'), name]
  const main = fileURLToPath(new URL(`../../../../testing/${name}/dist/main.js`, import.meta.url))
  if (existsSync(main)) return [main]
  throw new KvError('BadRequest', `${name} is not part of the installed package`, {
    hint: `clone the repository and run: npm run ${name}`,
  })
}

/**
 * Runs `bench`, `chaos` or `sim` in a child process.
 * @returns its exit code
 */
export function runScript(name: string, args: readonly string[]): Promise<number> {
  const child = spawn(process.execPath, [...toolArguments(name), ...args], { stdio: 'inherit' })
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => child.kill(signal))
  return new Promise((resolve, reject) => {
    child.on('error', reject)
    child.on('exit', (code, signal) => resolve(code ?? convertProcessSignalToExitCode(signal as NodeJS.Signals)))
  })
}
