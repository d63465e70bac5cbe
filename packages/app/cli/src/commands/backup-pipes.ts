/** Standard input and output as the source and the destination of a backup stream. */
import { addAbortListener } from 'node:events'
import { addAbortSignal } from 'node:stream'
import { KvError } from '@base-kv/base'

/** The nodes abort a backup after a minute without progress anyway. */
const STALLED_MS = 60_000

/**
 * @returns a function that writes to it.
 * @throws KvError BadRequest if it is a terminal
 */
export function takeStandardOutput(signal: AbortSignal): (bytes: Uint8Array) => Promise<void> {
  if (process.stdout.isTTY) {
    throw new KvError('BadRequest', 'a backup is not written to a terminal', {
      hint: 'pipe it to another program, or redirect it to a file',
    })
  }
  // The write reports an error, so that the backup is cancelled on the nodes before the process exits.
  process.stdout.removeAllListeners('error').on('error', () => {})
  return (bytes) =>
    new Promise((resolve, reject) => {
      const end = (error: unknown): void => {
        clearTimeout(timer)
        listener[Symbol.dispose]()
        if (error) reject(error)
        else resolve()
      }
      const timer = setTimeout(
        () => end(incomplete(`standard output has accepted nothing for ${STALLED_MS / 1_000} s`)),
        STALLED_MS,
      )
      const listener = addAbortListener(signal, () => end(signal.reason))
      process.stdout.write(bytes, (error?: NodeJS.ErrnoException | null) =>
        end(error && incomplete(`cannot write to standard output (${error.code})`)),
      )
    })
}

const incomplete = (message: string): KvError =>
  new KvError('StorageFailed', message, {
    hint: 'the backup is incomplete; check the file or the program that receives it',
  })

/** @throws KvError BadRequest if it is a terminal, or the signal's reason */
export async function* readStandardInput(signal: AbortSignal): AsyncGenerator<Uint8Array> {
  if (process.stdin.isTTY)
    throw new KvError('BadRequest', 'standard input is a terminal', { hint: 'pipe a backup into the command' })
  try {
    yield* addAbortSignal(signal, process.stdin)
  } catch (thrown) {
    signal.throwIfAborted()
    throw thrown
  }
}
