import type { Mutant } from './mutant.ts'

/** Known bugs above stores, put into whole nodes and their clients. */
export const nodesMutants: readonly Mutant[] = [
  {
    id: 'blind-retry',
    bug: 'the client library retries a write of unknown outcome with a new request ID',
    among: 'nodes',
    edits: [
      {
        package: 'client',
        file: 'routing/operation.ts',
        find: 'this.wire.retry = true',
        replace: 'this.wire.sequence = (this.wire.sequence ?? 0) + 2 ** 40',
      },
    ],
    seed: 39,
  },
  {
    id: 'degraded-voters-count',
    bug: 'can-stop counts every voter that answers',
    among: 'data-scenarios',
    scenario: 'an approved stop leaves the range writable while a disk hangs',
    edits: [
      {
        package: 'health',
        file: 'stop-obstacles.ts',
        find: 'const working = withoutImpaired(range, survey)\n      const stays',
        replace: 'const working = range\n      const stays',
      },
    ],
    seed: 56,
  },
  {
    id: 'failed-log-read-swallowed',
    bug: 'a replica continues after a failed read of its log, and acknowledges entries that it never wrote',
    among: 'nodes',
    edits: [
      {
        package: 'storage',
        file: 'read-failures.ts',
        find: "poison.trip(database, thrown, 'reading')",
        replace: "if (database === 'data') poison.trip(database, thrown, 'reading')",
      },
      {
        package: 'store',
        file: 'scheduler/scheduler.ts',
        find: 'this.stop()\n      throwUncaught(thrown)',
        replace: "if (thrown.code !== 'StorageFailed') throwUncaught(thrown)",
      },
    ],
    seed: 146,
  },
  {
    id: 'recovery-revives-mergee',
    bug: 'a recovery revives a range that was merged away',
    among: 'nodes',
    episode: 'lostMajority',
    edits: [
      {
        package: 'range',
        file: 'change/missed-splits.ts',
        find: '&& intersect(boundary, own.boundary)',
        replace: '&& boundary.start && isInside(own.boundary, boundary.start)',
      },
    ],
    seed: 189,
  },
  {
    id: 'recovery-refuses-left-half',
    bug: 'a recovery refuses a survivor that missed a split whose right half serves elsewhere',
    among: 'nodes',
    episode: 'lostMajority',
    edits: [{ package: 'server', file: 'replica-calls.ts', find: '!listed.has(one.id) &&', replace: '' }],
    seed: 381,
  },
  {
    id: 'recovery-ignores-other-stores',
    bug: 'a recovery takes back keys of which another survivor has a newer copy',
    among: 'nodes',
    episode: 'lostMajority',
    edits: [
      { package: 'store', file: 'change/recover-replica.ts', find: '[...local, ...elsewhere]', replace: 'local' },
    ],
    seed: 169,
  },
  {
    id: 'silent-nodes-are-down',
    bug: 'can-stop advises the stop that ends a quorum of nodes that refuse new connections',
    among: 'nodes',
    episode: 'stopNodes',
    edits: [
      {
        package: 'daemon',
        file: 'membership/stop-check.ts',
        find: 'if (reasons.length === 0) return { reasons }',
        replace:
          'return reasons.length === 0 ? { reasons } : { reasons, ...stopStep(answers, nodes, stopObstacles(answers, nodes), true) }',
      },
    ],
    seed: 102,
  },
  {
    id: 'drained-nodes-stay',
    bug: 'can-stop approves the drained nodes of a machine one by one',
    among: 'nodes',
    episode: 'stopNodes',
    edits: [
      {
        package: 'daemon',
        file: 'membership/stop-check.ts',
        find: 'const nodes = [...asked, ...others]',
        replace: 'const nodes = asked',
      },
    ],
    seed: 132,
  },
  {
    id: 'leader-in-debt-stays',
    bug: 'a leader in deep compaction debt neither hands over nor counts as degraded',
    among: 'nodes',
    episode: 'sickNodes',
    edits: [
      {
        package: 'store',
        file: 'pacing/write-pacer.ts',
        find: 'return this.#refreshedMs - this.#deepSinceMs >= impairmentLimits.lagMs',
        replace: 'return false',
      },
    ],
    seed: 201,
  },
  {
    id: 'learner-paces',
    bug: 'a learner in compaction debt slows its range',
    among: 'nodes',
    episode: 'slowerNode',
    edits: [
      {
        package: 'store',
        file: 'pacing/range-limit.ts',
        find: 'of [...config.voters, ...config.nextVoters])',
        replace: 'of [...config.voters, ...config.nextVoters, ...config.learners])',
      },
    ],
    seed: 9,
  },
  {
    id: 'spare-voter-refuses',
    bug: 'writes fail for the sake of a follower that the quorum does not need',
    among: 'nodes',
    episode: 'slowerNode',
    edits: [
      {
        package: 'store',
        file: 'pacing/range-limit.ts',
        find: 'isOptional: !isDeep && isOutlier(config, store, limitOf)',
        replace: 'isOptional: false',
      },
    ],
    seed: 95,
  },
  {
    id: 'stalled-read-keeps-leader',
    bug: 'a leader keeps its range while it waits for a read that hangs',
    among: 'nodes',
    episode: 'stalledRead',
    edits: [{ package: 'range', file: 'sync-time.ts', find: 'poolReads.stalledMs)', replace: '0)' }],
    seed: 2,
  },
  {
    id: 'leader-gives-way-in-vain',
    bug: 'a leader gives way although no successor could commit, which ends the reads too',
    among: 'nodes',
    episode: 'sickNodes',
    edits: [
      { package: 'raft', file: 'stuck-leader.ts', find: '!peer.self && !isHeldUp(core, peer)', replace: '!peer.self' },
    ],
    seed: 51,
  },
  {
    id: 'hung-flush-withholds-vote',
    bug: 'a follower whose flush of the applied data hangs helps to elect no leader',
    among: 'nodes',
    episode: 'sickNodes',
    edits: [
      {
        package: 'raft',
        file: 'slow-disk.ts',
        find: 'isHung(core, core.logStalledMs)',
        replace: 'isHung(core, core.stalledMs)',
      },
    ],
    seed: 40,
  },
  {
    id: 'stall-is-not-reported',
    bug: 'status is not unavailable while leaders replace each other and commit nothing',
    among: 'nodes',
    episode: 'sickNodes',
    edits: [
      {
        package: 'range',
        file: 'range.ts',
        find: 'stalled: this.#parts.stall.isStalled(this.#context.nowMs())',
        replace: 'stalled: false',
      },
    ],
    seed: 31,
  },
  {
    id: 'can-stop-ignores-moves',
    bug: 'can-stop approves a machine that a move is about to give a second voter',
    among: 'nodes',
    episode: 'stopNodes',
    edits: [
      {
        package: 'health',
        file: 'stop-obstacles.ts',
        find: 'const moved = afterMove(range, survey)',
        replace: 'const moved = null',
      },
    ],
    seed: 311,
  },
  {
    id: 'dead-leader-awaits-timeout',
    bug: 'followers wait for the election timeout although the connections of their leader have closed',
    among: 'nodes',
    episode: 'closeConnections',
    edits: [{ package: 'server', file: 'peer-closures.ts', find: 'if (stream.holdsNoLeases)', replace: 'if (false)' }],
    seed: 3,
  },
  {
    id: 'one-follower-deposes',
    bug: 'a follower that has lost its connections to the leader campaigns without a majority',
    among: 'nodes',
    episode: 'closeConnections',
    edits: [
      {
        package: 'raft',
        file: 'election.ts',
        find: "result === 'won' && !mayHaveRival(core)",
        replace: 'true',
      },
    ],
    seed: 61,
  },
]
