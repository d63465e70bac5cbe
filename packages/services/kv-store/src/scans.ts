/** The scans that a node streams to its clients, page by page. */
import { type Boundary, keyAfter, KvError, limits } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { CallContext, ReplyStream } from '@base-kv/rpc'
import type { Deadline, Gateway } from '@base-kv/server'
import { KvQuery } from './kv-commands.ts'
import { firstOfScan } from './kv-reads.ts'
import { encodeScanPage } from './scan-page.ts'

/**
 * @returns an encoded ScanPage
 * @throws KvError
 */
export type ReadPage = (page: v1.ScanRequest.$Properties) => Promise<Uint8Array>

/** A scan whose client reads nothing for this long may be aborted to admit another. */
const STUCK_MS = 10_000
/** The same, if its connection has more scans than that of the new one. */
const STUCK_FOR_OTHERS_MS = 100

const spanOf = ({ start, end }: v1.ScanRequest.$Properties): Boundary => ({ start: start ?? null, end: end ?? null })

export class Scans {
  readonly #gateway: Gateway
  readonly #running = new Set<RunningScan>()

  constructor(gateway: Gateway) {
    this.#gateway = gateway
  }

  /** Reads each page of `request` from the present state of its range. */
  plainPages(request: v1.ScanRequest, call: CallContext): ReadPage {
    const { consistency, reverse } = request
    const whole = request.limit ? null : spanOf(request)
    return (page) => {
      const key = firstOfScan(spanOf(page), reverse)
      const body = encodeScanPage({ ...page, consistency }, whole)
      const what = { store: call.storeName(), key, write: false, kind: KvQuery.scan, consistency, body, deadline: call }
      return new Promise((resolve, reject) => {
        this.#gateway.execute(what, (error, reply) => {
          if (reply) resolve(reply)
          else reject(error ?? new KvError('InternalError', 'a page has neither reply nor error'))
        })
      })
    }
  }

  /** Ends the stream, or throws. */
  async serve(
    request: v1.ScanRequest.$Properties,
    read: ReadPage,
    call: CallContext,
    stream: ReplyStream,
  ): Promise<void> {
    const scans = this.#running
    if (scans.size >= limits.scansMax) this.#toAbortFor(call.peer)?.end('other scans are waiting')
    if (scans.size >= limits.scansMax) {
      const hint = 'finish or cancel some scans'
      return stream.fail(new KvError('TryLater', `this node is already serving ${scans.size} scans`, { hint }))
    }
    const running = new RunningScan(this.#gateway, call.peer, stream, () => scans.delete(running))
    scans.add(running)
    try {
      await sendPages(request, read, call, running)
    } finally {
      scans.delete(running)
    }
  }

  #toAbortFor(peer: string): RunningScan | undefined {
    const counts = new Map<string, number>()
    for (const scan of this.#running) counts.set(scan.peer, (counts.get(scan.peer) ?? 0) + 1)
    const hasMore = (scan: RunningScan): boolean => (counts.get(scan.peer) ?? 0) > (counts.get(peer) ?? 0)
    return [...this.#running]
      .filter((scan) => scan.unreadMs >= (hasMore(scan) ? STUCK_FOR_OTHERS_MS : STUCK_MS))
      .sort((a, b) => b.unreadMs - a.unreadMs)[0]
  }
}

async function sendPages(
  request: v1.ScanRequest.$Properties,
  read: ReadPage,
  call: CallContext,
  running: RunningScan,
): Promise<void> {
  const { stream } = running
  const { reverse = false, keysOnly = false, metadata = false } = request
  let rest = spanOf(request)
  let left = request.limit || Number.POSITIVE_INFINITY
  while (left > 0 && !running.isOver) {
    // Ending the stream normally would imply that the scan is complete.
    if (call.cancelled)
      return stream.fail(new KvError('DeadlineExceeded', 'the deadline passed before the scan finished'))
    const page = await read({ ...rest, limit: Math.min(left, limits.scanPageKeysMax), keysOnly, reverse, metadata })
    const { items, next, isLast } = v1.ScanPage.decode(page)
    const last = items.at(-1)?.key
    const border = last ?? next
    if (!border) break
    rest = reverse ? { ...rest, end: border } : { ...rest, start: last ? keyAfter(last) : border }
    if (!last) continue
    left -= items.length
    await running.write(page)
    if (isLast) break
  }
  stream.end()
}

class RunningScan {
  readonly peer: string
  readonly stream: ReplyStream
  readonly #gateway: Gateway
  readonly #onEnd: () => void
  #stuckDeadline: Deadline | null = null
  isOver = false

  constructor(gateway: Gateway, peer: string, stream: ReplyStream, onEnd: () => void) {
    this.peer = peer
    this.#gateway = gateway
    this.stream = stream
    this.#onEnd = onEnd
    stream.onShutdown = () => this.end('this node is stopping')
  }

  /** For how long a page has been waiting for its client. */
  get unreadMs(): number {
    return this.#stuckDeadline ? STUCK_MS - this.#stuckDeadline.remainingMs() : 0
  }

  end(why: string): void {
    if (this.isOver) return
    this.isOver = true
    this.#onEnd()
    this.stream.fail(
      new KvError('TryLater', `the scan was aborted: ${why}`, { hint: 'resume after the last key received' }),
    )
  }

  async write(page: Uint8Array): Promise<void> {
    if (this.stream.write(page)) return
    this.#stuckDeadline = this.#gateway.deadlineIn(STUCK_MS)
    await this.stream.drained()
    this.#stuckDeadline = null
  }
}
