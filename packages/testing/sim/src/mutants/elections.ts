import type { Mutant } from './mutant.ts'

/** Known bugs in voting, elections and stepping down. */
export const electionsMutants: readonly Mutant[] = [
  {
    id: 'vote-before-persist',
    bug: 'a vote leaves before it is durable',
    edits: [
      {
        file: 'election.ts',
        find: 'core.sendAfterPersist(core.message(MessageType.voteResponse',
        replace: 'core.send(core.message(MessageType.voteResponse',
      },
    ],
    seed: 1,
  },
  {
    id: 'own-vote-unwritten',
    bug: 'a candidate counts its own vote before it is durable',
    edits: [
      {
        file: 'election.ts',
        find: '  votes.set(message.from.store, !message.reject)',
        replace: '  votes.set(message.from.store, !message.reject).set(core.self.store, true)',
      },
      {
        file: 'roles.ts',
        find: 'core.sendAfterPersist(core.message(MessageType.vote, member',
        replace: 'core.send(core.message(MessageType.vote, member',
      },
    ],
    seed: 1,
  },
  {
    id: 'up-to-date-by-index',
    bug: 'a longer log wins an election whatever its last term',
    edits: [
      {
        file: 'election.ts',
        find: 'logTerm > lastTerm || (logTerm === lastTerm && index >= last)',
        replace: 'index >= last',
      },
    ],
    seed: 262,
  },
  {
    id: 'up-to-date-or',
    bug: 'the log check compares term OR index',
    edits: [
      {
        file: 'election.ts',
        find: 'logTerm > lastTerm || (logTerm === lastTerm && index >= last)',
        replace: 'logTerm > lastTerm || index >= last',
      },
    ],
    seed: 1195,
  },
  {
    id: 'up-to-date-by-term',
    bug: 'a log with the same last term wins however short',
    edits: [
      {
        file: 'election.ts',
        find: 'logTerm > lastTerm || (logTerm === lastTerm && index >= last)',
        replace: 'logTerm >= lastTerm',
      },
    ],
    seed: 6,
  },
  {
    id: 'vote-twice',
    bug: 'a vote already given in the term does not stop another',
    edits: [
      { file: 'election.ts', find: 'return core.vote === null || sameMember(core.vote, from)', replace: 'return true' },
    ],
    seed: 3,
  },
  {
    id: 'vote-forgotten',
    bug: 'stepping down forgets the vote of the term',
    edits: [{ file: 'roles.ts', find: 'if (term > core.term) {', replace: 'if (term >= core.term) {' }],
    seed: 1,
  },
  {
    id: 'stale-votes',
    bug: 'grants of an earlier candidacy are counted',
    edits: [
      {
        file: 'step.ts',
        find: 'if (term < core.term) return\n',
        replace: 'if (term < core.term && type !== MessageType.voteResponse) return\n',
      },
    ],
    seed: 158,
  },
  {
    id: 'pre-votes-count',
    bug: 'pre-votes are still there when votes are counted',
    edits: [{ file: 'roles.ts', find: 'core.votes = new Map()', replace: 'core.votes = new Map(core.preVotes)' }],
    seed: 1,
  },
  {
    id: 'votes-outlive-candidacy',
    bug: 'a candidate that has followed or led in its term still counts the votes of that term',
    edits: [
      { file: 'roles.ts', find: '  core.leader = leader\n  core.votes = null', replace: '  core.leader = leader' },
    ],
    seed: 516,
  },
  {
    id: 'pre-vote-old-term',
    bug: 'a granted pre-vote carries the older term of the voter',
    edits: [{ file: 'election.ts', find: 'term: grant ? term : core.term', replace: 'term: core.term' }],
    seed: 1,
  },
  {
    id: 'pre-vote-term-ignored',
    bug: 'the newer term in a refused pre-vote is ignored',
    edits: [
      {
        file: 'election.ts',
        find: '    if (isVoter(core.config, from)) becomeFollower(core, term, null)\n    return',
        replace: '    return',
      },
    ],
    among: 'liveness',
    seed: 1362,
  },
  {
    id: 'hung-disk-leads',
    bug: 'a leader whose disk hangs does not step down',
    edits: [{ file: 'raft.ts', find: '&& shouldGiveWay(', replace: '&& core.hibernating && shouldGiveWay(' }],
    seed: 49,
  },
  {
    id: 'no-check-quorum',
    bug: 'a leader without a quorum does not step down',
    edits: [
      {
        file: 'raft.ts',
        find: 'if (silentMs >= core.checkQuorumMs) {',
        replace: 'if (nowMs < 0) {',
      },
    ],
    seed: 102,
  },
  {
    id: 'never-wakes',
    bug: 'a hibernating follower does not wake for a request',
    edits: [
      {
        file: 'hibernation.ts',
        find: '  core.hibernating = false\n',
        replace: '  if (leading) core.hibernating = false\n',
      },
    ],
    seed: 49,
  },
]
