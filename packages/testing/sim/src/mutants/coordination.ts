import type { Mutant } from './mutant.ts'

export const coordinationMutants: readonly Mutant[] = [
  {
    id: 'readers-starve-writer',
    bug: 'prepares that read a key are admitted while a write waits for it',
    among: 'data-scenarios',
    scenario: 'overlapping guard checks delay neither expiry nor a writer',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/wait-queue.ts',
        find: 'this.#hasOlderWaiter(key, false, age)',
        replace: 'false',
      },
    ],
    seed: 48,
  },
  {
    id: 'readers-starve-expiry',
    bug: 'an expire command does not wait for a locked key',
    among: 'data-scenarios',
    scenario: 'overlapping guard checks delay neither expiry nor a writer',
    edits: [{ package: 'kv-store', file: 'commands/lifetimes.ts', find: 'keys.length === 1 ?', replace: 'false ?' }],
    seed: 47,
  },
  {
    id: 'every-leader-extends-ttl',
    bug: 'each new leader grants a full grace period',
    among: 'data-scenarios',
    scenario: 'frequent leader transfers extend a TTL only up to the bound',
    edits: [
      {
        package: 'kv-store',
        file: 'expiry/renewal-grace.ts',
        find: 'endedMs <= this.#elapsedChangeMs',
        replace: 'false',
      },
    ],
    seed: 48,
  },
  {
    id: 'restart-restarts-ttl',
    bug: 'a restarted node does not ask how old its keys are',
    among: 'data-scenarios',
    scenario: 'a rolling restart extends a TTL only up to the bound',
    edits: [
      {
        package: 'kv-store',
        file: 'expiry/write-ages.ts',
        find: 'this.times.add(decodeCheckpoints(reply, nowMs), nowMs)',
        replace: '',
      },
    ],
    seed: 49,
  },
  {
    id: 'no-grace-after-outage',
    bug: 'a new leader expires keys before their holders can renew',
    among: 'data-scenarios',
    scenario: 'leases survive an outage longer than their TTL, and a lock reports it on time',
    edits: [
      {
        package: 'kv-store',
        file: 'expiry/renewal-grace.ts',
        find: 'endedMs <= this.#elapsedChangeMs',
        replace: 'true',
      },
    ],
    seed: 50,
  },
  {
    id: 'lease-gives-up',
    bug: 'the library stops renewing a lease after one TTL',
    among: 'data-scenarios',
    scenario: 'leases survive an outage longer than their TTL, and a lock reports it on time',
    edits: [
      {
        package: 'client',
        file: 'locks/lease.ts',
        find: 'outlivesTtl: keepAlive && !isLock',
        replace: 'outlivesTtl: false',
      },
    ],
    seed: 50,
  },
  {
    id: 'lock-outlives-ttl',
    bug: 'a lock does not report a possible loss',
    among: 'data-scenarios',
    scenario: 'leases survive an outage longer than their TTL, and a lock reports it on time',
    edits: [
      {
        package: 'client',
        file: 'locks/lease.ts',
        find: 'outlivesTtl: keepAlive && !isLock',
        replace: 'outlivesTtl: keepAlive',
      },
    ],
    seed: 50,
  },
  {
    id: 'locks-held-for-lost-range',
    bug: 'a transaction keeps its locks while it waits for a range without a quorum',
    among: 'data-scenarios',
    scenario: 'transactions that need a lost range do not hold the keys of a healthy one',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/coordinator.ts',
        find: 'unavailable.supervise(key, reply, failures)',
        replace: 'reply',
      },
    ],
    seed: 51,
  },
  {
    id: 'locks-before-suspect',
    bug: 'a transaction locks keys before it waits for a range that is known to be down',
    among: 'data-scenarios',
    scenario: 'transactions that need a lost range do not hold the keys of a healthy one',
    edits: [
      {
        package: 'kv-store',
        file: 'txn/coordinator.ts',
        find: 'await unavailable.awaitSuspects(deps.caller, routed.txn)',
        replace: '',
      },
    ],
    seed: 51,
  },
  {
    id: 'leases-polled-together',
    bug: 'a lease in a lost range hides the leases after it',
    among: 'data-scenarios',
    scenario: 'a lease in a lost range does not keep the keys of other leases alive',
    edits: [
      {
        package: 'kv-store',
        file: 'caller.ts',
        find: 'if (next !== null || span !== null) groups.push([])',
        replace: 'if (groups.length === 0) groups.push([])',
      },
    ],
    seed: 52,
  },
  {
    id: 'claim-skips-queue',
    bug: 'a new caller takes a free lock that others are waiting for',
    among: 'data-scenarios',
    scenario: 'lock waiters are served in order, also by a new leader',
    edits: [
      {
        package: 'client',
        file: 'locks/lock-queue.ts',
        find: 'yieldToWaiters: true',
        replace: 'yieldToWaiters: false',
      },
    ],
    seed: 53,
  },
  {
    id: 'ticket-forgotten',
    bug: 'a new leader orders waiters by their return',
    among: 'data-scenarios',
    scenario: 'lock waiters are served in order, also by a new leader',
    edits: [{ package: 'kv-store', file: 'locks/lock-queues.ts', find: 'request.ticket ||', replace: '' }],
    seed: 53,
  },
  {
    id: 'release-wakes-all',
    bug: 'every waiter is told when a lock is free',
    among: 'data-scenarios',
    scenario: 'a release wakes one waiter',
    edits: [
      {
        package: 'kv-store',
        file: 'locks/lock-queues.ts',
        find: 'else this.#offer(queue)',
        replace: 'else for (const waiter of queue.waiters) this.#answer(waiter, true)',
      },
    ],
    seed: 54,
  },
  {
    id: 'increment-restarts-ttl',
    bug: 'each increment starts the TTL again',
    among: 'data-scenarios',
    scenario: 'increments neither restart a TTL nor keep its key from expiring',
    edits: [
      {
        package: 'kv-store',
        file: 'state/counter.ts',
        find: 'renewedAt: expiryVersion(entry.revision, lifetime)',
        replace: 'renewedAt: 0',
      },
    ],
    seed: 55,
  },
  {
    id: 'dead-waiters-skipped-singly',
    bug: 'each dead lock waiter gets its own offer',
    among: 'data-scenarios',
    scenario: 'paused lock waiters are skipped together, and the others keep their order',
    edits: [
      {
        package: 'kv-store',
        file: 'locks/lock-queues.ts',
        find: 'this.#queuesLinkedTo(ignoring)',
        replace: '[]',
      },
    ],
    seed: 67,
  },
  {
    id: 'node-answers-for-waiter',
    bug: 'the serving node rejoins a lock queue without asking its client',
    among: 'data-scenarios',
    scenario: 'paused lock waiters are skipped together, and the others keep their order',
    edits: [
      { package: 'kv-store', file: 'locks/await-lock.ts', find: 'if (answer.mustRejoin)', replace: 'if (false)' },
    ],
    seed: 67,
  },
  {
    id: 'rejoin-loses-place',
    bug: 'a waiter that must rejoin does not keep its place meanwhile',
    among: 'data-scenarios',
    scenario: 'paused lock waiters are skipped together, and the others keep their order',
    edits: [
      {
        package: 'kv-store',
        file: 'locks/lock-queues.ts',
        find: 'this.#requireRejoin(queue)',
        replace: '{ this.#requireRejoin(queue); while (queue.waiters[0]) this.#remove(queue, queue.waiters[0]) }',
      },
    ],
    seed: 67,
  },
  {
    id: 'late-claim-forgotten',
    bug: 'a claim in doubt is resolved under a new request ID',
    among: 'data-scenarios',
    scenario: 'a claim that is answered late is valid only from when it was sent or renewed',
    edits: [{ package: 'client', file: 'locks/claim.ts', find: 'signal, earlier)', replace: 'signal)' }],
    seed: 70,
  },
  {
    id: 'failed-claim-adopted',
    bug: 'a claim in doubt takes any key for its own',
    among: 'data-scenarios',
    scenario: 'of equal claims that commit late, exactly one takes the key',
    edits: [
      {
        package: 'client',
        file: 'locks/claim.ts',
        find: 'if (succeeded) this.#revision = revision',
        replace:
          'this.#revision = succeeded ? revision : transaction.checks?.[0]?.relation ? ((await this.#deps.client.getEntry(request.key))?.revision ?? 0) : 0',
      },
    ],
    seed: 69,
  },
  {
    id: 'late-claim-valid-from-answer',
    bug: 'the TTL of a late claim is counted from its answer',
    among: 'data-scenarios',
    scenario: 'a claim that is answered late is valid only from when it was sent or renewed',
    edits: [{ package: 'client', file: 'locks/claim.ts', find: 'sentMs: this.#firstSentMs', replace: 'sentMs: nowMs' }],
    seed: 70,
  },
  {
    id: 'late-claim-not-renewed',
    bug: 'a late claim is held although its key has expired',
    among: 'data-scenarios',
    scenario: 'a claim that is answered late is valid only from when it was sent or renewed',
    edits: [
      {
        package: 'client',
        file: 'locks/claim.ts',
        find: 'await this.#deps.client.renew({ key, revision }, { signal })',
        replace: 'true',
      },
    ],
    seed: 70,
  },
  {
    id: 'failed-claim-keeps-key',
    bug: 'the key of a claim that failed stays until it expires',
    among: 'data-scenarios',
    scenario: 'a claim or release that fails with an unknown outcome leaves no key',
    edits: [
      {
        package: 'client',
        file: 'locks/lease.ts',
        find: 'if (!attempt.mayOwnKey) throw thrown',
        replace: 'throw thrown',
      },
    ],
    seed: 71,
  },
  {
    id: 'failed-release-keeps-key',
    bug: 'a release that failed is not retried',
    among: 'data-scenarios',
    scenario: 'a claim or release that fails with an unknown outcome leaves no key',
    edits: [
      {
        package: 'client',
        file: 'locks/lease.ts',
        find: 'void removeLater(this.key, this.#validity.ttlMs, remove, this.#deps)',
        replace: '',
      },
    ],
    seed: 71,
  },
  {
    id: 'try-lock-meets-own-key',
    bug: 'tryLock reports the abandoned key of its own client as held',
    among: 'data-scenarios',
    scenario: 'a claim or release that fails with an unknown outcome leaves no key',
    edits: [{ package: 'client', file: 'locks/lease.ts', find: 'pendingRemoval(key, deps)', replace: 'undefined' }],
    seed: 71,
  },
  {
    id: 'withdrawn-claim-applied',
    bug: 'an aborted claim that is still in flight is not cancelled',
    among: 'data-scenarios',
    scenario: 'a withdrawn claim neither takes effect later nor deletes the key of another',
    edits: [{ package: 'client', file: 'routing/operation.ts', find: " || error.code === 'Cancelled'", replace: '' }],
    seed: 72,
  },
  {
    id: 'failed-validation-passes',
    bug: 'transact takes a validation that failed for one that passed',
    among: 'data-scenarios',
    scenario: 'transact does not rethrow an error from reads that it could not validate',
    edits: [
      {
        package: 'client',
        file: 'transactions/transact.ts',
        find: 'const reply = await this.#send({ checks })',
        replace: 'const reply = await this.#send({ checks }).catch(() => ({ succeeded: true }))',
      },
    ],
    seed: 73,
  },
]
