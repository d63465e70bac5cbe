/** Applies `voterImpairment` and the link probes to a survey: which voters count, and which nodes are degraded. */
import { diskImpairment, type Impairment, voterImpairment } from '@base-kv/landscape'
import { type BrokenLinks, brokenLinksOf } from './links.ts'
import { hasReplica, rangeName, type ServiceSurvey, spareVoters, type SurveyedRange } from './survey.ts'

type Stores = Pick<ServiceSurvey, 'stores'>

/** The reachable voters that cannot commit promptly. Without a leader there is nothing to lag behind. */
export function impairedVoters(range: SurveyedRange, { stores }: Stores): Map<string, Impairment> {
  const impaired = new Map<string, Impairment>()
  for (const id of range.voterSets.flat()) {
    const store = stores.find((one) => one.id === id)
    const replica = range.replicas.get(id)
    if (!store || !replica || !hasReplica(range, id)) continue
    const impairment = range.leader === null ? diskImpairment(store) : voterImpairment(store, replica, range.descriptor)
    if (impairment) impaired.set(id, impairment)
  }
  return impaired
}

/**
 * The range with only the voters and links that can commit. Slow disks count if the range has no quorum without them:
 * it is slow already, and a cluster of slow disks must remain operable.
 */
export function withoutImpaired(range: SurveyedRange, survey: Stores): SurveyedRange {
  const impaired = [...impairedVoters(range, survey)]
  const links = unusableLinks(survey)
  const linked = links.size > 0 ? { ...range, brokenLinks: links } : range
  if (impaired.length === 0) return linked
  const prompt = without(linked, impaired)
  if (spareVoters(prompt) >= 0) return prompt
  return without(
    linked,
    impaired.filter(([, { kind }]) => kind !== 'slowDisk'),
  )
}

/** The stalled voters that the range's quorum needs; empty if it has a quorum without them. */
export function blockingVoters(range: SurveyedRange, survey: Stores): string[] {
  const stalled = [...impairedVoters(range, survey)].filter(([, one]) => one.kind === 'stalled' && !one.isLogWorking)
  return stalled.length > 0 && spareVoters(without(range, stalled)) < 0 ? stalled.map(([id]) => id) : []
}

const without = (range: SurveyedRange, impaired: readonly (readonly [string, Impairment])[]): SurveyedRange => ({
  ...range,
  replicas: new Map([...range.replicas].filter(([id]) => !impaired.some(([store]) => store === id))),
})

/** Cached, because every range of a survey needs them. */
const linksOf = new WeakMap<Stores['stores'], BrokenLinks>()

function unusableLinks({ stores }: Stores): BrokenLinks {
  const links =
    linksOf.get(stores) ??
    brokenLinksOf(
      stores.map(({ id = '', disconnected, slowLinks }) => ({
        id,
        disconnected: [...(disconnected ?? []), ...(slowLinks ?? [])],
      })),
    )
  linksOf.set(stores, links)
  return links
}

export interface Degradation {
  readonly node: string
  readonly message: string
}

/** One finding for each node's disk, for each node's worst lag, and for each slow link. The gravest come first. */
export function degradations(surveys: readonly ServiceSurvey[]): Degradation[] {
  const stores = surveys.flatMap((survey) => survey.stores)
  const nodeOf = new Map(stores.map(({ id, node }) => [id, node ?? '']))
  const worst = new Map<string, Degradation & Impairment>()
  const note = (store: string, key: string, impairment: Impairment, where = ''): void => {
    const node = nodeOf.get(store) ?? ''
    const before = worst.get(`${key} ${node}`)
    if (before && (before.kind === 'stalled' || impairment.kind !== 'stalled')) return
    worst.set(`${key} ${node}`, { ...impairment, node, message: `node ${node} ${impairment.symptom}${where}` })
  }
  for (const store of stores) {
    const disk = diskImpairment(store)
    if (disk) note(store.id ?? '', 'disk', disk)
  }
  for (const survey of surveys) {
    for (const range of survey.ranges) {
      for (const [id, impairment] of impairedVoters(range, survey)) {
        const isOfDisk = impairment.kind === 'slowDisk' || worst.get(`disk ${nodeOf.get(id)}`)?.kind === 'stalled'
        if (!isOfDisk) note(id, 'lag', impairment, `, in range ${rangeName(survey, range)} of ${survey.name}`)
      }
    }
  }
  const of = (kind: Impairment['kind']): Degradation[] => [...worst.values()].filter((one) => one.kind === kind)
  return [...of('stalled'), ...slowLinks(stores, nodeOf), ...of('lagging'), ...of('slowDisk')]
}

/** Each is attributed to the end that has more of them. */
function slowLinks(stores: Stores['stores'], nodeOf: ReadonlyMap<unknown, string>): Degradation[] {
  const links = stores.flatMap(({ node, slowLinks: peers }) =>
    (peers ?? []).flatMap((peer) => (node && nodeOf.has(peer) ? [[node, nodeOf.get(peer) ?? ''] as const] : [])),
  )
  const counts = new Map<string, number>()
  for (const node of links.flat()) counts.set(node, (counts.get(node) ?? 0) + 1)
  return links.map(([from, to]) => {
    const [a = '', b = ''] = [from, to].sort()
    const [node, other] = (counts.get(a) ?? 0) > (counts.get(b) ?? 0) ? [a, b] : [b, a]
    return { node, message: `node ${node} has a slow link to ${other}: large messages are late or lost` }
  })
}
