/** The nodes that a what-if scenario removes and adds. */
import { hostId, KvError, limits, type StoreId, storeId } from '@base-kv/base'
import {
  type Landscape,
  LATEST_LEVEL,
  MACHINE_ATTRIBUTE,
  type StoreDescriptor,
  type StoreStatistics,
} from '@base-kv/landscape'

export interface Scenario {
  readonly loseNodes?: readonly string[]
  readonly loseMachines?: readonly string[]
  readonly loseZones?: readonly string[]
  /** Short for one more entry of `newNodes` that has only a count. */
  readonly addNodes?: number
  readonly newNodes?: readonly NewNodes[]
}

/** Empty nodes that join. */
export interface NewNodes {
  /** By default 1. */
  readonly count?: number
  /** By default the zone of the machine, or else the one with the fewest nodes. */
  readonly zone?: string
  /** By default, each node is a machine of its own. */
  readonly machine?: string
}

export const NEW_NODES_MAX = 100

/** @throws KvError NotFound for an unknown node, machine or zone */
export function survivingStores(
  { stores }: Landscape,
  { loseNodes = [], loseMachines = [], loseZones = [] }: Scenario,
): StoreDescriptor[] {
  const matching = (kind: 'node' | 'machine' | 'zone', name: string): StoreId[] => {
    const names = stores.map(
      ({ node, attributes }) => ({ node, machine: attributes[MACHINE_ATTRIBUTE], zone: attributes.zone })[kind],
    )
    if (names.includes(name)) return stores.filter((_, i) => names[i] === name).map(({ id }) => id)
    const known = [...new Set(names.flatMap((one) => one ?? []))].sort().join(', ')
    throw new KvError('NotFound', `no live ${kind} is named "${name}"`, {
      hint: known ? `live ${kind}s: ${known}` : `set node.${kind} on each node`,
    })
  }
  const lost = new Set([
    ...loseNodes.flatMap((name) => matching('node', name)),
    ...loseMachines.flatMap((name) => matching('machine', name)),
    ...loseZones.flatMap((name) => matching('zone', name)),
  ])
  return stores.filter(({ id }) => !lost.has(id))
}

/**
 * The stores of the new nodes, named new-1, new-2 and so on. They are idle, and have the median hardware of the landscape.
 * @throws KvError BadRequest for an empty name, or a machine in two zones
 */
export function newStores(
  { stores }: Landscape,
  survivors: readonly StoreDescriptor[],
  { newNodes = [], addNodes = 0 }: Scenario,
): StoreDescriptor[] {
  const places = [...newNodes, { count: addNodes }].flatMap(({ count = 1, zone, machine }) =>
    Array.from({ length: count }, (): Place => ({ zone, machine })),
  )
  assignZones(
    places,
    survivors.map(({ attributes }) => ({ zone: attributes.zone, machine: attributes[MACHINE_ATTRIBUTE] })),
  )
  const statistics = statisticsLike(stores)
  return places.map(({ zone, machine }, i) => {
    const id = storeId(`ffffffff-ffff-4fff-8fff-${String(i + 1).padStart(12, '0')}`)
    return {
      id,
      host: hostId(id),
      name: stores[0]?.name ?? '',
      node: `new-${i + 1}`,
      address: '',
      attributes: { ...(zone && { zone }), ...(machine && { [MACHINE_ATTRIBUTE]: machine }) },
      leaving: 'no',
      lowSpace: false,
      supportedLevel: LATEST_LEVEL,
      statistics,
      hlc: 0n,
      ranges: [],
    }
  })
}

interface Place {
  zone: string | undefined
  readonly machine: string | undefined
}

/** Fills in the zones that the scenario leaves open, if the existing nodes use zones. */
function assignZones(added: readonly Place[], existing: readonly Place[]): void {
  const all = [...existing, ...added]
  const zoneOf = (machine: string | undefined) =>
    machine && all.find((place) => place.machine === machine && place.zone !== undefined)?.zone
  for (const place of added) {
    const { zone, machine } = place
    if (zone?.trim() === '' || machine?.trim() === '')
      throw new KvError('BadRequest', 'the zone or machine of a new node is empty', { hint: 'give a name, or omit it' })
    place.zone = zoneOf(machine) ?? zone
    if (zone !== undefined && zone !== place.zone) {
      throw new KvError('BadRequest', `machine "${machine}" is in zone "${place.zone}", not in "${zone}"`, {
        hint: 'machine names are unique across zones; omit the zone, or name another machine',
      })
    }
  }
  const zones = [...new Set(existing.flatMap(({ zone }) => zone ?? []))].sort()
  const sizeOf = (zone: string) => all.filter((place) => place.zone === zone).length
  for (const place of added) place.zone ??= zoneOf(place.machine) ?? zones.toSorted((a, b) => sizeOf(a) - sizeOf(b))[0]
}

function statisticsLike(stores: readonly StoreDescriptor[]): StoreStatistics {
  const median = (name: keyof StoreStatistics): number => {
    const values = stores.flatMap(({ statistics }) => statistics[name] || []).sort((a, b) => a - b)
    return values[values.length >> 1] ?? 0
  }
  const cores = median('cpu.cores')
  // The median skips zeros, and 0 is a valid percentage.
  const percents = stores.map(({ statistics }) => statistics['disk.freePercentMin'] ?? limits.diskFreePercentMin)
  const freePercentMin = percents.sort((a, b) => a - b)[percents.length >> 1]
  return {
    'cpu.usage': 0,
    ...(cores > 0 && { 'cpu.cores': cores }),
    'disk.total': median('disk.total'),
    'disk.free': median('disk.total'),
    'disk.freeMin': median('disk.freeMin'),
    ...(freePercentMin !== undefined && { 'disk.freePercentMin': freePercentMin }),
    'disk.stalledMs': 0,
    'disk.syncMs': 0,
  }
}
