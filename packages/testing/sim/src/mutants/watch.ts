import type { Mutant } from './mutant.ts'

/** Bugs that break the rule that a connected watcher that keeps up misses nothing. */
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
    edits: [{ package: 'kv-store', file: 'watch/backpressure.ts', find: '>= WINDOW_BYTES)', replace: '>= Infinity)' }],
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
        find: 'this.#proposedBytes + this.#backlog.bytes',
        replace: 'this.#backlog.bytes',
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
    seed: 2,
  },
]
