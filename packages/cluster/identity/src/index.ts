/** cluster/identity: which cluster a node belongs to, and which process may act for a store. Start with node-identity.ts. */
export {
  isEpoch,
  MEMBERS_FILE,
  type MembersState,
  type MemberStore,
  parseState,
  restoredMembersFile,
} from './members-file.ts'
export { type Admission, type Eviction, type Hello, NodeIdentity } from './node-identity.ts'
