/**
 * What a node announces only because nodes of 0.8.0 read it, during a rolling upgrade or after its rollback. This release
 * takes each of them for granted.
 */
export const capabilities = {
  /** The statistic `placement.version` of a store. Without it, a leader of 0.8.0 would plan by outdated rules. */
  placementVersion: 7,
  /** In the report of a replica check. */
  hasProvenance: 1,
} as const
