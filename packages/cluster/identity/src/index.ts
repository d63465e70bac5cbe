/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  type Admission, type Eviction, type Hello, isEpoch, MEMBERS_FILE, type MemberStore, NodeIdentity, restoredMembersFile,
} from './internal.ts'
