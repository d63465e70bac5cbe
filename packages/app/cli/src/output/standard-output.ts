/**
 * What happens when the reader of standard output goes away. By default, a command finishes its work and keeps its exit
 * code, so that `cluster up --detach | head -1` starts the whole cluster and `status | head -1` still reports a failure.
 */
import { KvError } from '@base-kv/base'
import { printError } from './print-error.ts'

let isListing = false

/** For a listing that a reader may cut short, as in `base-kv scan | head`. The command then ends with exit code 0. */
export function endWhenReaderLeaves(): void {
  isListing = true
}

export function handleOutputErrors(): void {
  process.stdout.on('error', (error: NodeJS.ErrnoException) => {
    if (error.code !== 'EPIPE') process.exit(printError(outputFailure(error)))
    if (isListing) process.exit(0)
  })
  // There is nowhere left to report this, and a lost message is no reason to abandon the work.
  process.stderr.on('error', () => {})
}

export function outputFailure({ code }: NodeJS.ErrnoException): KvError {
  const message = `cannot write to standard output (${code})`
  if (code === 'EPIPE')
    return new KvError('StorageFailed', message, { hint: 'the output is incomplete, because its reader has exited' })
  const isFull = code === 'ENOSPC' || code === 'EDQUOT'
  return new KvError(isFull ? 'NoSpace' : 'InternalError', message, {
    hint: `the output is incomplete; ${isFull ? 'free disk space, or redirect' : 'redirect'} it elsewhere`,
  })
}
