import type { Mutant } from './mutant.ts'

const RECEIVER_TRUSTS_OFFER = {
  package: 'range',
  file: 'snapshot/snapshot-in.ts',
  find: 'Math.max(index, this.#host.addedAt())',
  replace: 'index',
} as const

/** Known bugs in applied state, deduplication and membership, run on stores. */
export const stateMutants: readonly Mutant[] = [
  {
    id: 'applied-twice',
    bug: 'a retried write is applied twice',
    among: 'stores',
    edits: [
      {
        package: 'range',
        file: 'apply/state-machine.ts',
        find: 'if (known) return known',
        replace: 'if (known instanceof KvError) return known',
      },
    ],
    seed: 3,
  },
  {
    id: 'read-ahead-hides-write',
    bug: 'a value that was read ahead is used although its key has been written since',
    among: 'stores',
    edits: [
      {
        package: 'storage',
        file: 'data/buffered-range.ts',
        find: 'if (!buffer.isBlank) {',
        replace: 'if (!buffer.isBlank && !this.#loaded?.find(slot, key)) {',
      },
    ],
    seed: 131,
  },
  {
    id: 'applied-without-data',
    bug: 'a flush writes how much is applied, and leaves deletes out',
    among: 'stores',
    edits: [
      {
        package: 'storage',
        file: 'data/data-flush.ts',
        find: `          batch.del(encoder.key)
`,
        replace: '',
      },
    ],
    seed: 1,
  },
  {
    id: 'log-cut-unflushed',
    bug: 'the log is compacted up to the applied index instead of the flushed index',
    among: 'stores',
    edits: [
      {
        package: 'range',
        file: 'log/compaction.ts',
        find: 'Math.min(flushed, first + Math.ceil(entries / 2))',
        replace: 'first + Math.ceil(entries / 2)',
      },
    ],
    seed: 7,
  },
  {
    id: 'destroyed-comes-back',
    bug: 'a removed replica is recreated by an old message',
    among: 'stores',
    edits: [
      {
        package: 'store',
        file: 'replicas/replica-registry.ts',
        find: 'message.to.replica <= retiredMax ||',
        replace: 'message.to.replica < retiredMax ||',
      },
      {
        package: 'storage',
        file: 'engine-storage.ts',
        find: 'assert(replica > (this.log.tombstone(range) ?? -1)',
        replace: 'assert(replica >= (this.log.tombstone(range) ?? -1)',
      },
    ],
    seed: 18,
  },
  {
    id: 'snapshot-without-requests',
    bug: 'a snapshot omits the request table',
    among: 'stores',
    edits: [
      {
        package: 'range',
        file: 'snapshot/snapshot-transfer.ts',
        find: 'spaces: readonly KeySpace[] = keySpaces,',
        replace: "spaces: readonly KeySpace[] = ['user', 'idempotency'],",
      },
    ],
    seed: 2,
  },
  {
    id: 'delegated-copy-too-old',
    bug: 'a follower sends a new member a snapshot from before the entry that added it',
    among: 'stores',
    edits: [
      {
        package: 'range',
        file: 'snapshot/snapshot-offers.ts',
        find: 'Math.max(snapshotIndex, configIndex, termStart)',
        replace: 'Math.max(snapshotIndex, 0 * configIndex, termStart)',
      },
      RECEIVER_TRUSTS_OFFER,
    ],
    seed: 132,
  },
  {
    id: 'delegated-copy-of-earlier-term',
    bug: "a follower may send a snapshot from before the first entry of the leader's term",
    among: 'stores',
    edits: [
      {
        package: 'range',
        file: 'snapshot/snapshot-offers.ts',
        find: 'Math.max(snapshotIndex, configIndex, termStart)',
        replace: 'Math.max(snapshotIndex, configIndex, 0 * termStart)',
      },
    ],
    seed: 12,
  },
  {
    id: 'delayed-offer-copy-too-old',
    bug: 'a new member takes a snapshot from before its entry, from a sender that has restarted since its offer',
    among: 'stores-liveness',
    edits: [RECEIVER_TRUSTS_OFFER],
    seed: 97,
  },
  {
    id: 'failed-write-counts',
    bug: 'what could not be written to the log counts as written',
    among: 'stores',
    edits: [
      {
        package: 'storage',
        file: 'log/log-flush.ts',
        find: `        poison.trip('log', thrown)
`,
        replace: `        void thrown
`,
      },
    ],
    seed: 429,
  },
  {
    id: 'endless-round',
    bug: 'a round waits without end for writers that do not come back, since their range has lost its leader',
    among: 'stores',
    edits: [
      {
        package: 'store',
        file: 'scheduler/proposal-rounds.ts',
        find: 'if (waiting > ready && this.#deps.clock.monotonicMs() < untilMs) {',
        replace: `return
      if (waiting > ready) {`,
      },
    ],
    seed: 914,
  },
]
