/**
 * Runs the simulator's command in a child process, because a mutant and a random run's global timers cannot be undone. The
 * children share a compile cache, so that types are stripped only once.
 */
import { execFile } from 'node:child_process'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

const main = fileURLToPath(new URL('main.ts', import.meta.url))

export interface ProcessOutcome {
  /** null: it was killed. */
  readonly code: number | null
  readonly out: string
  readonly err: string
}

export function ownProcess(...words: readonly string[]): Promise<ProcessOutcome> {
  // A large young generation saves garbage collections.
  const heap = ['--min-semi-space-size=64', '--max-semi-space-size=64']
  // V8 otherwise starts a full collection for about every 64 MiB of new buffers.
  heap.push('--external-memory-accounted-in-global-limit', '--initial-old-space-size=512')
  const args = ['--no-warnings', ...heap, '--conditions=source', main, ...words]
  const env = { NODE_COMPILE_CACHE: join(tmpdir(), 'node-compile-cache'), ...process.env }
  return new Promise((resolve) => {
    execFile(process.execPath, args, { env, maxBuffer: 1 << 28, timeout: 1_800_000 }, (error, out, err) => {
      const code = typeof error?.code === 'number' ? error.code : null
      resolve({ code: error ? code : 0, out, err })
    })
  })
}
