/** Ranks the replicas that could send a snapshot, and carries the reports between such a source and its leader. */
import { logIndex, type RangeId, type StoreId } from '@base-kv/base'
import { voterImpairment } from '@base-kv/landscape'
import type { Member } from '@base-kv/raft'
import type { Range, SendReport, SourceCandidate } from '@base-kv/range'
import type { StoreContext } from '../store-context.ts'
import type { PeerMessage } from '../transport/peer-messages.ts'

/** CPU usages that differ by less count as equal. Gossip publishes only changes above 0.12. */
const EQUAL_CPU = 0.15

export class SnapshotSources {
  readonly #context: StoreContext

  constructor(context: StoreContext) {
    this.#context = context
  }

  /** On the leader: the candidates that have applied their log, the best source for `receiver` first. */
  rank(range: Range, receiver: StoreId, candidates: readonly SourceCandidate[]): Member[] {
    const { id, deps } = this.#context
    const gossiped = deps.gossipedStores()
    const described = (store: StoreId) => gossiped.find((one) => one.id === store) ?? { id: store }
    const to = described(receiver)
    const usable = candidates.flatMap(({ member, isJoining }) => {
      const store = described(member.store)
      // A replica that is joining applies late because it has just caught up.
      const replica = (isJoining ? null : store.ranges?.find((one) => one.id === range.id)) ?? { applyLagMs: 0 }
      const impairment = voterImpairment(store, replica, {})?.kind
      if (member.store !== id && (impairment === 'stalled' || impairment === 'lagging')) return []
      const hasSlowLink = store.slowLinks?.includes(receiver) || to.slowLinks?.includes(member.store)
      return {
        member,
        // A drained node is about to stop, and the copy would then start again.
        isUnfit: impairment !== undefined || hasSlowLink === true || store.leaving === 'pauses',
        // No commit waits for a replica that is joining, and its node is busy only because it has just caught up.
        cpu: isJoining ? 0 : (store.statistics?.['cpu.usage'] ?? 0),
        isNear: store.attributes?.zone === to.attributes?.zone,
        isJoining,
      }
    })
    // A source competes on CPU usage only with those that are as fit and as near.
    const excessCpu = ({ isUnfit, isNear, cpu }: (typeof usable)[number]): number => {
      const rivals = usable.filter((one) => one.isUnfit === isUnfit && one.isNear === isNear)
      return cpu - Math.min(...rivals.map((one) => one.cpu)) < EQUAL_CPU ? 0 : cpu
    }
    // Equal followers take turns in a ring that ends with the leader, so the leaders of several ranges choose different ones.
    const ring = usable.map(({ member }) => member.store).sort()
    const turn = ({ store }: Member): number => (ring.indexOf(store) + ring.length - ring.indexOf(id) - 1) % ring.length
    return usable
      .sort(
        (a, b) =>
          Number(a.isUnfit) - Number(b.isUnfit) ||
          Number(b.isNear) - Number(a.isNear) ||
          excessCpu(a) - excessCpu(b) ||
          Number(b.isJoining) - Number(a.isJoining) ||
          turn(a.member) - turn(b.member),
      )
      .map(({ member }) => member)
  }

  report(range: RangeId, to: StoreId, { oldestIndex, oldestSentIndex, begun, stalledMs }: SendReport): void {
    const indexes = { oldestIndex: oldestIndex ?? 0, oldestSentIndex: oldestSentIndex ?? 0 }
    this.#context.send(to, 'sendReport', { range, ...indexes, begun, stalledMs: Math.floor(stalledMs) })
  }

  onReport(from: StoreId, { range, oldestIndex, oldestSentIndex, ...progress }: PeerMessage<'sendReport'>): void {
    const indexes = { oldestIndex: indexOf(oldestIndex), oldestSentIndex: indexOf(oldestSentIndex) }
    const advice = this.#context.ranges.get(range)?.driver.snapshots.onReport(from, { ...indexes, ...progress })
    if (!advice) return
    const flags = { isUrgent: Number(advice.isUrgent), mayBeResumed: Number(advice.mayBeResumed) }
    this.#context.send(from, 'sendAdvice', { range, ...flags })
  }

  onAdvice(from: StoreId, { range, isUrgent, mayBeResumed }: PeerMessage<'sendAdvice'>): void {
    const advice = { isUrgent: isUrgent > 0, mayBeResumed: mayBeResumed > 0 }
    this.#context.ranges.get(range)?.driver.snapshots.onAdvice(from, advice)
  }
}

const indexOf = (wire: number) => (wire === 0 ? null : logIndex(wire))
