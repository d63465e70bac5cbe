import type { Edit } from '../mutants/mutant.ts'

/** A known gossip bug: one or two edits to the sources of a core, and the scenario that detects it. */
export interface GossipMutant {
  readonly id: string
  readonly bug: string
  readonly edits: readonly Edit[]
  readonly scenario: string
  /** The first seed with which the scenario detects it; 1 by default. */
  readonly seed?: number
}

export const gossipMutants: readonly GossipMutant[] = [
  {
    id: 'never-dialled-again',
    bug: 'dead members are not dialled, and seeds are forgotten once they answered',
    edits: [
      { package: 'swim', file: 'swim.ts', find: 'this.#probing.start(dead, true)', replace: 'if (dead) return' },
      {
        package: 'swim',
        file: 'seeds.ts',
        find: 'if (seed.nextMs > nowMs ||',
        replace: 'if (seed.nextMs > nowMs || seed.host ||',
      },
    ],
    scenario: 'partition',
  },
  {
    id: 'no-objection',
    bug: 'a suspected member does not refute by raising its incarnation',
    edits: [{ package: 'swim', file: 'membership.ts', find: '    this.#incarnation++\n', replace: '' }],
    scenario: 'pauses',
  },
  {
    id: 'dead-suspected-again',
    bug: 'stale gossip keeps turning a dead member into a suspect',
    edits: [
      {
        package: 'swim',
        file: 'membership.ts',
        find: "if (known.state === 'dead' && update.incarnation === known.incarnation) return",
        replace: '',
      },
    ],
    scenario: 'deaths of few',
  },
  {
    id: 'no-tombstones',
    bug: 'a late update revives a member that has left',
    edits: [
      {
        package: 'swim',
        file: 'membership.ts',
        find: '    if (this.#left.has(update.host)) return\n    if (update.state',
        replace: '    if (update.state',
      },
    ],
    scenario: 'churn',
  },
  {
    id: 'no-reliable-probe',
    bug: 'lost datagrams alone make a member suspect',
    edits: [
      {
        package: 'swim',
        file: 'probing.ts',
        find: 'this.#deps.probeReliably(seq, target.address, probe.deadlineMs - probe.repeatMs)',
        replace: '',
      },
    ],
    scenario: 'peace',
  },
  {
    id: 'pause-blames-others',
    bug: 'a resumed process mistakes its own pause for failures of others',
    edits: [
      {
        package: 'swim',
        file: 'swim.ts',
        find: 'new PauseDetector(PAUSE_MS)',
        replace: 'new PauseDetector(Number.POSITIVE_INFINITY)',
      },
    ],
    scenario: 'pauses',
  },
  {
    id: 'count-wraps',
    bug: 'the number of members in a table has eight bits',
    edits: [{ package: 'swim', file: 'wire.ts', find: 'writer.u16(taken)', replace: 'writer.u16(taken & 0xff)' }],
    scenario: 'churn',
  },
  {
    id: 'any-cluster',
    bug: 'packets of another cluster are accepted',
    edits: [
      {
        package: 'swim',
        file: 'cluster-filter.ts',
        find: 'return cluster === this.name && (epoch',
        replace: 'return cluster.length > 0 && (epoch',
      },
    ],
    scenario: 'strangers',
  },
  {
    id: 'nobody-to-confirm',
    bug: 'in a cluster of two or three a suspicion waits for confirmations that no member can give',
    edits: [{ package: 'swim', file: 'suspicion.ts', find: 'members < 4 ? 0', replace: 'members < 1 ? 0' }],
    scenario: 'deaths of few',
  },
  {
    id: 'old-process-lingers',
    bug: 'a new process at an old address answers for the old one, and does not declare it gone',
    edits: [
      {
        package: 'swim',
        file: 'swim.ts',
        find: "target === this.#options.host ? { kind: 'ack', seq } : { kind: 'gone', seq, target }",
        replace: "{ kind: 'ack', seq }",
      },
      {
        package: 'swim',
        file: 'membership.ts',
        find: "if (update.state !== 'left' && update.address === this.#options.address) return this.left(update.host)",
        replace: '',
      },
      {
        package: 'swim',
        file: 'probing.ts',
        find: 'if (this.#deps.isAt(host, probe.target.address)) this.#goneFrom(seq, probe)',
        replace: '',
      },
      {
        package: 'swim',
        file: 'probing.ts',
        find: 'probe.target.host !== from && !probe.helpers.has(from)',
        replace: 'from.length === 0',
      },
      { package: 'swim', file: 'swim.ts', find: 'if (known !== undefined &&', replace: 'if (known === null &&' },
    ],
    scenario: 'pauses',
  },
  {
    id: 'holes',
    bug: 'a delta is applied although the previous one is missing',
    edits: [
      {
        package: 'crdt',
        file: 'owned-map.ts',
        find: "if (part.after > this.#version) return { kind: 'gap' }",
        replace: '',
      },
    ],
    scenario: 'chaos',
  },
  {
    id: 'entries-of-the-dead',
    bug: 'entries of a departed member are restored from a stale peer',
    edits: [{ package: 'crdt', file: 'replicator.ts', find: 'if (!this.#accepts(owner)) return false', replace: '' }],
    scenario: 'chaos',
  },
  {
    id: 'deletes-stay-at-home',
    bug: 'deletions do not reach a member that was disconnected',
    edits: [
      {
        package: 'crdt',
        file: 'owned-map.ts',
        find: 'if (entry.stamp <= after) continue',
        replace: 'if (entry.stamp <= after || entry.value === null) continue',
      },
    ],
    scenario: 'partition',
  },
  {
    id: 'promise-not-kept',
    bug: 'a node that promised a ballot accepts a lower one anyway',
    edits: [
      {
        package: 'bootstrap',
        file: 'acceptor.ts',
        find: 'if (compareBallots(ballot, promises.promised) < 0) return promises',
        replace: '',
      },
    ],
    scenario: 'bootstrap',
    seed: 3,
  },
  {
    id: 'promise-forgotten',
    bug: 'a promise does not survive a restart',
    edits: [
      {
        package: 'bootstrap',
        file: 'bootstrapper.ts',
        find: 'this.#promises = options.promises ?? emptyAcceptorState',
        replace: 'this.#promises = emptyAcceptorState',
      },
    ],
    scenario: 'bootstrap',
    seed: 13,
  },
  {
    id: 'own-proposal-first',
    bug: 'a proposer chooses its own range although another one was accepted',
    edits: [
      {
        package: 'bootstrap',
        file: 'bootstrapper.ts',
        find: 'const first = latest?.first ?? {',
        replace: 'const first = {',
      },
    ],
    scenario: 'bootstrap',
    seed: 2,
  },
  {
    id: 'seeds-not-needed',
    bug: 'a majority of the expected nodes may decide, however many nodes there are',
    edits: [
      {
        package: 'bootstrap',
        file: 'quorum.ts',
        find: 'return 2 * found > answering.size + silent',
        replace: 'return 2 * found > silent * 0',
      },
    ],
    scenario: 'bootstrap',
    seed: 14,
  },
]
