import type { Mutant } from './mutant.ts'

/** Known bugs in the heartbeats that a store sends for all its ranges. */
export const heartbeatsMutants: readonly Mutant[] = [
  {
    id: 'shared-commit-uncapped',
    bug: 'a shared heartbeat tells any follower the commit index of the leader',
    edits: [
      { file: 'shared-heartbeats.ts', find: " || !peer.isFollowing || peer.state !== 'replicate'", replace: '' },
      { file: 'shared-heartbeats.ts', find: 'announceCommit(core, peer) as', replace: 'core.commit as' },
    ],
    seed: 140,
  },
  {
    id: 'shared-heartbeat-confirms-reads',
    bug: 'the answer to an earlier shared heartbeat confirms a read',
    edits: [
      {
        file: 'shared-heartbeats.ts',
        find: '  if (syncMs !== null) return',
        replace: '  peer.round = leading.round\n  leading.dirty = true\n  if (syncMs !== null) return',
      },
    ],
    seed: 137,
  },
  {
    id: 'shared-heartbeat-hides-loss',
    bug: 'the answer to a shared heartbeat does not make the leader resend a lost append',
    edits: [
      {
        file: 'shared-heartbeats.ts',
        find: 'return onFollowerAlive(core, leading, peer, syncMs)',
        replace: 'return void (peer.respondedMs = core.nowMs)',
      },
    ],
    seed: 293,
  },
]
