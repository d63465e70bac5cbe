/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  type BalancerState, clusterService, type CoreOutput, type Datagrams, type DatagramsOpener, type DescribedRange,
  type DescribedStore, differsForGossip, type DurableFile, GossipCore, type GossipCoreOptions, initialProposals,
  type LandscapeStore, type LandscapeView, openDatagrams, Overlay, type OverlayDeps, type OverlayOptions,
} from './internal.ts'
export { type KeptFile, type LandscapePicture, type PicturedStore } from './released.ts'
