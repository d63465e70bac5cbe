/**
 * Tells a slow socket from a stalled one. Linux reports room in a socket only after a third of its buffer has left, which can
 * be over a megabyte. This asks the kernel how many bytes the peer has yet to acknowledge.
 */
import type { Duplex } from 'node:stream'

const SIOCOUTQ = 0x5411
/** The first sample counts as progress, so a stalled socket is closed up to this fraction of the timeout late. */
const SAMPLE_SHARE = 1 / 4

type Ioctl = (fd: number, request: number, result: Int32Array) => number

/** Null on other systems, and without the optional dependency. Only completed writes then show progress. */
let ioctl: Promise<Ioctl | null> | undefined

async function loadIoctl(): Promise<Ioctl | null> {
  if (process.platform !== 'linux') return null
  const { default: koffi } = await import('koffi')
  return koffi.load(null).func('int ioctl(int fd, unsigned long request, _Out_ int *result)') as Ioctl
}

/** Undefined unless the stream is an open TCP or TLS socket. */
const fdOf = (socket: Duplex): number | undefined => (socket as { _handle?: { fd?: number } | null })._handle?.fd

async function unacknowledgedBytes(socket: Duplex): Promise<number | undefined> {
  const call = await (ioctl ??= loadIoctl().catch(() => null))
  const [fd, result] = [fdOf(socket), new Int32Array(1)]
  return fd !== undefined && call?.(fd, SIOCOUTQ, result) === 0 ? result[0] : undefined
}

/**
 * Calls `progressed` several times in each `timeoutMs` while bytes leave a full socket.
 * @returns a timer to clear once the socket has room, or undefined if the stream is not a socket
 */
export function watchSendQueue(socket: Duplex, timeoutMs: number, progressed: () => void): NodeJS.Timeout | undefined {
  if (fdOf(socket) === undefined) return undefined
  let before: number | undefined
  const sample = async (): Promise<void> => {
    const bytes = await unacknowledgedBytes(socket)
    if (bytes === undefined) clearInterval(timer)
    else if (bytes !== before) progressed()
    before = bytes
  }
  const timer = setInterval(() => void sample(), SAMPLE_SHARE * timeoutMs).unref()
  return timer
}
