/** The deadline of a management call. If the call copies, verifies or compacts data, the timeout can count from its last progress. */
import { KvError } from '@base-kv/base/internal'
import { type ClusterDescription, describeCluster } from './describe-cluster.ts'
import type { Router } from '../routing/router.ts'
import { CallAlarm } from '../routing/wheel.ts'

/** The longest timeout that the library accepts. */
const TIMEOUT_MAX_MS = 24 * 3_600_000
const POLL_MAX_MS = 2_000
/** A copy starts again when the leader changes. One that keeps starting again makes no progress. */
const RESTARTS_MAX = 3

export interface ProgressDeadlineOptions {
  readonly timeoutMs: number
  /** The range whose progress restarts the timeout. */
  readonly watchedRange?: string | undefined
  /** Whether the progress of the called node's compaction restarts the timeout. If nothing is watched, the deadline is fixed. */
  readonly watchesCompaction?: boolean
}

export class ProgressDeadline {
  /** The start of the call, or its last progress. */
  sinceMs: number
  readonly #options: ProgressDeadlineOptions
  readonly #router: Router
  /** By store, the bytes at its last progress, and how often its work has started again. */
  readonly #progress = new Map<unknown, { readonly bytes: number; readonly restarts: number }>()

  constructor(options: ProgressDeadlineOptions, router: Router) {
    this.#options = options
    this.#router = router
    this.sinceMs = router.nowMs
  }

  /** At least 1. */
  get leftMs(): number {
    return Math.max(this.sinceMs + this.#options.timeoutMs - this.#router.nowMs, 1)
  }

  observe({ nodes }: Pick<ClusterDescription, 'nodes'>): void {
    for (const { store } of nodes) {
      const statistics = store?.ranges?.find(({ id }) => id === this.#options.watchedRange)?.statistics
      const compacted = this.#options.watchesCompaction ? store?.statistics?.['disk.compactedBytes'] : undefined
      const bytes = compacted ?? statistics?.copiedBytes ?? statistics?.verifiedBytes ?? 0
      const last = this.#progress.get(store?.id) ?? { bytes: 0, restarts: 0 }
      const restarts = last.restarts + Number(bytes < last.bytes)
      if (bytes === 0 || bytes === last.bytes || restarts > RESTARTS_MAX) continue
      this.#progress.set(store?.id, { bytes, restarts })
      this.sinceMs = this.#router.nowMs
    }
  }

  /** @throws KvError */
  async call(address: string, path: string, body: Uint8Array): Promise<Uint8Array> {
    const { watchedRange, watchesCompaction, timeoutMs } = this.#options
    const node = this.#router.nodeAt(address)
    if (watchedRange === undefined && !watchesCompaction) return node.unary(path, body, this.leftMs)
    const router = this.#router
    const ended = new AbortController()
    const stalled = new Promise<null>((resolve) => {
      const pollMs = (): number => Math.min(POLL_MAX_MS, timeoutMs / 4, this.leftMs)
      const describe = async (): Promise<Pick<ClusterDescription, 'nodes'>> => {
        if (watchedRange !== undefined) return describeCluster(router, pollMs(), { rangeIds: [watchedRange] })
        const { store } = await node.describeSome({ routes: true, limit: 1 }, pollMs())
        return { nodes: store ? [{ address, store }] : [] }
      }
      const poll = async (): Promise<void> => {
        const description = await describe().catch(() => null)
        if (description) this.observe(description)
        if (this.leftMs <= 1) resolve(null)
        else if (!ended.signal.aborted && !router.isClosed) router.wheel.set(alarm, pollMs())
      }
      const alarm = new CallAlarm(() => void poll())
      router.wheel.set(alarm, pollMs())
      ended.signal.addEventListener('abort', () => router.wheel.cancel(alarm))
    })
    const answered = node.unary(path, body, TIMEOUT_MAX_MS, ended.signal)
    const reply = await Promise.race([answered, stalled]).finally(() => ended.abort())
    if (reply) return reply
    throw new KvError('DeadlineExceeded', `${address} did not answer within ${timeoutMs} ms, and reported no progress`)
  }
}
