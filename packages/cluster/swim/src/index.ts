/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  defaultSwimTiming, type Member, type MemberEvent, type MemberState, Swim, type SwimCounts, type SwimOptions,
  type SwimOutput, type SwimTiming, SYNC_BYTES_MAX, type SyncOutcome, USER_BYTES_MAX,
} from './internal.ts'
