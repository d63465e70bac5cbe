/** Puts the selected service first in what the health panel says. */
import type { ClusterHealth, HealthProblem } from '@base-kv/health'
import { number, plural } from '../format.ts'

/** The problems of the service and of nodes, then those of other services; each part keeps its order. */
export const ownFirst = (problems: readonly HealthProblem[], service: string): HealthProblem[] => {
  const isOther = (problem: HealthProblem) => Number((problem.service ?? service) !== service)
  return problems.toSorted((a, b) => isOther(a) - isOther(b))
}

export function headline({ services, problems, summary }: ClusterHealth, service: string): string {
  const own = services.find(({ name }) => name === service)
  if (!own) return summary.replace(/^(?:healthy|degraded|unavailable): /, '')
  const share = (count: number, state: string) =>
    count > 0 ? [`${number(count)} of ${plural(own.ranges, 'range')} ${count === 1 ? 'is' : 'are'} ${state}`] : []
  const isForming = problems.some((problem) => problem.service === service && problem.code === 'NotBootstrapped')
  const faults = [
    ...(own.unservedSpans > 0 && !isForming ? ['some keys have no reachable replica'] : []),
    ...share(own.unavailableRanges, 'unavailable'),
    ...(own.unavailableRanges < own.ranges ? share(own.underReplicatedRanges, 'under-replicated') : []),
  ]
  const serious = ownFirst(problems, service).filter(({ severity }) => severity !== 'info')
  const cause = serious.find((problem) => (problem.service ?? service) === service)
  const awaitsLeader = problems.some((problem) => problem.service === service && problem.code === 'RangeUnavailable')
  const state =
    faults.join(', and ') ||
    cause?.message.replace(`${service}: `, '') ||
    (awaitsLeader ? 'a change of leader is in progress' : 'every range has a leader')
  const others = [...new Set(serious.flatMap((problem) => problem.service ?? []))].filter((name) => name !== service)
  return `${service}: ${state}.${others.length > 0 ? ` Other services have problems: ${others.join(', ')}.` : ''}`
}
