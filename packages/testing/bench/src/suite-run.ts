/** The context of a suite: its own folder, and processes that end when it finishes or is interrupted. */
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { KvError } from '@base-kv/base'
import { Children } from './children.ts'
import { describeMachine, type Machine } from './machine.ts'
import { makeScratchFolder } from './scratch-folder.ts'

/** The root of this checkout. */
export const CLONE = fileURLToPath(new URL('../../../..', import.meta.url))

export const versionOf = (clone: string): string =>
  (JSON.parse(readFileSync(join(clone, 'package.json'), 'utf8')) as { version: string }).version

export interface SuiteRun extends AsyncDisposable {
  readonly startedAt: string
  readonly machine: Machine
  readonly children: Children
}

/** @throws KvError BadConfig */
export function beginRun(signal: AbortSignal): SuiteRun {
  const scratch = makeScratchFolder(CLONE)
  const children = new Children(scratch.path)
  const stop = () => void children.stop()
  signal.addEventListener('abort', stop)
  return {
    startedAt: new Date().toISOString(),
    machine: describeMachine(scratch),
    children,
    async [Symbol.asyncDispose]() {
      signal.removeEventListener('abort', stop)
      await children.stop()
    },
  }
}

/**
 * Checks the value of `--baseline`.
 * @throws KvError BadRequest
 */
export function checkCheckout(folder: string): void {
  if (existsSync(join(folder, 'bin/base-kv.mjs')) && existsSync(join(folder, 'packages/app/cli/dist'))) return
  throw new KvError('BadRequest', `--baseline ${folder} is not a built checkout of base-kv`, {
    hint: 'run `npm run build` there',
  })
}
