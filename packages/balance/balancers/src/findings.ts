/** Collects why a balancer leaves ranges alone, and derives its summary and its next wake-up from that. */
import type { RangeId, StoreId } from '@base-kv/base'
import { levelOf, type RangeDescriptor, SERVING_LEVEL } from '@base-kv/landscape'
import { countText, type Finding, type Move, type Outcome, rangeUsage, type View } from '@base-kv/runtime/internal'

const SEVERITY = { ok: 0, waiting: 1, blocked: 2 }

export class Findings {
  readonly #view: View
  readonly #names: ReadonlyMap<StoreId, string>
  readonly #byRange = new Map<RangeId, Finding>()
  #waitMs = Number.POSITIVE_INFINITY

  /** Starts with the ranges that no balancer can change, because they have no quorum or no leader. */
  constructor(view: View) {
    this.#view = view
    this.#names = new Map(view.landscape.stores.map(({ id, node }) => [id, node]))
    for (const { range, leader } of rangeUsage(view.landscape).values()) {
      const { voters } = range.config
      let measured = 0
      for (const id of voters) if (this.#names.has(id)) measured++
      const limit = (voters.length >> 1) + 1
      if (measured < limit) {
        this.add(range.id, {
          status: 'blocked',
          rule: 'quorum',
          measured,
          limit,
          reason: `quorum lost: ${measured} of ${voters.length} voters are live, and nothing can change until ${limit} are`,
        })
      } else if (leader === null) {
        this.add(range.id, {
          status: 'waiting',
          rule: 'leader',
          reason: 'no leader is known, and nothing can change until one is elected',
        })
      }
    }
  }

  /** The node name of a live store, or else its ID. */
  name(store: StoreId): string {
    return this.#names.get(store) || `store ${store}`
  }

  names(stores: readonly StoreId[]): string {
    return stores
      .map((id) => this.name(id))
      .sort()
      .join(', ')
  }

  /** A range keeps its most severe finding, and of equally severe ones the first. */
  add(range: RangeId, finding: Finding): void {
    this.wakeIn(finding.waitMs)
    const known = this.#byRange.get(range)
    if (known === undefined || SEVERITY[finding.status] > SEVERITY[known.status]) this.#byRange.set(range, finding)
  }

  wakeIn(ms: number | null | undefined): void {
    if (ms && ms > 0) this.#waitMs = Math.min(this.#waitMs, ms)
  }

  /** The obstacle to any command while a range is changing. */
  changing(range: RangeDescriptor): Finding | null {
    if (isStable(range)) return null
    if (range.target)
      return { status: 'waiting', rule: 'state', reason: `the range is moving to ${this.names(range.target.voters)}` }
    return {
      status: 'waiting',
      rule: 'state',
      reason: `${changeText(range)} must finish first`,
    }
  }

  /** Like `changing`, for splits and merges. They also wait for the range's feature level, which cannot be raised during them. */
  unsettled(range: RangeDescriptor): Finding | null {
    const measured = levelOf(range)
    if (measured >= SERVING_LEVEL) return this.changing(range)
    const reason = `the range must first reach feature level ${SERVING_LEVEL}`
    return { status: 'waiting', rule: 'level', measured, limit: SERVING_LEVEL, reason }
  }

  /** The obstacle to splits and merges, which involve every member. */
  incomplete({ config: { voters, learners } }: RangeDescriptor): Finding | null {
    const members = [...voters, ...learners]
    const down = members.filter((id) => !this.#names.has(id))
    if (down.length === 0) return null
    return {
      status: 'blocked',
      rule: 'liveMembers',
      measured: members.length - down.length,
      limit: members.length,
      reason: `${this.names(down)} ${down.length === 1 ? 'is' : 'are'} down, and must first return or be replaced`,
    }
  }

  /** @param allOk the summary if no range is waiting or blocked */
  outcome<State>(state: State, moves: readonly Move[], allOk: string): Outcome<State> {
    const waitMs = Number.isFinite(this.#waitMs) ? this.#waitMs : null
    return {
      state,
      moves,
      waitMs,
      ...this.#summary(allOk),
      ...(this.#view.explain && { findings: this.#byRange }),
    }
  }

  #summary(allOk: string): Pick<Finding, 'reason' | 'figures'> {
    if (rangeUsage(this.#view.landscape).size === 0) return { reason: 'no live node reports a range' }
    let worst: { range: RangeId; finding: Finding } | undefined
    let others = 0
    for (const [range, finding] of this.#byRange) {
      if (SEVERITY[finding.status] > SEVERITY[worst?.finding.status ?? 'ok']) {
        worst = { range, finding }
        others = 0
      } else if (finding.status === worst?.finding.status) others++
    }
    if (worst === undefined) return { reason: allOk }
    const { reason, status, figures } = worst.finding
    const more = others > 0 ? ` (${countText(others, 'more range')} ${status})` : ''
    return { reason: `range ${worst.range}: ${reason}${more}`, ...(figures && { figures }) }
  }
}

function changeText({ state }: RangeDescriptor): string {
  if (state === 'Normal' || state === 'ConfigChanging') return "a change of the range's replicas"
  return state.includes('Merg') ? 'a merge of the range' : 'a change of the range'
}

/** No change of members or boundary is in progress. */
export const isStable = ({ state, config, target }: RangeDescriptor): boolean =>
  state === 'Normal' && target === undefined && config.nextVoters.length === 0 && config.nextLearners.length === 0
