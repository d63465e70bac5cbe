/** Answers "why" for each range and balancer, from the same evaluation that produces the moves. */
import type { RangeId } from '@base-kv/base'
import { type Command, rangesOf } from '@base-kv/landscape'
import type { Evidence, Finding } from './balancer.ts'
import { Conflicts } from './conflicts.ts'
import { type BalancerInstance, evaluate, judgeCopies, losesVersion, type Situation } from './decide.ts'
import { type RangeUsage, rangeUsage } from './range-usage.ts'

export interface Explanation extends Evidence {
  /** Class name. */
  readonly balancer: string
  readonly shortName: string
  readonly status: Finding['status'] | 'move' | 'disabled' | 'suspended'
  /** Time until the next attempt. Absent if the balancer waits for the cluster to change. */
  readonly waitMs?: number
  readonly command?: Command
}

export interface RangeExplanation extends Pick<RangeUsage, 'range' | 'leader'> {
  readonly balancers: readonly Explanation[]
}

/**
 * @param conflicts needed only if `instances` are not all balancers of the store
 * @returns all ranges, in key order
 */
export function explain(
  instances: readonly BalancerInstance[],
  situation: Situation,
  conflicts = new Conflicts(instances, situation),
): RangeExplanation[] {
  /** The balancer whose move of a range goes first. */
  const takenBy = new Map<RangeId, string>()
  const serviceName = situation.landscape.stores[0]?.name ?? 'kv.store'
  const service = serviceName === 'kv.store' ? '' : ` --service ${serviceName}`
  const results = instances.map((instance) => ({ instance, ...evaluate(instance, { ...situation, explain: true }) }))
  const { obstacles } = judgeCopies(results, situation, conflicts)
  const explainers = results.map(({ instance, outcome, isBroken }) => {
    const { className: balancer, shortName } = instance.factory
    const moves = new Map(outcome.moves.flatMap((move) => rangesOf(move.command).map((id) => [id, move] as const)))
    return (id: RangeId): Explanation => {
      const name = { balancer, shortName }
      const wait = outcome.waitMs === null ? {} : { waitMs: outcome.waitMs }
      if (instance.isDisabled)
        return {
          ...name,
          status: 'disabled',
          reason: `the balancer is disabled; \`base-kv balancer enable ${shortName}${service}\` starts it`,
        }
      if (isBroken) return { ...name, status: 'suspended', reason: outcome.reason, ...wait }
      const move = moves.get(id)
      const suppression = move && conflicts.suppression(balancer, move.command)
      if (move && suppression) {
        const reason = `${move.reason}, but ${suppression.reason}`
        return {
          ...name,
          command: move.command,
          status: 'blocked',
          rule: 'conflict',
          reason,
          waitMs: suppression.leftMs,
        }
      }
      const failure = situation.failures?.find((one) => one.balancer === balancer && one.range === id)
      if (failure !== undefined) {
        const reason = `attempt ${failure.count} failed: ${failure.why}`
        return {
          ...name,
          ...(move && { command: move.command }),
          status: 'waiting',
          rule: 'backOff',
          reason,
          waitMs: failure.untilMs - situation.nowMs,
        }
      }
      if (move === undefined) return { status: 'ok', reason: outcome.reason, ...outcome.findings?.get(id), ...name }
      if (losesVersion(move.command, situation)) {
        const reason = `${move.reason}, but the replicas have diverged, and the move could delete the correct one`
        return { ...name, command: move.command, status: 'blocked', reason }
      }
      const noRoom = obstacles.get(move)
      if (noRoom) return { ...noRoom, ...name, command: move.command, reason: `${move.reason}, but ${noRoom.reason}` }
      const first = takenBy.get(id)
      if (first !== undefined)
        return { ...move, ...name, status: 'waiting', reason: `${move.reason}; ${first} goes first` }
      takenBy.set(id, shortName)
      return { ...move, ...name, status: 'move', waitMs: 0 }
    }
  })
  return [...rangeUsage(situation.landscape).values()].map(({ range, leader }) => ({
    range,
    leader,
    balancers: explainers.map((explainer) => explainer(range.id)),
  }))
}
