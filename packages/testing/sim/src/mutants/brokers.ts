import type { Mutant } from './mutant.ts'

/** Known bugs in the stores for brokers put into nodes that host one of them. */
export const brokersMutants: readonly Mutant[] = [
  {
    id: 'late-removal-wins',
    bug: 'a late removal deletes a route that was added since',
    among: 'dist.worker',
    edits: [
      {
        package: 'dist-worker',
        file: 'change-routes.ts',
        find: 'if (stored && (known > incarnation ||',
        replace: 'if (stored && ((known > incarnation && !isRemoval) ||',
      },
    ],
    seed: 1,
  },
  {
    id: 'match-cache-not-patched',
    bug: 'the route cache is not invalidated by writes',
    among: 'dist.worker',
    edits: [
      {
        package: 'dist-worker',
        file: 'dist-coprocessor.ts',
        find: 'if (records.length > 0) state.afterCommit(() => records.forEach((record) => this.#patch(record)))',
        replace: '',
      },
    ],
    seed: 1,
  },
  {
    id: 'commit-leaves-last',
    bug: 'a commit leaves the message that it names, which is then delivered again',
    among: 'inbox.store',
    edits: [
      {
        package: 'inbox-store',
        file: 'message-queue.ts',
        find: 'const last = Math.min(upTo, queue.next - 1)',
        replace: 'const last = Math.min(upTo - 1, queue.next - 1)',
      },
    ],
    seed: 1,
  },
  {
    id: 'drops-newest',
    bug: 'a full queue drops its newest message instead of its oldest',
    among: 'inbox.store',
    edits: [
      {
        package: 'inbox-store',
        file: 'message-queue.ts',
        find: 'this.#dropFirst()',
        replace: 'this.removeNewest()',
      },
      {
        package: 'inbox-store',
        file: 'message-queue.ts',
        find: '  #dropFirst(): void {',
        replace: `  removeNewest(): void {
    for (let sequence = this.#queue.next - 1; sequence >= this.#queue.start; sequence--) {
      const message = this.get(sequence)
      if (message) return this.remove(message)
    }
  }

  #dropFirst(): void {`,
      },
    ],
    seed: 1,
  },
  {
    id: 'living-gives-way',
    bug: 'a full queue drops a live message and keeps an expired one',
    among: 'inbox.store',
    edits: [
      {
        package: 'inbox-store',
        file: 'message-queue.ts',
        find: 'if (this.#isFull(admission)) this.#dropExpired(admission.nowMs)',
        replace: '',
      },
    ],
    seed: 1,
  },
  {
    id: 'cursor-passes-expired',
    bug: 'an expired message counts as sent once the cursor has passed it',
    among: 'inbox.store',
    edits: [
      {
        package: 'inbox-store',
        file: 'deliver.ts',
        find: 'if (isExpired && usesCursor) queue.remove(message)',
        replace: '',
      },
    ],
    seed: 1,
  },
  {
    id: 'backlog-ignores-drop-oldest',
    bug: 'a queue that drops its oldest messages grows beyond its limit',
    among: 'inbox.store',
    edits: [{ package: 'state-client', file: 'backlog.ts', find: ' && !dropOldest', replace: '' }],
    seed: 1,
  },
  {
    id: 'page-skips-message',
    bug: 'a page of a queue begins one message too late',
    among: 'inbox.store',
    edits: [{ package: 'inbox-store', file: 'fetch.ts', find: 'after + 1', replace: 'after + 2' }],
    seed: 1,
  },
  {
    id: 'will-claimed-twice',
    bug: 'a second broker gets a will that another one publishes already',
    among: 'inbox.store',
    edits: [
      {
        package: 'inbox-store',
        file: 'packet-commands.ts',
        find: 'if ((broker && will.broker !== broker)',
        replace: 'if ((broker && !will.claimed && will.broker !== broker)',
      },
    ],
    seed: 1,
  },
  {
    id: 'unclaimed-will-taken',
    bug: 'a broker that has published a will removes the one that the client has set since',
    among: 'inbox.store',
    edits: [
      {
        package: 'inbox-store',
        file: 'packet-commands.ts',
        find: '(claimedOnly && !will.claimed)',
        replace: 'false',
      },
    ],
    seed: 2,
  },
  {
    id: 'attached-session-expires',
    bug: 'a session expires while its client is connected',
    among: 'inbox.store',
    edits: [
      {
        package: 'inbox-store',
        file: 'owner-commands.ts',
        find: 'expiresAttached ? latestMs(request) : 0',
        replace: 'latestMs(request)',
      },
    ],
    seed: 1,
  },
  {
    id: 'detach-forgets-interval',
    bug: 'a session never expires unless its detach repeats the interval',
    among: 'inbox.store',
    edits: [
      {
        package: 'inbox-store',
        file: 'owner-commands.ts',
        find: 'expirySeconds ?? session.expirySeconds',
        replace: 'expirySeconds ?? 0',
      },
    ],
    seed: 1,
  },
  {
    id: 'replace-forgets-expiry',
    bug: 'a retained message that is written with a version never expires',
    among: 'retain.store',
    edits: [
      {
        package: 'retain-store',
        file: 'replace.ts',
        find: 'expiresMs: message.expiresMs ?? 0',
        replace: 'expiresMs: 0',
      },
    ],
    seed: 1,
  },
  {
    id: 'expired-retained',
    bug: 'a retained message is delivered after it has expired',
    among: 'retain.store',
    edits: [
      {
        package: 'retain-store',
        file: 'retain-coprocessor.ts',
        find: 'if (isOver(expiresMs, nowMs)) continue',
        replace: '',
      },
    ],
    seed: 1,
  },
  {
    id: 'first-retained-stays',
    bug: 'a retained message does not replace the previous one',
    among: 'retain.store',
    edits: [
      {
        package: 'retain-store',
        file: 'retain-coprocessor.ts',
        find: 'state.put(key, v1.StoredRetained',
        replace: 'state.get(key) ?? state.put(key, v1.StoredRetained',
      },
    ],
    seed: 1,
  },
]
