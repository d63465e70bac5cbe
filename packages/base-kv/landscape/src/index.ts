/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  type ChangeReplicas, type ClusterConfig, type Command, commonLevel, constantHistory, effectiveEpoch, effectiveRoute,
  type EffectiveRoute, emptyLandscape, FIRST_LEVEL, formatVersion, highestLevel, HINT_WINDOW_MS, indexOfPiece,
  isNewerVersion, isWhole, type Landscape, landscapeOf, LATEST_LEVEL, layClaims, type Leaving, levelOf, LOAD_SCALES_MS,
  type LoadHistory, loadHistoryOf, loadStatistics, MACHINE_ATTRIBUTE, type MemberProgress, type MergeRanges, noLoad,
  type Piece, pieceOf, type Pieces, PLACEMENT_VERSION, type RangeDescriptor, type RangeRole, rangesOf, type RangeState,
  type RangeStatistics, type RangeVersion, type ReplicaDescriptor, type RouteEntry, sameVersion, scaledHistory,
  type ServiceUpgrade, type SplitHint, type SplitHintType, type SplitLoad, type SplitRange, type StoreDescriptor,
  storeOf, type StoreStatistics, summedHistory, supportedLevelOf, supportsPlacement, type TransferLeader,
  type UpgradeNode, upgradeStatus, type UpgradeStatus, type UpgradeStatusOptions, versionNumber,
} from './internal.ts'
