/** What a store announces about placement, beyond its zone. */

/** The attribute that carries `node.machine`. It is not `machine`, which operators may already use as a label. */
export const MACHINE_ATTRIBUTE = 'node.machine'

/** The statistic `placement.version`. Only nodes of 0.8.0 read it, and they turn placement rules off if a store announces less. */
export const PLACEMENT_VERSION = 7
