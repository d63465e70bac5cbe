import { KvError, parseRangeId, type RangeId, sameBytes, shortRangeId } from '@base-kv/base'
import type { ClusterConfig } from '@base-kv/landscape'
import type { MergeTarget, Range } from '@base-kv/range'

/**
 * Checks the preconditions of a merge. `right` is the local replica of `rightId`, if any.
 * @returns the target or an
 * error
 */
export function mergeTarget(left: Range, rightId: RangeId, right: Range | undefined): MergeTarget | KvError {
  if (left.id === rightId) return new KvError('BadRequest', 'a range cannot be merged with itself')
  if (parseRangeId(left.id)?.epoch !== parseRangeId(rightId)?.epoch) {
    return new KvError('BadRequest', `range ${rightId} belongs to another epoch`)
  }
  if (!right?.boundary) {
    return new KvError(
      'TryLater',
      `range ${shortRangeId(rightId)} has no replica with data on the store that leads range ${shortRangeId(left.id)}`,
      {
        hint: 'give both ranges the same members with `base-kv range replicas --range ID --voters LIST`',
      },
    )
  }
  const { end } = left.boundary ?? { end: null }
  const { start } = right.boundary
  if (end === null || start === null || !sameBytes(end, start)) {
    return new KvError(
      'BadRequest',
      `range ${shortRangeId(rightId)} does not begin where range ${shortRangeId(left.id)} ends`,
      {
        hint: 'see `base-kv range list` for the boundaries; the left range is named first',
      },
    )
  }
  const { ver, boundary, config, state } = right.describe()
  if (state !== 'Normal') {
    return new KvError('TryLater', `range ${shortRangeId(rightId)} is ${state}`, {
      hint: 'wait for the current change to finish',
    })
  }
  // The merge names both versions and an upgrade changes the version, so the levels cannot differ later either.
  if (left.level !== right.level) {
    return new KvError(
      'TryLater',
      `ranges ${shortRangeId(left.id)} and ${shortRangeId(rightId)} have different feature levels`,
      {
        hint: 'finish the upgrade with `base-kv cluster upgrade`',
      },
    )
  }
  if (!sameMembers(left.describe().config, config)) {
    return new KvError(
      'TryLater',
      `ranges ${shortRangeId(left.id)} and ${shortRangeId(rightId)} are held by different stores`,
      {
        hint: 'give both ranges the same members with `base-kv range replicas --range ID --voters LIST`',
      },
    )
  }
  return { right: rightId, ver, end: boundary.end }
}

/** Whether both have the same voters and learners, and neither is in joint consensus. */
export function sameMembers(a: ClusterConfig, b: ClusterConfig): boolean {
  const same = (one: readonly string[], other: readonly string[]) =>
    one.length === other.length && one.every((store) => other.includes(store))
  const isJoint = [a, b].some(({ nextVoters }) => nextVoters.length > 0)
  return !isJoint && same(a.voters, b.voters) && same(a.learners, b.learners)
}
