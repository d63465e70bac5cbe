import type { Mutant } from './mutant.ts'

/** Bugs that starve a waiter for a locked key, or let one client delay the keys of another. */
export const waitMutants: readonly Mutant[] = [
  {
    id: 'forwarded-write-loses-age',
    bug: 'a write that is forwarded again goes to the end of the queue',
    among: 'data-scenarios',
    scenario: 'waiters keep their order through a split and a change of leader',
    edits: [
      { package: 'server', file: 'gateway.ts', find: 'waitedMs: Math.round(nowMs - sinceMs)', replace: 'waitedMs: 0' },
    ],
    seed: 78,
  },
  {
    id: 'attempt-loses-age',
    bug: 'each attempt of a transaction goes to the end of the queue',
    among: 'data-scenarios',
    scenario: 'a transaction keeps its place when it starts another attempt',
    edits: [
      { package: 'kv-store', file: 'txn/coordinator.ts', find: 'sinceMs ?? clock.monotonicMs()', replace: 'sinceMs' },
    ],
    seed: 79,
  },
  {
    id: 'newest-waiter-first',
    bug: 'the waiters for a key are served in reverse order',
    among: 'data-scenarios',
    scenario: 'waiters for a key are served in order, whichever node they come through',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/wait-queue.ts',
        find: 'a.sinceMs - b.sinceMs || a.serial - b.serial',
        replace: 'b.sinceMs - a.sinceMs || b.serial - a.serial',
      },
    ],
    seed: 77,
  },
  {
    id: 'prepare-passes-waiters',
    bug: 'a prepare takes a free key that an older command waits for',
    among: 'data-scenarios',
    scenario: 'a large batch and a scan are served while some of their keys are always locked',
    edits: [
      { package: 'kv-store', file: 'txn/wait-queue.ts', find: 'if (byAge(waiter, age) >= 0) break', replace: 'break' },
    ],
    seed: 84,
  },
  {
    id: 'prepare-passes-scans',
    bug: 'a prepare takes a key in the span of a waiting scan',
    among: 'data-scenarios',
    scenario: 'a large batch and a scan are served while some of their keys are always locked',
    edits: [
      { package: 'kv-store', file: 'txn/wait-queue.ts', find: 'if (sinceMs > age.sinceMs) break', replace: 'break' },
    ],
    seed: 82,
  },
  {
    id: 'expiry-does-not-queue',
    bug: 'an expire command only skips the keys that are locked',
    among: 'data-scenarios',
    scenario: 'a write and an expiry are served while shared locks overlap without end',
    edits: [
      {
        package: 'kv-store',
        file: 'expiry/expire-commands.ts',
        find: 'await this.#send([entry]).catch(retryLater)',
        replace: '',
      },
    ],
    seed: 83,
  },
  {
    id: 'stalled-waiter-keeps-keys',
    bug: 'a waiter for a lock that is not released blocks its other keys',
    among: 'data-scenarios',
    scenario: 'waiters for a lock that is not released leave their other keys to others',
    edits: [{ package: 'kv-store', file: 'txn/wait-queue.ts', find: '!waiter.isStalled ||', replace: 'true ||' }],
    seed: 84,
  },
  {
    id: 'stalled-scan-keeps-span',
    bug: 'a scan over a lock that is not released blocks its span',
    among: 'data-scenarios',
    scenario: 'waiters for a lock that is not released leave their other keys to others',
    edits: [
      { package: 'kv-store', file: 'txn/wait-queue.ts', find: ' && !this.#stalled.blocksScan(span)', replace: '' },
    ],
    seed: 84,
  },
  {
    id: 'prepare-queues-after-own-waiter',
    bug: 'a prepare waits for a command that waits for the same attempt',
    among: 'data-scenarios',
    scenario: 'a prepare passes a waiter that waits for its own attempt',
    edits: [{ package: 'kv-store', file: 'txn/wait-queue.ts', find: 'holdsLocks || ', replace: '' }],
    seed: 85,
  },
  {
    id: 'one-key-fills-parking',
    bug: 'the waiters for one key leave no room for others',
    among: 'data-scenarios',
    scenario: 'thousands of writes to a locked key leave room for other keys',
    edits: [
      {
        package: 'server',
        file: 'gateway.ts',
        find: 'obstacle: named ?? this.#likelyRange(request)',
        replace: 'obstacle: null',
      },
    ],
    seed: 86,
  },
  {
    id: 'blocked-reads-fill-admission',
    bug: 'reads of a locked key make the node stop reading all clients',
    among: 'data-scenarios',
    scenario: 'thousands of reads of a locked key leave room for other keys',
    edits: [
      {
        package: 'kv-store',
        file: 'blocked-reads.ts',
        find: 'READS_PER_OBSTACLE_MAX = 256',
        replace: 'READS_PER_OBSTACLE_MAX = Infinity',
      },
    ],
    seed: 87,
  },
  {
    id: 'blocked-reads-count-as-running',
    bug: 'reads of a locked key take the places of reads that can run',
    among: 'data-scenarios',
    scenario: 'thousands of reads of a locked key leave room for other keys',
    edits: [{ package: 'server', file: 'read-admission.ts', find: 'answer instanceof IdleAnswer ||', replace: '' }],
    seed: 87,
  },
  {
    id: 'unread-replies-fill-admission',
    bug: 'a client that reads no replies makes the node stop reading all clients',
    among: 'data-scenarios',
    scenario: 'a client that does not read its replies delays no other, however often it reconnects',
    edits: [{ package: 'server', file: 'answers.ts', find: 'this.#uncount()', replace: ';' }],
    seed: 88,
  },
  {
    id: 'large-intents-fill-table',
    bug: 'a few large transactions take all room for intents',
    among: 'data-scenarios',
    scenario: 'large batches that wait for a locked key leave room for the intents of small ones',
    edits: [{ package: 'kv-store', file: 'txn/wait-queue.ts', find: 'bytes > SMALL_INTENT_BYTES', replace: 'false' }],
    seed: 89,
  },
]
