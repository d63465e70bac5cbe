/** Hints that several errors share. */
export const clusterHint = 'is a cluster running? check the endpoints, or start a local one with `base-kv cluster up`'
export const readBackHint = 'read the key to check its current value'
