/** Hints that several errors share. */
export const clusterHint = 'is a cluster running? npx base-kv cluster up'
export const readBackHint = 'read the key to check its current value'
