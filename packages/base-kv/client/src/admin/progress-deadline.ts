/** The deadline of a management call. If the call copies, verifies or compacts data, the timeout can count from its last progress. */
import { KvError, ProgressTimer } from '@base-kv/base'
import { type DataWork, dataWork } from '@base-kv/landscape'
import { type ClusterDescription, describeCluster } from './describe-cluster.ts'
import type { Node } from '../connections/node.ts'
import type { Router } from '../routing/router.ts'
import { CallAlarm } from '../routing/wheel.ts'

/** The longest timeout that the library accepts. */
const TIMEOUT_MAX_MS = 24 * 3_600_000
const POLL_MAX_MS = 2_000

/** An option of `changeReplicas`, `merge`, `recover` and `compact` for the CLI. It is not part of the documented API. */
export interface WorkListener {
  /** Gets the call's work in progress after each poll. */
  readonly onWork?: ((work: readonly DataWork[]) => void) | undefined
}

export interface ProgressDeadlineOptions extends WorkListener {
  readonly timeoutMs: number
  /** Whether progress leaves the deadline as it is. */
  readonly isFixed: boolean
  /** The range that the call may copy or verify. */
  readonly watchedRange?: string | undefined
  /** Whether the called node compacts its data. */
  readonly watchesCompaction?: boolean
}

export class ProgressDeadline {
  readonly #options: ProgressDeadlineOptions
  readonly #router: Router
  readonly #timer: ProgressTimer

  constructor(options: ProgressDeadlineOptions, router: Router) {
    this.#options = options
    this.#router = router
    this.#timer = new ProgressTimer(options, () => router.nowMs)
  }

  /** The start of the call, or its last progress. */
  get sinceMs(): number {
    return this.#timer.sinceMs
  }

  /** At least 1. */
  get leftMs(): number {
    return Math.max(this.#timer.leftMs(), 1)
  }

  observe(description: Pick<ClusterDescription, 'nodes'>): void {
    const { watchedRange, watchesCompaction, onWork } = this.#options
    const work = dataWork(description, watchesCompaction ? 'compactions' : watchedRange ? [watchedRange] : [])
    this.#timer.observe(work)
    onWork?.(work)
  }

  /** @throws KvError */
  async call(address: string, path: string, body: Uint8Array): Promise<Uint8Array> {
    const { watchedRange, watchesCompaction, timeoutMs, isFixed, onWork } = this.#options
    const router = this.#router
    const node = router.nodeAt(address)
    const hasWork = watchedRange !== undefined || watchesCompaction
    if (!hasWork || (isFixed && !onWork)) return node.unary(path, body, this.leftMs)
    const ended = new AbortController()
    const stalled = new Promise<null>((resolve) => {
      const pollMs = (): number => Math.min(POLL_MAX_MS, timeoutMs / 4, this.leftMs)
      const poll = async (): Promise<void> => {
        const description = await this.#describe(node, pollMs()).catch(() => null)
        if (ended.signal.aborted) return
        if (description) this.observe(description)
        if (this.leftMs > 1 && !router.isClosed) router.wheel.set(alarm, pollMs())
        else if (this.leftMs <= 1 && !isFixed) resolve(null)
      }
      const alarm = new CallAlarm(() => void poll())
      router.wheel.set(alarm, pollMs())
      ended.signal.addEventListener('abort', () => router.wheel.cancel(alarm))
    })
    const answered = node.unary(path, body, isFixed ? this.leftMs : TIMEOUT_MAX_MS, ended.signal)
    const reply = await Promise.race([answered, stalled]).finally(() => ended.abort())
    if (reply) return reply
    throw new KvError(
      'DeadlineExceeded',
      `${node.address} did not answer within ${timeoutMs} ms, and reported no progress`,
    )
  }

  async #describe(node: Node, timeoutMs: number): Promise<Pick<ClusterDescription, 'nodes'>> {
    const { watchedRange } = this.#options
    if (watchedRange !== undefined) return describeCluster(this.#router, timeoutMs, { rangeIds: [watchedRange] })
    const { store } = await node.describeSome({ routes: true, limit: 1 }, timeoutMs)
    return { nodes: store ? [{ address: node.address, store }] : [] }
  }
}
