/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  addedAt, canRenew, type ChangeResult, checkOptions, type Config, configMembers, configMembersMax, configVoters,
  decodeConfig, defaultRaftOptions, emptyConfig, encodeConfig, type Entry, EntryType, generationOf,
  type HardState, hasMember, initialConfig, isJoint, isVoter, jointValue, jointVoteResult, type LogReader, majorityOf,
  majorityValue, type Member, memberOf, type Message, MessageType, type Progress, type ProposeResult,
  type RaftOptions, type RaftStart, type RaftStatus, type ReadResult, type Ready, replicaIdOf, type Role, sameMember,
  type SnapshotMeta, type TransferResult, voteResult, type VoteResult, wellFormed,
} from './internal.ts'
export { createRaft, type RaftMachine } from './released.ts'
