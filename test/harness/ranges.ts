/** Ranges in the form that `range list -o json` prints, and the check that they are fully replicated. */
import type { RangeView } from '@base-kv/health'
import { rangeJson } from '../../packages/app/cli/src/commands/inspect.ts'

export interface Range extends Omit<RangeView, 'startKey' | 'endKey' | 'ver' | 'hints' | 'fact'> {
  readonly ver: number
  readonly startKey: string | null
  readonly endKey: string | null
  readonly startKeyBase64: string | null
  readonly endKeyBase64: string | null
}

export const toRange = (view: RangeView): Range => rangeJson(view) as Range

/** @param targets by range ID, the index that every voter must have applied */
export function replicationProblems(ranges: readonly Range[], targets: ReadonlyMap<string, number>): string[] {
  const problems = ranges.filter((range) => !isReplicated(range, targets.get(range.id) ?? Infinity)).map(describe)
  if (coverAllKeys(ranges)) return problems
  const spans = ranges.map(({ startKey, endKey }) => `[${startKey ?? ''}, ${endKey ?? ''})`)
  return [...problems, `the ranges have a gap or overlap: ${spans.join(' ')}`]
}

function isReplicated({ leader, state, voters, replicas }: Range, target: number): boolean {
  const hasApplied = (node: string): boolean => replicas.some((one) => one.node === node && one.appliedIndex >= target)
  return leader !== null && state === 'Normal' && voters.every(({ node }) => hasApplied(node))
}

function coverAllKeys(ranges: readonly Range[]): boolean {
  const ends = ['', ...ranges.map(({ endKeyBase64 }) => endKeyBase64 ?? '')]
  return ranges.length > 0 && ends.pop() === '' && ranges.every((range, i) => (range.startKeyBase64 ?? '') === ends[i])
}

function describe({ id, leader, state, voters, learners, replicas }: Range): string {
  const names = (members: Range['voters']): string => members.map(({ node }) => node).join()
  const applied = replicas.map(({ node, appliedIndex }) => `${node}=${appliedIndex}`).join(' ')
  return `${id} ${state}, leader ${leader?.node ?? 'none'}, voters ${names(voters)}, learners ${names(learners)}, applied ${applied}`
}
