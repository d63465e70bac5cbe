/**
 * Brings stale reads back to the first endpoint, where callers list their nearest node. The node is tested in the background,
 * so no read waits for one that is down, starting, lagging or slower than the node in use.
 */
import { contains } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { Node } from '../connections/node.ts'
import type { Request } from '../keys/request.ts'
import type { RouteTable } from './route-table.ts'
import type { Wheel } from './wheel.ts'
import { reportsOf } from './wire-reports.ts'

/** The pause doubles with each test that a connected node fails. */
const PAUSE_MS_MIN = 1_000
const PAUSE_MS_MAX = 30_000
const TIMEOUT_MS = 2_000
/** A read that is later by no more than this counts as equally fast. */
const MARGIN_MS = 5
/** How far a replica may lag behind that of the node in use. */
const LAG_MS_MAX = 500
/** The ranges whose replicas are compared. */
const RANGES_MAX = 64

/** A stale read. */
type TrialRead = Pick<Request, 'kind' | 'key' | 'body'>

/** The trial read for a scan that starts at `start`. */
export function staleGet(start: Uint8Array | null): TrialRead {
  const key = start?.length ? start : Uint8Array.of(0)
  return { kind: 'get', key, body: v1.GetRequest.encode({ key, consistency: v1.Consistency.STALE }).finish() }
}

export interface FirstEndpointDeps {
  readonly wheel: Wheel
  readonly table: RouteTable
  nowMs(): number
  nodeAt(address: string): Node
  /** Makes it the node for stale reads. */
  use(node: Node): void
}

export class FirstEndpoint {
  readonly #address: string
  readonly #deps: FirstEndpointDeps
  /** Infinity during a test. */
  #nextTestMs = -Infinity
  #pauseMs = PAUSE_MS_MIN

  constructor(address: string, deps: FirstEndpointDeps) {
    this.#address = address
    this.#deps = deps
  }

  /** Call it when a stale read goes to `current`. */
  reading(current: Node, read: TrialRead, nowMs: number): void {
    if (current.address === this.#address || nowMs < this.#nextTestMs) return
    const first = this.#deps.nodeAt(this.#address)
    if (first.state === 'open') {
      this.#nextTestMs = Infinity
      void this.#test(first, current, read)
      return
    }
    first.dial({ ignoreBackoff: false })
    this.#pauseMs = PAUSE_MS_MIN
    this.#nextTestMs = nowMs + PAUSE_MS_MIN
  }

  async #test(first: Node, current: Node, read: TrialRead): Promise<void> {
    const [firstMs, currentMs] = await Promise.all([this.#time(first, read), this.#time(current, read)])
    const isFast = firstMs < currentMs + MARGIN_MS
    const isReady = isFast && (await this.#hasCaughtUp(first, current, read.key).catch(() => false))
    if (isReady && first.state === 'open') {
      this.#deps.use(first)
      this.#pauseMs = PAUSE_MS_MIN
    }
    this.#nextTestMs = this.#deps.nowMs() + this.#pauseMs
    this.#pauseMs = Math.min(2 * this.#pauseMs, PAUSE_MS_MAX)
  }

  /** @returns the latency of the read, or Infinity if it fails */
  async #time(node: Node, { kind, body }: TrialRead): Promise<number> {
    const sinceMs = this.#deps.nowMs()
    const frame = v1.RawPipelineRequest.encode({ ops: [{ id: 1, [kind]: body, timeoutMs: TIMEOUT_MS }] }).finish()
    try {
      const [result] = v1.PipelineReply.decode(await node.unary('/basekv.v1.KV/Pipeline', frame, TIMEOUT_MS)).results
      return result && !result.code ? this.#deps.nowMs() - sinceMs : Infinity
    } catch {
      return Infinity
    }
  }

  /**
   * Whether `first` has a replica for `key`, and its replicas have applied what those of `current` had a moment earlier.
   * @throws KvError
   */
  async #hasCaughtUp(first: Node, current: Node, key: Uint8Array): Promise<boolean> {
    const { table, wheel } = this.#deps
    const keys = [key, ...table.routes.slice(0, RANGES_MAX - 1).map(({ boundary }) => boundary.start ?? key)]
    const earlier = (await current.describeSome({ keys }, TIMEOUT_MS)).store?.ranges ?? []
    const applied = new Map(earlier.map(({ id, appliedIndex }) => [id, appliedIndex ?? 0]))
    // A closed client must set no timer.
    if (first.state !== 'open') return false
    await wheel.wait(LAG_MS_MAX)
    const { store } = await first.describeSome({ keys }, TIMEOUT_MS)
    if (!store || !reportsOf(store).some(({ boundary }) => contains(boundary, key))) return false
    return (store.ranges ?? []).every(({ id, appliedIndex }) => (appliedIndex ?? 0) >= (applied.get(id) ?? 0))
  }
}
