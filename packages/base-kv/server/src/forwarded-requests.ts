/**
 * The forwarded requests that may be repeated. A leader that is frozen or partitioned would hold them until its connection
 * times out, so they are released once their range has another leader. A former leader that still answers keeps them,
 * because after a transfer it completes or forwards them itself.
 */
import { KvError, PendingMap, type StoreId, type Timers } from '@base-kv/base'

const CHECK_MS = 100
/** The consecutive checks without an answer after which a store is silent. Together they are shorter than an election. */
const SILENT_CHECKS = 4

/** The answer to a released write. Its sender can repeat it at once, because the new leader is known. */
export class LeaderReplaced extends KvError {
  constructor() {
    super('OutcomeUnknown', 'the leader was replaced before its response')
  }
}

export interface ForwardedRequest {
  /** The leader of its range, as far as this node knows now. */
  leader(): StoreId | null
  release(): void
}

interface Target {
  readonly requests: PendingMap<number, ForwardedRequest>
  quietChecks: number
}

export class ForwardedRequests {
  readonly #timers: Timers
  readonly #targets = new Map<StoreId, Target>()
  #lastId = 0
  /** Set exactly while there are targets. */
  #cancelCheck: (() => void) | undefined

  constructor(timers: Timers) {
    this.#timers = timers
  }

  /** @returns the ID to pass to `answered` */
  add(to: StoreId, request: ForwardedRequest): number {
    let target = this.#targets.get(to)
    if (!target) this.#targets.set(to, (target = { requests: new PendingMap(), quietChecks: 0 }))
    target.requests.set(++this.#lastId, request)
    this.#cancelCheck ??= this.#timers.after(CHECK_MS, () => this.#check())
    return this.#lastId
  }

  /** @returns false if the request has been released, so that its answer must be dropped */
  answered(to: StoreId, id: number): boolean {
    const target = this.#targets.get(to)
    if (target) target.quietChecks = 0
    return target?.requests.take(id) !== undefined
  }

  /** Releases no further request. */
  close(): void {
    this.#cancelCheck?.()
    this.#cancelCheck = () => {}
  }

  #check(): void {
    const released: ForwardedRequest[] = []
    for (const [to, target] of this.#targets) {
      if (target.requests.size === 0) this.#targets.delete(to)
      else if (++target.quietChecks >= SILENT_CHECKS) {
        for (const [id, request] of target.requests)
          if ((request.leader() ?? to) !== to && target.requests.take(id)) released.push(request)
      }
    }
    this.#cancelCheck = this.#targets.size > 0 ? this.#timers.after(CHECK_MS, () => this.#check()) : undefined
    for (const request of released) request.release()
  }
}
