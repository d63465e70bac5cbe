import type { Mutant } from './mutant.ts'

/** One bug per safety rule of transactions, watch and expiry. For scripted scenarios, the seed selects the scenario. */
export const dataMutants: readonly Mutant[] = [
  {
    id: 'split-resets-counter',
    bug: 'the right half of a split starts its counter again',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'state/kv-state.ts', find: 'right.inherit(this)', replace: '' }],
    seed: 1,
  },
  {
    id: 'merge-keeps-left-counter',
    bug: 'a merge ignores the counter of the absorbed range',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'state/kv-state.ts', find: 'this.inherit(right)', replace: '' }],
    seed: 1,
  },
  {
    id: 'txn-takes-last-counter',
    bug: 'a transaction takes its revision from the last range only',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/attempt.ts',
        find: 'Math.max(this.#revision, reply.counter)',
        replace: 'reply.counter',
      },
    ],
    seed: 1,
  },
  {
    id: 'finish-keeps-counter',
    bug: 'finishing does not raise the counter to the revision',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/txn-apply.ts',
        find: 'state.advance(outcome.revision)',
        replace: 'state.advance()',
      },
    ],
    seed: 1,
  },
  {
    id: 'split-drops-intents',
    bug: 'intents do not move to the right half of a split',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/txn-table.ts',
        find: 'partOf(intent.txn, { start: key, end: END })',
        replace: 'partOf(intent.txn, { start: END, end: END })',
      },
    ],
    seed: 2,
  },
  {
    id: 'split-drops-decisions',
    bug: 'decisions do not follow their home key through a split',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'txn/txn-table.ts', find: 'right.setDecision(decision)', replace: '' }],
    seed: 2,
  },
  {
    id: 'finish-ignores-split',
    bug: 'a decision is deleted although a split-off range still has intents',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'txn/coordinator.ts', find: 'if (covered.end < end)', replace: 'if (false)' }],
    seed: 2,
  },
  {
    id: 'merge-drops-intents',
    bug: 'a merge drops the intents of the absorbed range',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/txn-table.ts',
        find: 'for (const intent of right.intents) this.lock(intent)',
        replace: '',
      },
    ],
    seed: 3,
  },
  {
    id: 'merge-drops-decisions',
    bug: 'a merge drops the decisions of the absorbed range',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/txn-table.ts',
        find: 'for (const decision of right.decisions) this.setDecision(decision)',
        replace: '',
      },
    ],
    seed: 3,
  },
  {
    id: 'write-ignores-intent',
    bug: 'a write passes a transaction that is about to write the key',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/txn-table.ts',
        find: 'this.#exclusive.has(key) || this.#shared',
        replace: 'this.#shared',
      },
    ],
    seed: 4,
  },
  {
    id: 'write-ignores-shared-lock',
    bug: 'a write passes a transaction that has read the key',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'txn/txn-table.ts', find: '|| this.#shared.has(key)', replace: '' }],
    seed: 4,
  },
  {
    id: 'decide-after-abort',
    bug: 'an aborted transaction can still commit',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'txn/txn-apply.ts', find: 'if (!isPending)', replace: 'if (false)' }],
    seed: 4,
  },
  {
    id: 'get-ignores-intent',
    bug: 'a get does not wait for a committed transaction',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'kv-reads.ts', find: '!replica?.state.txns.hasLocks ||', replace: 'true ||' }],
    seed: 5,
  },
  {
    id: 'scan-ignores-intent',
    bug: 'a scan does not wait for a committed transaction',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'kv-replica.ts', find: 'txns.blocksScan(span)', replace: 'false' }],
    seed: 5,
  },
  {
    id: 'abort-after-commit',
    bug: 'an abort deletes a committed decision',
    among: 'data-scenarios',
    edits: [
      { package: 'kv-store', file: 'txn/txn-apply.ts', find: 'decision && decision.revision > 0', replace: 'false' },
    ],
    seed: 5,
  },
  {
    id: 'restore-drops-committed',
    bug: 'a restore drops the intents of a committed transaction',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'state/restore.ts', find: 'if (decision)', replace: 'if (false)' }],
    seed: 6,
  },
  {
    id: 'decide-without-request-id',
    bug: 'each attempt of a retried transaction commits',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/coordinator.ts',
        find: 'kind: KvCommand.decide,',
        replace: 'kind: KvCommand.decide, stamp: null,',
      },
    ],
    seed: 7,
  },
  {
    id: 'finish-trusts-reply',
    bug: 'a retry applies its own intents because the first attempt committed',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/coordinator.ts',
        find: 'this.resolve(id, spans).catch',
        replace: 'this.#finish({ id, revision, succeeded, spans }, spans).catch',
      },
    ],
    seed: 7,
  },
  {
    id: 'remove-ignores-revision',
    bug: 'a range delete removes a key that was written since',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'commands/lifetimes.ts',
        find: 'readEntry(pairs, key)?.revision !== revision',
        replace: 'false',
      },
    ],
    seed: 8,
  },
  {
    id: 'split-doubles-history',
    bug: 'a split does not clip history pages, so a merge duplicates events',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'watch/history.ts',
        find: "this.#pages = clip(this.#pages, { start: '', end: key })",
        replace: '',
      },
    ],
    seed: 9,
  },
  {
    id: 'merge-drops-history',
    bug: 'a merge drops the history of the absorbed range',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'watch/history.ts',
        find: 'this.#copy(right, right.#pages)',
        replace: 'this.#copy(right, [])',
      },
    ],
    seed: 9,
  },
  {
    id: 'read-across-merged-pages',
    bug: 'one poll mixes the counters of both sides of a merge',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'watch/history.ts',
        find: '(page.start > from.start ? page.start : page.end)',
        replace: 'from.end',
      },
    ],
    seed: 9,
  },
  {
    id: 'page-ends-inside-command',
    bug: 'a full page skips the remaining events of its last command',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'watch/history.ts',
        find: 'start: mark.start, end: key,',
        replace: 'start: mark.start, end: mark.end,',
      },
    ],
    seed: 9,
  },
  {
    id: 'event-cursor-skips-rest',
    bug: 'the cursor of an event skips the other events of its command',
    among: 'data-scenarios',
    edits: [
      { package: 'kv-store', file: 'watch/cursor.ts', find: 'counter: position - 1', replace: 'counter: position' },
    ],
    seed: 9,
  },
  {
    id: 'dropped-page-keeps-floor',
    bug: 'dropping history leaves a silent gap',
    among: 'data-scenarios',
    edits: [
      { package: 'kv-store', file: 'watch/feeds.ts', find: 'Math.max(floor.counter, last)', replace: 'floor.counter' },
    ],
    seed: 10,
  },
  {
    id: 'poll-without-feed',
    bug: 'a cursor is accepted although its feed has lapsed',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'watch/feeds.ts', find: 'tiles(floors, mark) &&', replace: '' }],
    seed: 11,
  },
  {
    id: 'recover-keeps-feeds',
    bug: 'cursors survive a recovery that lost writes',
    among: 'data-scenarios',
    edits: [
      { package: 'kv-store', file: 'kv-coprocessor.ts', find: 'this.#replica?.state.feeds.clear()', replace: '' },
    ],
    seed: 12,
  },
  {
    id: 'counter-ignores-floor',
    bug: 'a recovered range issues lost revisions again',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'kv-replica.ts', find: 'reader.floor ?? 0', replace: '0' }],
    seed: 12,
  },
  {
    id: 'deadline-by-own-clock',
    bug: 'a slow clock on the leader shortens a TTL',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'kv-replica.ts',
        find: 'const nowMs = isByQuorum ?',
        replace: 'const nowMs = deps ? deps.clock.wallMs() : false ?',
      },
    ],
    seed: 14,
  },
  {
    id: 'expiry-by-own-clock',
    bug: 'a fast clock on the leader shortens a TTL',
    among: 'data-scenarios',
    edits: [
      { package: 'kv-store', file: 'expiry/expirer.ts', find: 'time.passedMs', replace: 'this.#deps.clock.wallMs()' },
    ],
    seed: 14,
  },
  {
    id: 'expire-ignores-renewal',
    bug: 'an expire command deletes a key that was renewed since',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'state/entry.ts',
        find: 'lifetime?.renewedAt || revision',
        replace: 'revision',
      },
    ],
    seed: 15,
  },
  {
    id: 'lease-by-key-only',
    bug: 'a new key revives an ended lease',
    among: 'data-scenarios',
    edits: [
      { package: 'kv-store', file: 'kv-replica.ts', find: 'entry?.revision !== revision ||', replace: '!entry ||' },
    ],
    seed: 16,
  },
  {
    id: 'release-without-guard',
    bug: 'a former holder releases the lock of its successor',
    among: 'data-scenarios',
    edits: [{ package: 'client', file: 'claim.ts', find: 'checks: [{ key, revision }],', replace: '' }],
    seed: 17,
  },
  {
    id: 'scan-backdates-timer',
    bug: 'a key found by a scan counts as older than it is',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'expiry/write-times.ts',
        find: 'if (version > this.#counterMax) return nowMs',
        replace: 'version = 0',
      },
    ],
    seed: 18,
  },
  {
    id: 'overflow-is-forgotten',
    bug: 'a key without room in the timer queue never expires',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'expiry/expiry-scan.ts',
        find: 'this.#dueMs = Math.min(this.#dueMs, checkMs)',
        replace: '',
      },
    ],
    seed: 18,
  },
  {
    id: 'prepare-trusts-boundaries',
    bug: 'keys that a split moved away from a prepare are never prepared',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'txn/attempt.ts', find: 'parts.unshift(...rests.flat())', replace: '' }],
    seed: 19,
  },
  {
    id: 'home-prepare-trusts-boundaries',
    bug: 'keys that a split moved away from the home are never prepared',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/attempt.ts',
        find: '...(await this.#preparePart(home, own, true))',
        replace: '...(await this.#preparePart(home, own, true)).slice(0, 0)',
      },
    ],
    seed: 19,
  },
  {
    id: 'gets-ignore-split',
    bug: 'values are matched with the keys that were sent, not those that were prepared',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/attempt.ts',
        find: 'part.gets.filter((key) => holds(span, key))',
        replace: 'part.gets',
      },
    ],
    seed: 19,
  },
  {
    id: 'decision-omits-spans',
    bug: 'the decision is deleted although a range that it does not list has intents',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/attempt.ts',
        find: 'spans: this.#spans,',
        replace: 'spans: this.#spans.slice(0, -1),',
      },
    ],
    seed: 19,
  },
  {
    id: 'commit-despite-conflict',
    bug: 'a transaction commits without a range that refused its prepare',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'txn/attempt.ts', find: 'throw new Conflict(error)', replace: 'return []' }],
    seed: 21,
  },
  {
    id: 'retry-keeps-attempt-id',
    bug: 'after a conflict, locks are released and taken again under the same ID',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/coordinator.ts',
        find: 'if (attempt.id.attempt > 0) this.resolve(attempt.id, []).catch(retryLater)',
        replace: 'deps.keptId = attempt.id',
      },
      {
        package: 'kv-store',
        file: 'txn/coordinator.ts',
        find: 'return await attempt.prepare()',
        replace: 'attempt.id = deps.keptId ?? attempt.id; return await attempt.prepare()',
      },
    ],
    seed: 21,
  },
  {
    id: 'long-wait-holding-later-key',
    bug: 'a prepare waits at length although the attempt holds a later key',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'txn/attempt.ts', find: ' && part.start >= this.#lockedEnd', replace: '' }],
    seed: 22,
  },
  {
    id: 'long-wait-beside-later-prepare',
    bug: 'a prepare waits at length although a later key is requested with it',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'txn/attempt.ts', find: 'part === round.at(-1) && ', replace: '' }],
    seed: 23,
  },
  {
    id: 'late-prepare-keeps-locks',
    bug: 'a prepare that returns after its attempt has failed is left to the janitor',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/attempt.ts',
        find: 'if (this.#isAbandoned) return this.#deps.release(this.id, [span])',
        replace: '',
      },
    ],
    seed: 24,
  },
  {
    id: 'unknown-prepare-counts-as-done',
    bug: 'a transaction commits although the outcome of a prepare is unknown',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/attempt.ts',
        find: "if (error.applied !== 'no') this.#hold({ start: key, end: successor(key) })",
        replace: "if (error.applied !== 'no') return []",
      },
    ],
    seed: 25,
  },
  {
    id: 'reply-limit-per-range',
    bug: 'the limit on the values read applies to each range alone',
    among: 'data-scenarios',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/attempt.ts',
        find: 'checkReplySize(this.#gets())',
        replace: 'checkReplySize(reply.gets)',
      },
    ],
    seed: 26,
  },
  {
    id: 'last-range-decides-checks',
    bug: 'only the checks of the last range count',
    among: 'data',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/attempt.ts',
        find: 'succeeded &&= reply.succeeded',
        replace: 'succeeded = reply.succeeded',
      },
    ],
    seed: 1,
  },
  {
    id: 'prepare-ignores-locks',
    bug: 'two transactions lock the same key',
    among: 'data',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/txn-table.ts',
        find: 'if (!this.hasLocks) return false',
        replace: 'return false',
      },
      { package: 'kv-store', file: 'kv-replica.ts', find: 'this.#queue.isClear ?', replace: 'true ?' },
    ],
    seed: 1,
  },
  {
    id: 'events-ordered-by-revision',
    bug: 'a transaction that finishes late is hidden from watchers',
    among: 'data',
    edits: [
      {
        package: 'kv-store',
        file: 'state/kv-state.ts',
        find: 'position: this.#counter',
        replace: 'position: revision',
      },
    ],
    seed: 2,
  },
  {
    id: 'span-check-allows-phantoms',
    bug: 'a span check ignores keys that were added',
    among: 'data',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/span-checks.ts',
        find: 'if (missing.get(toKey(key)) !== revision)',
        replace: 'if ((missing.get(toKey(key)) ?? revision) !== revision)',
      },
    ],
    seed: 1,
  },
  {
    id: 'span-not-locked',
    bug: 'a key can be added to a span between its check and the commit',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'txn/txn-table.ts', find: '|| this.#isInSharedSpan(key)', replace: '' }],
    seed: 90,
  },
  {
    id: 'intent-forgets-counters',
    bug: 'an increment across ranges adds to 0 instead of the stored value',
    among: 'data-scenarios',
    edits: [{ package: 'kv-store', file: 'txn/txn-apply.ts', find: ', counters: result.counters', replace: '' }],
    seed: 90,
  },
]
