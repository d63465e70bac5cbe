import type { Mutant } from './mutant.ts'

const MAY_HEAR = 'peer.voter || addedAt(peer.member.replica) <= core.commit'

/** Known bugs that show when a restart takes the commit and applied indexes back. */
export const livenessMutants: readonly Mutant[] = [
  {
    id: 'voter-not-contacted',
    bug: 'a leader ignores a voter that was added after its commit index',
    among: 'liveness',
    edits: [{ file: 'replication.ts', find: MAY_HEAR, replace: 'addedAt(peer.member.replica) <= core.commit' }],
    seed: 26,
  },
  {
    id: 'voter-not-contacted-stores',
    bug: 'the same, in the ranges of a store',
    among: 'stores-liveness',
    edits: [{ file: 'replication.ts', find: MAY_HEAR, replace: 'addedAt(peer.member.replica) <= core.commit' }],
    seed: 56,
  },
  {
    id: 'learner-contacted-early',
    bug: 'a leader contacts a learner before the entry that added it commits',
    among: 'liveness',
    edits: [{ file: 'replication.ts', find: MAY_HEAR, replace: 'true' }],
    seed: 1,
  },
]
