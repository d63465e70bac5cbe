/**
 * Removes a member whose store is live but has no such replica, which the leader would otherwise probe forever.
 * Always on. replica-count.ts then adds a new replica, and also handles absent stores.
 */
import { formatDuration, type RangeId, type StoreId } from '@base-kv/base'
import { storeOf } from '@base-kv/landscape'
import { type Balancer, type Move, notNegative, type Outcome, type RuleSpec } from '@base-kv/runtime/internal'
import { leadersTime } from '../cool-downs.ts'
import { Findings } from '../findings.ts'

export const unreachableReplicaRules: readonly RuleSpec[] = [
  {
    key: 'zombieProbeDelayMs',
    initial: 15_000,
    ...notNegative,
    about: 'How long a replica must be missing before its member is removed.',
  },
]

/** When each replica was first seen to be missing. */
export type MissingSince = ReadonlyMap<`${RangeId} ${StoreId}`, number>

export const unreachableReplica: Balancer<MissingSince> = {
  initial: new Map(),
  balance(before, view): Outcome<MissingSince> {
    const { rules, route, landscape, nowMs } = view
    const limit = rules.zombieProbeDelayMs as number
    const findings = new Findings(view)
    const timestamps = new Map<string, number>()
    const state = new Map<`${RangeId} ${StoreId}`, number>()
    const moves: Move[] = []
    for (const { range, store } of route) {
      const { voters, learners } = range.config
      let lost: StoreId | undefined
      let missingMs = 0
      for (const member of [...voters, ...learners]) {
        if (range.progress.find((one) => one.store === member)?.state !== 'probe') continue
        const host = storeOf(landscape, member)
        if (host === undefined || host.ranges.some(({ id }) => id === range.id)) continue
        const key = `${range.id} ${member}` as const
        const sinceMs = before.get(key) ?? nowMs
        state.set(key, sinceMs)
        if (store.id === view.local) timestamps.set(key, sinceMs)
        const agreedMs = leadersTime(view, store.id, key, sinceMs)
        const measured = nowMs - (Number.isFinite(agreedMs) ? agreedMs : sinceMs)
        if (measured < limit) {
          findings.add(range.id, {
            status: 'waiting',
            rule: 'zombieProbeDelayMs',
            measured,
            limit,
            waitMs: limit - measured,
            reason: `the replica on ${host.node} is missing, and is removed from the range if that lasts ${formatDuration(limit)}`,
          })
        } else if (lost === undefined || member < lost) [lost, missingMs] = [member, measured]
      }
      if (lost === undefined) {
        if (view.explain) findings.add(range.id, { status: 'ok', reason: 'no running node has lost a replica' })
        continue
      }
      const changing = findings.changing(range)
      if (changing) {
        findings.add(range.id, changing)
        continue
      }
      moves.push({
        command: {
          kind: 'changeReplicas',
          store: store.id,
          range: range.id,
          ver: range.ver,
          voters: voters.filter((id) => id !== lost),
          learners: learners.filter((id) => id !== lost),
        },
        rule: 'zombieProbeDelayMs',
        measured: missingMs,
        limit,
        reason: `the replica on ${findings.name(lost)} has been missing for ${formatDuration(limit)}`,
      })
    }
    return { ...findings.outcome(state, moves, 'no running node has lost a replica'), timestamps }
  },
}
