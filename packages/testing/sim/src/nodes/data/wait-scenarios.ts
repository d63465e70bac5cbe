/** The order in which waiters for locked keys are served, and that none of them starves. */
import { KvCommand, KvQuery } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import { lead, mergeAt } from '../../scripted/range-changes.ts'
import { bytes, text } from '../../scripted/requests.ts'
import { sleep } from '../../scripted/simulation.ts'
import { expectEqual, expectWithin, outcomeOf, type Scenario, split, values } from './scenario-steps.ts'
import { batchOnce, executeAt, fail, hold, lockKeys, puts, splitAndLead, writeAt } from './txn-steps.ts'

const numbered = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, i) => `${prefix}${1000 + i}`)

/** Repeats `step` in several loops. `stop` resolves to the number of steps that succeeded before it was called. */
function repeat(loops: number, step: (loop: number, serial: number) => Promise<unknown>): { stop(): Promise<number> } {
  let serial = 0
  let succeeded = 0
  let isStopped = false
  const running = Array.from({ length: loops }, async (_, loop) => {
    while (!isStopped) if ((await outcomeOf(step(loop, serial++))) === 'OK' && !isStopped) succeeded++
  })
  return {
    stop() {
      isStopped = true
      return Promise.all(running).then(() => succeeded)
    },
  }
}

/** Starts each write 40 ms after the previous one. */
async function startInOrder(writes: readonly (() => Promise<number>)[]): Promise<Promise<number>[]> {
  const revisions: Promise<number>[] = []
  for (const write of writes) {
    revisions.push(write().catch(() => Number.NaN))
    await sleep(40)
  }
  return revisions
}

async function expectAscending(started: readonly Promise<number>[]): Promise<void> {
  const revisions = await Promise.all(started)
  expectEqual('all commit', revisions.some(Number.isNaN), false)
  expectEqual(
    'revisions',
    revisions,
    revisions.toSorted((a, b) => a - b),
  )
}

export const waitScenarios: Record<string, Scenario> = {
  async 'waiters for a key are served in order, whichever node they come through'(cluster, [n1, n2, n3]) {
    await splitAndLead(cluster, n1, 'b', 'm')
    await lead(cluster, 'b', n2)
    const unlock = await lockKeys(cluster, n1, ['a', 'x'])
    const started = await startInOrder(
      [1, 2].flatMap((round) => [
        () => writeAt(n2, [`b${round}`, 'x']),
        () => writeAt(n3, ['x']),
        () => writeAt(n1, [`a${round}`, 'x']),
        () => writeAt(n1, ['x']),
      ]),
    )
    await sleep(400)
    await unlock()
    await expectAscending(started)
  },

  async 'waiters keep their order through a split and a change of leader'(cluster, [n1, n2, n3]) {
    await splitAndLead(cluster, n1, 'm')
    const unlock = await lockKeys(cluster, n1, ['a', 'x'])
    const started = await startInOrder([n3, n1, n2, n1, n3, n2].map((node) => () => writeAt(node, ['x'])))
    await split(cluster, 't')
    await lead(cluster, 'x', n2)
    await sleep(200)
    await unlock()
    await expectAscending(started)
  },

  async 'a transaction keeps its place when it starts another attempt'(cluster, [n1, n2]) {
    await splitAndLead(cluster, n1, 'b', 'm', 't')
    await lead(cluster, 'b', n2)
    const unlock = await lockKeys(cluster, n1, ['a', 'p'])
    const refused = hold(n2, KvCommand.prepare, 'p')
    const started = await startInOrder([() => writeAt(n2, ['b', 'p', 'x']), () => writeAt(n1, ['a1', 'p'])])
    await fail(n2, await refused, 'TryLater')
    await sleep(200)
    await unlock()
    await expectAscending(started)
  },

  async 'two equal groups share a hot key, although only one is coordinated by its leader'(cluster, [n1, n2]) {
    await splitAndLead(cluster, n1, 'b', 'm')
    await lead(cluster, 'b', n2)
    const groups = ['a', 'b'].map((prefix) =>
      repeat(24, (_, serial) => cluster.client.batch(puts([`${prefix}/${serial}`, 'total']))),
    )
    await sleep(4_000)
    const commits = await Promise.all(groups.map((group) => group.stop()))
    expectEqual(`${commits.join(' and ')} commits are even`, Math.min(...commits) > 0.7 * Math.max(...commits), true)
  },

  async 'a read-only transaction of 200 keys is served beside 16 transfer workers'(cluster, [n1, n2, n3]) {
    const { client, random } = cluster
    const accounts = numbered('account/', 200)
    await client.batch(puts(accounts, '100'))
    await splitAndLead(cluster, n1, 'account/1050', 'account/1100', 'account/1150')
    for (const [at, node] of [
      [1050, n2],
      [1100, n3],
      [1150, n2],
    ] as const)
      await lead(cluster, `account/${at}`, node)
    const transfers = repeat(16, () => {
      const from = `account/${1000 + random.below(100)}`
      const to = `account/${1100 + random.below(100)}`
      return client.transact(async (tx) => {
        const [debit, credit] = await Promise.all([tx.get(from), tx.get(to)])
        tx.put(from, String(Number(text(debit)) - 1))
        tx.put(to, String(Number(text(credit)) + 1))
      })
    })
    for (let audits = 0; audits < 5; audits++) {
      await sleep(100)
      const audit = client.txn({ gets: accounts })
      await expectWithin(cluster, 'an audit', 1_000, audit)
      const total = (await audit).entries.reduce((sum, entry) => sum + Number(text(entry?.value)), 0)
      expectEqual('the total', total, 20_000)
    }
    expectEqual('transfers commit too', (await transfers.stop()) > 50, true)
  },

  async 'a large batch and a scan are served while some of their keys are always locked'(cluster, [n1, n2]) {
    await splitAndLead(cluster, n1, 'm')
    await lead(cluster, 'x', n2)
    const keys = numbered('x', 16)
    const writers = repeat(keys.length, async (loop) => {
      await sleep(cluster.random.below(3))
      return writeAt(n1, [`a${loop}`, `x${1000 + loop}`])
    })
    const body = v1.ScanRequest.encode({ start: bytes('x') }).finish()
    for (const [what, start] of [
      ['a scan', () => executeAt(n1, 'x', { write: false, kind: KvQuery.scan, body })],
      ['a batch in one range', () => writeAt(n1, ['x', ...keys])],
      ['a batch across ranges', () => writeAt(n1, ['b', ...keys])],
    ] as const) {
      await sleep(200)
      await expectWithin(cluster, what, 300, start())
    }
    await writers.stop()
    const unlock = await lockKeys(cluster, n1, ['a', 'x1'])
    const scan = executeAt(n1, 'x', { write: false, kind: KvQuery.scan, body })
    await sleep(20)
    const later = lockKeys(cluster, n1, ['b', 'x2'])
    await sleep(50)
    await unlock()
    await expectWithin(cluster, 'a scan before a later prepare', 100, scan)
    await later.then((unlockLater) => unlockLater())
  },

  async 'a write and an expiry are served while shared locks overlap without end'(cluster, [n1, n2]) {
    await splitAndLead(cluster, n1, 'm')
    const { client } = cluster
    // The first pair expires in one command, which skips locked keys.
    await client.txn({ writes: ['x1', 'x2'].map((key) => ({ put: { key, value: 'old', ttlMs: 1_000 } })) })
    await client.put('x3', 'old', { ttlMs: 1_500 })
    const readers = repeat(12, async (loop) => {
      await sleep(cluster.random.below(5))
      return client.txn({ gets: ['x', 'x1', 'x2', 'x3'], writes: puts([`z${loop}`, `a${loop}`]) })
    })
    await sleep(200)
    await expectWithin(cluster, 'a write', 300, writeAt(n2, ['x']))
    await sleep(1_800)
    expectEqual('values', await values(cluster, 'x1', 'x2', 'x3'), Array(3).fill(undefined))
    await readers.stop()
  },

  async 'waiters for a lock that is not released leave their other keys to others'(cluster, [n1]) {
    await splitAndLead(cluster, n1, 'm')
    const unlock = await lockKeys(cluster, n1, ['a', 'x'])
    const body = v1.ScanRequest.encode({ start: bytes('x') }).finish()
    const waiters = [
      repeat(1, () => writeAt(n1, ['x', 'y'])),
      repeat(1, () => executeAt(n1, 'x', { write: false, kind: KvQuery.scan, body })),
    ]
    await sleep(50)
    await expectWithin(cluster, 'a write', 100, writeAt(n1, ['y']))
    await sleep(1_200)
    for (let i = 0; i < 8; i++) {
      await expectWithin(cluster, 'a transaction', 200, writeAt(n1, ['b', 'y']))
      await sleep(300)
    }
    await unlock()
    await Promise.all(waiters.map((waiter) => waiter.stop()))
  },

  async 'a prepare passes a waiter that waits for its own attempt'(cluster, [n1]) {
    await splitAndLead(cluster, n1, 'm', 't')
    const first = hold(n1, KvCommand.prepare, 'p', 'b')
    const second = hold(n1, KvCommand.prepare, 'x', 'a')
    // The older transaction prepares both keys in one part, and the younger one in two.
    const older = hold(n1, KvCommand.txn, 'b')
    const outcome = batchOnce(cluster, ['a', 'p', 'x'])
    await second
    await mergeAt(cluster, 't')
    const waiter = outcomeOf(writeAt(n1, ['b', 'p', 'x']))
    const { request, reply } = await older
    await n1.run(() => n1.gateway.execute({ ...request, sinceMs: n1.gateway.timeAgo(10_000) }, reply))
    await (await first).send()
    await sleep(20)
    await (await second).send()
    await expectWithin(cluster, 'both', 300, Promise.all([outcome, waiter]))
    expectEqual('outcomes', await Promise.all([outcome, waiter]), ['OK', 'OK'])
  },
}
