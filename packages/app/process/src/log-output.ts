/** Standard output for the log. A reader that stalls, a suspended terminal or a full disk must not stop the node. */
import { fstatSync } from 'node:fs'
import type { Writable } from 'node:stream'
import pino from 'pino'

/** Output that cannot be written is buffered up to this size; later lines are dropped. */
const BUFFERED_CHARS_MAX = 1024 * 1024

export function openLogOutput(onDropped: (lines: number) => void): pino.DestinationStream {
  if (fstatSync(1).isFile()) {
    return pino.destination({ dest: 1, sync: true, maxLength: BUFFERED_CHARS_MAX }).on('error', () => {})
  }
  // Node.js writes to pipes and sockets without blocking, but has no public way to do so for a terminal.
  const { _handle: handle } = process.stdout as { _handle?: { setBlocking?(blocking: boolean): void } }
  handle?.setBlocking?.(false)
  // The command line exits when its output fails; a node must keep serving.
  process.stdout.removeAllListeners('error')
  return lossy(process.stdout, onDropped)
}

/** Calls `onDropped` once the stream has recovered. */
export function lossy(stream: Writable, onDropped: (lines: number) => void): pino.DestinationStream {
  let dropped = 0
  stream.on('error', () => {})
  stream.on('drain', () => {
    const lines = dropped
    dropped = 0
    if (lines > 0) onDropped(lines)
  })
  return {
    write(line) {
      if (stream.writableLength < BUFFERED_CHARS_MAX) stream.write(line)
      else dropped++
    },
  }
}
