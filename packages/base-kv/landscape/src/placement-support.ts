/** What a store announces about placement, beyond its zone. */
import type { StoreDescriptor } from './descriptors.ts'

/** The attribute that carries `node.machine`. It is not `machine`, which operators may already use as a label. */
export const MACHINE_ATTRIBUTE = 'node.machine'

/** The `placement.version` of this release. Version 2 added machines and copysets. */
export const PLACEMENT_VERSION = 2

/**
 * Whether the balancers of all these stores know machines and copysets. Each node executes its own part of one plan, so
 * until they do, new nodes must plan as the old ones do.
 */
export const supportsPlacement = (stores: readonly StoreDescriptor[]): boolean =>
  stores.every(({ statistics }) => (statistics['placement.version'] ?? 1) >= PLACEMENT_VERSION)
