/**
 * Tells a range that is not served from one whose reports are still arriving.
 *
 * A split, merge, transfer or move has no leader for a few messages. But each node reports on its own schedule, and
 * pauses after a report for up to five seconds if it is busy. A report from that moment thus stands for much longer,
 * and a leader's report can precede those of the voters that elected it.
 */
import { hasReplica, isAvailable, type surveyServices } from '@base-kv/health/internal'

/** The pause between two reports of a node, and a second for gossip. */
export const GRACE_MS = 6_000

export type Survey = ReturnType<typeof surveyServices>[number]

interface Seen {
  /** The leader when the range was last reported as available, and its process. */
  readonly leader: string | null
  readonly host: string
  /** Null while it is reported as available. */
  readonly graceUntilMs: number | null
}

export class ReportGrace {
  #seen: ReadonlyMap<string, Seen> | undefined
  /** By range. Infinity while every voter reports its replica. */
  #completeUntilMs: ReadonlyMap<string, number> = new Map()
  /** When `observe` must be called even if nothing has changed. */
  dueMs = Number.POSITIVE_INFINITY

  /** @returns the ranges that count as available although their reports do not show it yet */
  observe({ stores, ranges }: Survey, nowMs: number, leftHosts?: ReadonlySet<string>): Set<string> {
    const up = new Map(stores.map(({ id, hostId }) => [id, hostId]))
    const seen = new Map<string, Seen>()
    this.#noteReplicas(ranges, new Set(up.keys()), nowMs)
    const excused = new Set<string>()
    this.dueMs = Number.POSITIVE_INFINITY
    for (const range of ranges) {
      if (isAvailable(range)) {
        seen.set(range.id, { leader: range.leader, host: up.get(range.leader) ?? '', graceUntilMs: null })
        continue
      }
      const { leader = null, host = '', graceUntilMs } = this.#seen?.get(range.id) ?? {}
      const works = (store: string): boolean => up.has(store) && !range.replicas.get(store)?.damage
      const hasFailure =
        (leader !== null && !works(leader) && !leftHosts?.has(host)) ||
        range.voterSets.some((voters) => 2 * voters.filter(works).length <= voters.length)
      // At the first observation, the range may have been unavailable for any length of time.
      const untilMs = hasFailure || !this.#seen ? nowMs : (graceUntilMs ?? nowMs + GRACE_MS)
      seen.set(range.id, { leader, host, graceUntilMs: untilMs })
      if (nowMs >= untilMs) continue
      excused.add(range.id)
      this.dueMs = Math.min(this.dueMs, untilMs)
    }
    this.#seen = seen
    return excused
  }

  /** The ranges whose voters all reported a replica within the grace period, and have not failed since. */
  complete(nowMs: number): Set<string> {
    return new Set([...this.#completeUntilMs].flatMap(([id, untilMs]) => (nowMs < untilMs ? id : [])))
  }

  #noteReplicas(ranges: Survey['ranges'], up: ReadonlySet<unknown>, nowMs: number): void {
    this.#completeUntilMs = new Map(
      ranges.map((range) => {
        const missing = range.voterSets.flat().filter((store) => !hasReplica(range, store))
        if (missing.length === 0) return [range.id, Number.POSITIVE_INFINITY]
        if (missing.some((store) => !up.has(store) || range.replicas.get(store)?.damage)) return [range.id, nowMs]
        return [range.id, Math.min(this.#completeUntilMs.get(range.id) ?? nowMs, nowMs + GRACE_MS)]
      }),
    )
  }
}
