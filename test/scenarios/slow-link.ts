/** Limits the bandwidth of a simulated socket. */
import type { Duplex } from 'node:stream'

/**
 * As on a real socket, the writer sees no progress until a write is complete, and the writes that wait are combined into one.
 * @param bytesPerSecond is asked for each write. At zero, that write never completes.
 */
export function limitWrites(socket: Duplex, bytesPerSecond: () => number): void {
  const write = socket._write.bind(socket)
  const writeSlowly = (bytes: Buffer, done: (error?: Error | null) => void): void => {
    const durationMs = (1_000 * bytes.length) / bytesPerSecond()
    if (durationMs < Infinity) setTimeout(() => write(bytes, 'binary', done), durationMs)
  }
  socket._write = (bytes: Buffer, _encoding, done) => writeSlowly(bytes, done)
  socket._writev = (chunks, done) => writeSlowly(Buffer.concat(chunks.map(({ chunk }) => chunk as Buffer)), done)
}
