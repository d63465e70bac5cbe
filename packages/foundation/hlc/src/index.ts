/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  compareHlc, hlcFromBigint, type HlcTimestamp, hlcToBigint, HybridClock, type HybridClockOptions,
} from './internal.ts'
export { type HlcStamp } from './released.ts'
