import type { Mutant } from './mutant.ts'

/** Known bugs in linearizable reads and leases. */
export const readsMutants: readonly Mutant[] = [
  {
    id: 'read-before-own-commit',
    bug: 'a new leader reads before it has committed an entry of its term',
    edits: [
      {
        file: 'reads.ts',
        find: '  if (!termCommitted(core, leading)) return\n  for (const request',
        replace: '  for (const request',
      },
    ],
    seed: 20,
  },
  {
    id: 'round-reused',
    bug: 'read rounds share a number, so old answers confirm new reads',
    edits: [
      {
        file: 'replication.ts',
        find: '++core.roundCount',
        replace: '(core.roundCount = Math.max(1, core.roundCount))',
      },
    ],
    seed: 61,
  },
  {
    id: 'read-quorum-one-less',
    bug: 'a read is confirmed by a majority less one',
    edits: [
      {
        file: 'reads.ts',
        find: 'return quorumValue(leading, (peer) => (peer.self ? leading.round : peer.round))',
        replace:
          'return leading.voters.map((peer) => (peer.self ? leading.round : peer.round)).sort((a, b) => b - a)[Math.max(0, (leading.voters.length >> 1) - 1)] as number',
      },
    ],
    seed: 414,
  },
  {
    id: 'read-without-round',
    bug: 'a read is served without a quorum check',
    edits: [
      { file: 'reads.ts', find: 'if (read.round > acked) break', replace: 'if (read.round > leading.round) break' },
    ],
    seed: 61,
  },
  {
    id: 'lease-from-receipt',
    bug: 'a lease counts from the arrival of the answer',
    edits: [
      {
        file: 'reads.ts',
        find: 'sentMs = sent.sentMs\n',
        replace: 'sentMs = Math.max(...leading.voters.map((peer) => peer.respondedMs))\n',
      },
    ],
    seed: 1844,
  },
  {
    id: 'lease-by-timer',
    bug: 'a lease ends by the last tick, not by the clock',
    edits: [
      {
        file: 'reads.ts',
        find: 'nowMs >= sentMs + options.leaseShare',
        replace: 'core.lastTickMs >= sentMs + options.leaseShare',
      },
      { file: 'raft.ts', find: 'const paused =', replace: 'core.lastTickMs = core.nowMs\n    const paused =' },
    ],
    seed: 919,
  },
  {
    id: 'restart-inside-lease',
    bug: 'a restarted voter votes inside a lease that it confirmed',
    edits: [
      {
        file: 'core.ts',
        find: 'this.noVoteUntilMs = nowMs + this.options.electionTimeoutMs',
        replace: 'this.noVoteUntilMs = nowMs',
      },
    ],
    seed: 1736,
  },
  {
    id: 'lease-during-transfer',
    bug: 'a lease stays valid during a leadership transfer',
    edits: [{ file: 'reads.ts', find: ' || leading.transfer !== null || leading.leaseRevoked', replace: '' }],
    seed: 312,
  },
  {
    id: 'leader-unheard',
    bug: 'a follower with a live leader still votes for others',
    edits: [{ file: 'step.ts', find: '  core.leaderContactMs = core.nowMs\n', replace: '' }],
    seed: 1610,
  },
  {
    id: 'round-before-read',
    bug: 'a read is confirmed by a ReadIndex round that began before it',
    edits: [{ file: 'reads.ts', find: 'round: leading.round })', replace: 'round: leading.round - 1 })' }],
    seed: 105,
  },
  {
    id: 'check-any-term',
    bug: "a follower confirms a store's leadership check whatever its own term and leader",
    among: 'data-scenarios',
    scenario: 'followers of a new leader do not confirm the reads of the old one',
    edits: [
      {
        package: 'range',
        file: 'range-driver.ts',
        find: ' && raft.term === term && raft.leader !== null && sameMember(raft.leader, leader)',
        replace: '',
      },
    ],
    seed: 28,
  },
  {
    id: 'check-reply-reused',
    bug: 'the reply to an earlier leadership check confirms later reads',
    among: 'data-scenarios',
    scenario: 'confirmations of earlier reads do not confirm later ones',
    edits: [{ package: 'store', file: 'read/leader-checks.ts', find: 'id = ++this.sent', replace: 'id = 1' }],
    seed: 29,
  },
  {
    id: 'check-quorum-one-less',
    bug: 'a leadership check is confirmed by a majority less one',
    among: 'data-scenarios',
    scenario: 'followers of a new leader do not confirm the reads of the old one',
    edits: [
      { file: 'reads.ts', find: 'count >= majorityOf(peers.length)', replace: 'count >= majorityOf(peers.length) - 1' },
    ],
    seed: 28,
  },
  {
    id: 'check-before-own-commit',
    bug: 'a leadership check serves reads before the new leader has committed an entry of its term',
    among: 'stores',
    edits: [{ file: 'reads.ts', find: 'isQuorum && termCommitted(core, leading)', replace: 'isQuorum' }],
    seed: 154,
  },
  {
    id: 'follower-read-unapplied',
    bug: 'a follower answers before it has applied the read index',
    among: 'data-scenarios',
    scenario: 'a lagging follower does not answer from its old state',
    edits: [
      {
        package: 'store',
        file: 'read/follower-reads.ts',
        find: 'driver.whenApplied(index, ',
        replace: 'driver.whenApplied(follower.range.applied, ',
      },
    ],
    seed: 30,
  },
  {
    id: 'follower-read-no-quorum',
    bug: 'a leader gives a read index without confirming its leadership',
    among: 'data-scenarios',
    scenario: 'a deposed leader gives its learner no read index',
    edits: [
      {
        package: 'range',
        file: 'read/read-path.ts',
        find: 'raft.confirmedReadIndex(term, [follower])',
        replace: 'machine.applied',
      },
    ],
    seed: 31,
  },
  {
    id: 'follower-read-reply-reused',
    bug: 'a read index for an earlier process confirms a read after a restart',
    among: 'data-scenarios',
    scenario: 'a read index for an earlier process does not confirm a read',
    edits: [
      {
        package: 'store',
        file: 'read/follower-reads.ts',
        find: '[encodeClaims([claim]), this.#processId]',
        replace: '[encodeClaims([claim])]',
      },
    ],
    seed: 32,
  },
]
