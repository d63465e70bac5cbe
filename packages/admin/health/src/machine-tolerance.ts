/** How ranges withstand the loss of whole machines, for nodes that set `node.machine`. */
import { MACHINE_ATTRIBUTE } from '@base-kv/landscape'
import type { ClusterObservation } from './health-types.ts'
import { spareDomains } from './links.ts'
import { hasReplica, type SurveyedRange } from './survey.ts'

/** Machine names by store. A store without one counts as a machine of its own. */
export type Machines = ReadonlyMap<string, string>

export const machinesOf = ({ stores }: ClusterObservation): Machines =>
  new Map(
    stores.flatMap(({ id, attributes }): [string, string][] => {
      const machine = attributes?.[MACHINE_ATTRIBUTE]
      return id && machine ? [[id, machine]] : []
    }),
  )

/** How many more machines the range can lose, whichever they are. */
export function spareMachines(range: SurveyedRange, machines: Machines): number {
  if (range.brokenLinks) {
    const working = [...new Set(range.voterSets.flat())].filter((store) => hasReplica(range, store))
    const domains = countByMachine(working, machines).map(([machine]) =>
      working.filter((store) => (machines.get(store) ?? store) === machine),
    )
    return spareDomains(range.voterSets, domains, range.brokenLinks)
  }
  const spares = range.voterSets.map((voters) => {
    const working = voters.filter((store) => hasReplica(range, store))
    let spareVoters = working.length - ((voters.length >> 1) + 1)
    return countByMachine(working, machines).filter(([, count]) => (spareVoters -= count) >= 0).length
  })
  return Math.min(...spares)
}

/** The machine with the most voters of the range, if it has more than one. */
export function sharedMachine(
  { voterSets }: SurveyedRange,
  machines: Machines,
): { name: string; voters: number } | null {
  const [name = '', voters = 0] = countByMachine(voterSets.at(-1) ?? [], machines)[0] ?? []
  return voters > 1 ? { name, voters } : null
}

/** The highest count first. */
function countByMachine(stores: readonly string[], machines: Machines): [machine: string, count: number][] {
  const counts = new Map<string, number>()
  for (const store of stores) {
    const machine = machines.get(store) ?? store
    counts.set(machine, (counts.get(machine) ?? 0) + 1)
  }
  return [...counts].sort(([, a], [, b]) => b - a)
}
