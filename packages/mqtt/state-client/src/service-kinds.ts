/** Operation numbers, which are part of the log format. Those of inbox.store are in inbox-calls.ts. */
export const DistCommand = { add: 1, remove: 2, forget: 3 } as const
export const DistQuery = { match: 1, list: 2 } as const

export const RetainCommand = { retain: 1, expire: 2, replace: 3 } as const
export const RetainQuery = { match: 1 } as const

/** The query for expired data that every MQTT service implements (sweep.proto). */
export const SWEEP = 127
