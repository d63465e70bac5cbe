/** The first line of `status`. */
import { type ClusterHealth, isWriteOutage } from './health-types.ts'
import { rangeName, type ServiceSurvey, type SurveyedRange } from './survey.ts'

export function summarize(health: Omit<ClusterHealth, 'summary'>, surveys: readonly ServiceSurvey[]): string {
  const { status, problems, services, nodes } = health
  const total = (field: 'ranges' | 'unavailableRanges' | 'underReplicatedRanges') =>
    services.reduce((sum, service) => sum + service[field], 0)
  // During an outage, a node that seems to hold nothing may hold the missing ranges.
  const counted = nodes.filter(({ state, replicas }) => state === 'up' || replicas > 0 || status === 'unavailable')
  const head = `${status}: ${nodes.filter(({ state }) => state === 'up').length} of ${counted.length} nodes reachable`
  const [first] = problems
  if (status === 'unavailable') {
    const unavailable = total('unavailableRanges')
    const isLeaderless = !problems.some(isWriteOutage)
    const count =
      unavailable > 0
        ? `, ${unavailable} of ${total('ranges')} ranges ${isLeaderless ? 'have no leader' : 'are unavailable'}`
        : ''
    return `${head}${count}; ${first?.message}`
  }
  const joining = problems.filter(({ code, cause }) => code === 'NodeDown' && cause === 'starting').length
  const idle = nodes.length - counted.length - joining
  const more = (count: number, state: string): string =>
    count === 0 ? '' : `; ${count} more ${count === 1 ? 'node is' : 'nodes are'} ${state}`
  const limit = limitingRange(health, surveys)
  const spare = toleranceText(health) + limit + more(joining, 'joining') + more(idle, 'down, without replicas')
  if (status === 'healthy') {
    const changing = problems.filter(({ code }) => code === 'RangeUnavailable').length
    const leaders =
      changing === 0
        ? 'every range has a leader'
        : `${changing === 1 ? 'one range is' : 'some ranges are'} changing leader`
    return `${head}, ${leaders}, ${spare}`
  }
  const short = total('underReplicatedRanges')
  const unwritable = problems.find(({ code, range }) => code === 'LowDisk' && range !== undefined)
  const cause =
    unwritable?.message ?? (short > 0 ? `${short} of ${total('ranges')} ranges are under-replicated` : first?.message)
  return `${head}, ${cause}, ${spare}`
}

/**
 * Names a range whose number of voters sets the fault tolerance, and the rule that keeps it at that number although its service has
 * the nodes for more. It is silent about the usual case: ranges that are all alike, and that tolerate a failure or have too few nodes to.
 */
function limitingRange(
  { status, faultTolerance, services }: Omit<ClusterHealth, 'summary'>,
  surveys: readonly ServiceSurvey[],
): string {
  const votersOf = ({ voterSets }: SurveyedRange): number => voterSets[0]?.length ?? 0
  const toleranceOf = (voters: number): number => Math.floor((voters - 1) / 2)
  const limits = surveys.flatMap((survey) => {
    const range = survey.ranges.find((one) => toleranceOf(votersOf(one)) === faultTolerance)
    if (!range) return []
    const voters = votersOf(range)
    const rule = services.find(({ name }) => name === survey.name)?.votersPerRange
    const hasSpareNodes =
      toleranceOf(survey.stores.filter(({ leaving }) => leaving !== 'forGood').length) > faultTolerance
    const text = `range ${rangeName(survey, range)} of ${survey.name} has only ${voters === 1 ? 'one voter' : `${voters} voters`}`
    const isRuled = hasSpareNodes && rule === voters
    return { isRuled, text: isRuled ? `${text}, because its rule votersPerRange is ${rule}` : text }
  })
  const ruled = limits.find(({ isRuled }) => isRuled)
  if (ruled && faultTolerance === 0) return ` (${ruled.text})`
  const isUneven = surveys.some(({ ranges }) => ranges.some((range) => toleranceOf(votersOf(range)) > faultTolerance))
  const limit = ruled ?? limits[0]
  return status === 'healthy' && isUneven && limit ? ` (${limit.text})` : ''
}

function toleranceText({
  faultTolerance: nodes,
  machineFaultTolerance: machines,
}: Omit<ClusterHealth, 'summary'>): string {
  const any = (count: number, noun: string): string => (count === 1 ? `any one ${noun}` : `any ${count} ${noun}s`)
  if (nodes === 0) return 'no further node may fail'
  if (machines === undefined) return `${any(nodes, 'node')} may fail`
  if (machines === 0) return `${any(nodes, 'node')} may fail, but no machine may`
  return `${any(nodes, 'node')} or ${any(machines, 'machine')} may fail`
}
