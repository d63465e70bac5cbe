/**
 * The one order of voters by their fitness to lead. A store chooses the successor of its leaders by it. The balancer has
 * conditions of its own, and transfers to an impaired voter only if that has a better rank, so that it does not undo a store's choice.
 */

/** The gravest first. One handicap outweighs all later ones together. */
const HANDICAPS = [
  /** The leader has no connection to the voter. */
  'isUnreachable',
  /** The voter is stalled or lags, so it would serve nothing for a while. */
  'isBehind',
  /** The voter is low on disk space, and would refuse writes that another leader could commit. */
  'isLowOnSpace',
  /** The voter has a slow link to most nodes. */
  'isPoorlyLinked',
  /** The voter's node is drained, decommissioned or stopping. */
  'isLeaving',
  /** The voter is low on disk space, but so many are that the range refuses writes under any leader. */
  'isLowLikeOthers',
  /** The voter has slow syncs or is in deep compaction debt. */
  'hasSlowDisk',
] as const

export type LeaderHandicaps = { readonly [Name in (typeof HANDICAPS)[number]]?: boolean }

/** 0 for a healthy voter. The lower of two ranks is the better leader. */
export const leaderRank = (handicaps: LeaderHandicaps): number =>
  HANDICAPS.reduce((rank, name) => 2 * rank + (handicaps[name] ? 1 : 0), 0)
