/** The released API of this package. The list does not grow. */
export { LIVE_FILTERS_MAX, LiveHub, type LiveHubDeps, type LiveHubOptions } from './internal.ts'
