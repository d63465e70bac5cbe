import type { Mutant } from './mutant.ts'

/** Bugs that make a watcher miss changes, see half of a transaction, or delay writers. */
export const watchMutants: readonly Mutant[] = [
  {
    id: 'initial-keys-skip-changes',
    bug: 'a page of initial keys moves the cursor past earlier changes',
    among: 'data-scenarios',
    edits: [
      { package: 'kv-store', file: 'watch/watch-stream.ts', find: 'loop.scansNext ? clip', replace: 'true ? clip' },
      {
        package: 'kv-store',
        file: 'watch/progress.ts',
        find: 'this.unscanned = without(this.unscanned, { start, end })',
        replace:
          'this.unscanned = without(this.unscanned, { start, end }); this.marks = setMark(this.marks, toMark(part.mark))',
      },
    ],
    seed: 40,
  },
  {
    id: 'initial-keys-repeat-changes',
    bug: 'a key that has changed is also delivered as an initial key',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'watch/progress.ts', find: '(revision ?? 0) <= since', replace: 'true' }],
    seed: 40,
  },
  {
    id: 'connected-feed-is-dropped',
    bug: 'the leader makes room by dropping feeds that have watchers',
    among: 'data-scenarios',
    edits: [
      { package: 'kv-store', file: 'watch/feed-admission.ts', find: 'heldUntilMs <= idleSinceMs', replace: 'true' },
    ],
    seed: 42,
  },
  {
    id: 'paused-watch-looks-closed',
    bug: 'a watch that is not reading loses its feed',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'watch/watch-stream.ts',
        find: 'for (const { span } of this.#loops) deps.holder.report(span)',
        replace: '',
      },
    ],
    seed: 41,
  },
  {
    id: 'closed-watch-keeps-feed',
    bug: 'a closed watch holds its feed until a timeout',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'watch/holder.ts', find: 'released: true', replace: 'released: false' }],
    seed: 41,
  },
  {
    id: 'dead-node-keeps-feeds',
    bug: 'the watches of a dead node fill a range permanently',
    among: 'data-scenarios',
    edits: [
      { package: 'kv-store', file: 'watch/feed-admission.ts', find: 'nowMs + HOLDER_TIMEOUT_MS', replace: 'Infinity' },
    ],
    seed: 42,
  },
  {
    id: 'merge-evicts-feeds',
    bug: 'a merge evicts feeds that have watchers',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'watch/feeds.ts',
        find: 'if (this.#level() >= NO_EVICTION_LEVEL) return\n',
        replace: '',
      },
    ],
    seed: 43,
  },
  {
    id: 'burst-overruns-watcher',
    bug: 'writers never wait for a watcher that keeps up',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'watch/backpressure.ts',
        find: 'unreadBytes < WINDOW_BYTES)',
        replace: 'unreadBytes < Infinity)',
      },
    ],
    seed: 44,
  },
  {
    id: 'proposed-writes-not-counted',
    bug: 'writes that are not applied yet do not count towards the backlog',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'watch/backpressure.ts',
        find: 'this.#proposedBytes + this.#backlog.intentBytes',
        replace: 'this.#backlog.intentBytes',
      },
    ],
    seed: 44,
  },
  {
    id: 'new-leader-admits-burst',
    bug: 'a new leader admits a burst before it knows the watchers',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'watch/backpressure.ts',
        find: 'takeover.bytes >= TAKEOVER_BYTES',
        replace: 'false',
      },
    ],
    seed: 44,
  },
  {
    id: 'slow-watcher-blocks-writers',
    bug: 'writers keep waiting for a slow watcher',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'watch/page-writer.ts', find: 'this.keepsUp = false', replace: '' }],
    seed: 45,
  },
  {
    id: 'refresh-stops-at-dead-range',
    bug: 'an unavailable range keeps the feeds of later ranges from being refreshed',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'watch/registration.ts',
        find: 'for (const part of this.#deps.ranges.divide(this.#watched)) this.#refresh(part)',
        replace: 'this.#refresh(this.#watched)',
      },
    ],
    seed: 46,
  },
  {
    id: 'interruption-not-reported',
    bug: 'the client is not told that a range is unavailable',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'watch/watch-stream.ts',
        find: '...(interruption && { interruption }), ',
        replace: '',
      },
    ],
    seed: 46,
  },
  {
    id: 'split-range-not-polled',
    bug: 'an open watch stops following the keys that a split has moved',
    among: 'data',
    edits: [
      {
        package: 'kv-store',
        file: 'watch/watch-stream.ts',
        find: 'for (const span of rest) this.#follow(span)',
        replace: '',
      },
    ],
    seed: 5,
  },
  {
    id: 'fence-ignores-intents',
    bug: 'a fence does not wait for a committed transaction to finish',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'watch/intent-waits.ts', find: 'awaited.length === 0', replace: 'true' }],
    seed: 61,
  },
  {
    id: 'round-ends-before-delivery',
    bug: 'a round ends before the events that its fences found are delivered',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'watch/boundary-rounds.ts',
        find: 'counter >= target.counter',
        replace: 'counter >= 0',
      },
    ],
    seed: 58,
  },
  {
    id: 'siblings-not-pending',
    bug: 'a boundary separates the events of a transaction that arrive in two rounds',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'watch/undecided.ts',
        find: '[event.round - 1, event.round, event.round + 1]',
        replace: '[event.round]',
      },
    ],
    seed: 58,
  },
  {
    id: 'later-transactions-not-pending',
    bug: 'a transaction that follows a pending one on one key is applied on its other keys',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'watch/undecided.ts', find: 'queue.push(later)', replace: 'void later' }],
    seed: 58,
  },
  {
    id: 'first-boundary-too-early',
    bug: 'the first boundary separates a transaction from the initial keys',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'watch/undecided.ts', find: ' && this.#early === 0', replace: '' }],
    seed: 58,
  },
  {
    id: 'old-leader-events-not-awaited',
    bug: 'a round ignores the events with which an old leader answers a fence',
    among: 'data-scenarios',
    edits: [
      { package: 'kv-store', file: 'watch/boundary-rounds.ts', find: 'events?.at(-1)?.position ?? 0', replace: '0' },
    ],
    seed: 59,
  },
  {
    id: 'mirror-applies-pending',
    bug: 'the mirror applies pending events',
    among: 'data-scenarios',
    edits: [{ package: 'client', file: 'mirror.ts', find: 'pending.length === 0', replace: 'true' }],
    seed: 58,
  },
  {
    id: 'watcher-delays-other-keys',
    bug: 'writes wait for a watcher of other keys although the history has room',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'watch/backpressure.ts', find: 'holdsAny(span, sorted)', replace: 'true' }],
    seed: 74,
  },
  {
    id: 'reconnecting-renews-credit',
    bug: 'watchers that reconnect can delay writers without a limit',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'watch/wait-credit.ts', find: 'this.#creditMs <= 0', replace: 'false' }],
    seed: 75,
  },
  {
    id: 'resumed-watch-holds-back-writers',
    bug: 'a watch that catches up holds back new transactions',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'watch/replica-polls.ts', find: '= poll.scans', replace: '= true' }],
    seed: 76,
  },
  {
    id: 'boundary-without-fences',
    bug: 'a round ends without asking the ranges for the rest of its transactions',
    among: 'data',
    edits: [
      {
        package: 'kv-store',
        file: 'watch/boundary-rounds.ts',
        find: 'parts.map((part) => this.#fence(part))',
        replace: '[]',
      },
    ],
    seed: 1,
  },
]
