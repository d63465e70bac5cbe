import { expect, test } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { Janitor, type JanitorDeps } from '../src/janitor.ts'
import type { KvReplica } from '../src/kv-replica.ts'
import { uncommitted } from '../src/txn/txn-table.ts'

test('transactions that wait for a lost range leave room to resolve another', async () => {
  let nowMs = 0
  const failures: (() => void)[] = []
  const resolved: string[] = []
  const resolve = ({ home }: { home: string }) =>
    home === 'lost'
      ? new Promise((_, reject) => failures.push(() => reject(new KvError('TryLater', 'no quorum'))))
      : Promise.resolve(resolved.push(home))
  const janitor = new Janitor({
    clock: { monotonicMs: () => nowMs },
    coordinator: { resolve },
  } as unknown as JanitorDeps)
  const decisions = Array.from({ length: 2_000 }, (_, attempt) => uncommitted({ home: 'lost', attempt }))
  decisions.push(uncommitted({ home: 'healthy', attempt: 1 }))
  const replica = {
    state: { txns: { decisions, intents: [] }, feeds: { all: [] } },
    polls: { sweep() {} },
    idempotency: { takeSweep: () => false },
  }
  for (; nowMs < 3_000; nowMs += 1_000) {
    janitor.sweep([replica as unknown as KvReplica])
    for (const fail of failures.splice(0)) fail()
    await new Promise(setImmediate)
  }
  expect(resolved).toEqual(['healthy'])
})
