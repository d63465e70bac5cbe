/** Describes changes of leader, outages and rejected writes for the foreground of `cluster up`. The nodes judge them; a failed poll is no event. */
import { shortRangeId } from '@base-kv/base'
import { callAdmin, type Read } from '../call-admin.ts'

const TIMEOUT = '2s'
/** Its ranges are named first, because the MQTT services may be unused. */
const MAIN_SERVICE = 'kv.store'

interface Leadership {
  readonly leader: string
  readonly term: number
}

interface Report {
  readonly endpoint: string
  readonly health: Read['/cluster/health']
}

interface LeaderChange {
  readonly range: string
  readonly from: string | undefined
  readonly to: string
}

export class RangeEvents {
  /** By service and range ID. A range without a leader keeps its last one. */
  readonly #leaders = new Map<string, ReadonlyMap<string, Leadership>>()
  #isUnavailable = false
  #rejectsWrites = false

  /**
   * @param endpoints of the running nodes
   * @returns one line for each event since the last call
   */
  async poll(endpoints: readonly string[]): Promise<string[]> {
    if (endpoints.length === 0) return this.#availability(true, 'unavailable: no node is running')
    const report = await bestReport(endpoints)
    if (!report) return []
    const { status, summary, services } = report.health
    const names = services
      .map(({ name }) => name)
      .sort((a, b) => Number(b === MAIN_SERVICE) - Number(a === MAIN_SERVICE))
    const changes = await Promise.all(names.map((service) => this.#leaderChanges(report.endpoint, service)))
    return [
      ...showChanges(changes.flat()),
      ...this.#availability(status === 'unavailable', summary),
      ...this.#writability(report.health),
    ]
  }

  #writability({ status, problems, nodes }: Report['health']): string[] {
    const problem = problems.find(({ code, range }) => code === 'LowDisk' && range !== undefined)
    const rejectsWrites = problem !== undefined
    if (rejectsWrites === this.#rejectsWrites) return []
    // The report does not say whether a range without a leader would accept writes.
    if (!rejectsWrites && (status === 'unavailable' || problems.some(({ code }) => code === 'RangeUnavailable')))
      return []
    this.#rejectsWrites = rejectsWrites
    if (!problem) return ['every range accepts writes again']
    const low = nodes.flatMap(({ name, lowDisk }) => (lowDisk ? name : []))
    return [`${problem.message} (${low.join(', ')}); ${problem.hint}`]
  }

  #availability(isUnavailable: boolean, summary: string): string[] {
    if (isUnavailable === this.#isUnavailable) return []
    this.#isUnavailable = isUnavailable
    return [isUnavailable ? summary : 'every range is available again']
  }

  async #leaderChanges(endpoints: string, service: string): Promise<LeaderChange[]> {
    const placement = await callAdmin({ endpoints, service, timeout: TIMEOUT }, { path: '/store/placement' }).catch(
      () => null,
    )
    if (!placement?.ranges?.length) return []
    const before = this.#leaders.get(service)
    const now = new Map<string, Leadership>()
    const changes: LeaderChange[] = []
    for (const { id, leader, term } of placement.ranges) {
      const last = before?.get(id)
      // This node may know less than the one that answered last time.
      const current = leader !== null && term > (last?.term ?? 0) ? { leader, term } : last
      if (!current) continue
      now.set(id, current)
      // The first leader of a range that a split has created replaces none.
      if (last ? last.leader !== current.leader : !before)
        changes.push({ range: `${service} ${shortRangeId(id)}`, from: last?.leader, to: current.leader })
    }
    this.#leaders.set(service, now)
    return changes
  }
}

/**
 * A node that is starting or cut off sees an outage where the others see none, so the first report without one counts.
 * Nor does an outage count if the nodes that did not answer outnumber those that report it.
 */
async function bestReport(endpoints: readonly string[]): Promise<Report | undefined> {
  const outages: Report[] = []
  for (const endpoint of endpoints) {
    const health = await callAdmin({ endpoints: endpoint, timeout: TIMEOUT }, { path: '/cluster/health' }).catch(
      () => null,
    )
    if (health?.status === 'unavailable') outages.push({ endpoint, health })
    else if (health) return { endpoint, health }
  }
  return 2 * outages.length >= endpoints.length ? outages[0] : undefined
}

/** One line for each new leader, however many ranges it has taken over. */
function showChanges(changes: readonly LeaderChange[]): string[] {
  return [...new Set(changes.map(({ to }) => to))].map((leader) => {
    const own = changes.filter(({ to }) => to === leader)
    const more = own.length > 1 ? ` and ${own.length - 1} more ${own.length === 2 ? 'range' : 'ranges'}` : ''
    const former = [...new Set(own.flatMap(({ from }) => from ?? []))].sort().join(', ')
    return `${leader} is the leader of ${own[0]?.range}${more}${former && ` (was ${former})`}`
  })
}
