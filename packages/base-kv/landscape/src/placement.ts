/** What a store announces about placement, beyond its zone. */

/** The attribute that carries `node.machine`. It is not `machine`, which operators may already use as a label. */
export const MACHINE_ATTRIBUTE = 'node.machine'
