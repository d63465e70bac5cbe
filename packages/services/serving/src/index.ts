/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  callerBehindMs, checkCursor, CLOCKS_DIFFER_MS, type EndStep, findGarbage, type Garbage, gatewayCaller, isFirstStep,
  type KeyIndex, moveExpiry, outsideRange, queryMessage, readMessage, type RequestDefaults, type SeenKey, servedCall,
  Sweeper, type SweeperDeps, type SweeperOptions, SweepIndex, twoClocks, type TwoClocks, viewPages, withDefaults,
} from './internal.ts'
export { filledIn, type FilledIn, refusePlace, SeenInPassing } from './released.ts'
