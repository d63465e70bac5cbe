/** What a store announces about placement, beyond its zone. */
import type { StoreDescriptor } from './descriptors.ts'

/** The attribute that carries `node.machine`. It is not `machine`, which operators may already use as a label. */
export const MACHINE_ATTRIBUTE = 'node.machine'

/**
 * The `placement.version` of this release. Version 2 added machines and copysets. Version 3 merges ranges that have load, weighs
 * bytes by disk size, and forms no new copysets after a loss. Version 4 lets ranges grow beyond 256 MiB, publishes the
 * targets of moves, and weighs free disk space and CPU speed. Version 5 keeps few ranges where every node holds them all, and
 * version 6 on any number of nodes. Version 6 also keeps leaders in preferred zones. Version 7 lets a range grow to 16 GiB while
 * every node holds it, and counts the calls that each node receives.
 */
export const PLACEMENT_VERSION = 7

/**
 * Whether the balancers of all these stores know machines and copysets. Each node executes its own part of one plan, so
 * until they do, new nodes must plan as the old ones do.
 */
export const supportsPlacement = (stores: readonly StoreDescriptor[]): boolean => allHave(stores, 2)

/** The same for the rules of version 3, whose moves an older node would undo. */
export const supportsCosts = (stores: readonly StoreDescriptor[]): boolean => allHave(stores, 3)

/**
 * Whether the stores support placement version 4. An older leader would move data back to a crowded disk, and load back
 * to a slow node.
 */
export const supportsHeadroom = (stores: readonly StoreDescriptor[]): boolean => allHave(stores, 4)

/** Whether the stores support placement version 7. An older leader would split a merged range again. */
export const supportsFewRanges = (stores: readonly StoreDescriptor[]): boolean => allHave(stores, 7)

/** Whether the stores know the rule `preferredZones`. An older leader would move leaders out of those zones to even the counts. */
export const supportsPreferredZones = (stores: readonly StoreDescriptor[]): boolean => allHave(stores, 6)

const allHave = (stores: readonly StoreDescriptor[], version: number): boolean =>
  stores.every(({ statistics }) => (statistics['placement.version'] ?? 1) >= version)
