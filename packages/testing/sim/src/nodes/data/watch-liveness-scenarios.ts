/** A connected watcher that keeps up misses nothing. */
import { toKvError } from '@base-kv/base'
import type { SnapshotClient, Watch, WatchEvent } from '@base-kv/client/internal'
import { v1 } from '@base-kv/protocol'
import { until } from '@base-kv/test-kit'
import { changeReplicas, lead, mergeAt } from '../../scripted/range-changes.ts'
import { bytes, text } from '../../scripted/requests.ts'
import { sleep } from '../../scripted/simulation.ts'
import { expectEqual, outcomeOf, type Scenario, split } from './scenario-steps.ts'
import { catchUp } from './watch-scenarios.ts'

const MB = 1_000_000
/** This many watches of a `longKey` fill a range. */
const FEEDS_MAX = 32

const longKey = (name: string): string => name.padEnd(16_000, '.')
const names = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, i) => `${prefix}${i + 100}`)
const show = ({ key, value }: WatchEvent): string => `${text(key.subarray(0, 4))}=${text(value?.subarray(0, 1)) ?? ''}`

/** Reads a watch in the background. */
class Reader {
  readonly events: string[] = []
  #error: string | null = null

  /** @param bytesPerMs how fast it reads values */
  constructor(watch: Watch, bytesPerMs = Infinity) {
    void outcomeOf(this.#read(watch, bytesPerMs)).then((outcome) => (this.#error = outcome))
  }

  /**
   * Waits for `count` events.
   * @returns their number, or the error that ended the watch
   */
  async outcome(count: number): Promise<number | string> {
    for (let waitedMs = 0; this.events.length < count && !this.#error && waitedMs < 20_000; waitedMs += 50)
      await sleep(50)
    return this.#error ?? this.events.length
  }

  async #read(watch: Watch, bytesPerMs: number): Promise<void> {
    for await (const event of watch) {
      this.events.push(show(event))
      if (bytesPerMs < Infinity) await sleep((event.value?.length ?? 0) / bytesPerMs)
    }
  }
}

async function follow(watch: Watch, bytesPerMs?: number): Promise<Reader> {
  await watch.ready
  return new Reader(watch, bytesPerMs)
}

const followAll = (client: SnapshotClient, keys: readonly string[]): Promise<Reader[]> =>
  Promise.all(keys.map((key) => follow(client.watch({ key }))))

async function expectConnected(
  client: SnapshotClient,
  keys: readonly string[],
  readers: readonly Reader[],
): Promise<void> {
  for (const key of keys) await client.put(key, '1')
  for (const reader of readers) expectEqual('a connected watch', await reader.outcome(1), 1)
}

const putLarge = (client: SnapshotClient, keys: readonly string[]): Promise<unknown> =>
  Promise.all(keys.map((key) => client.put(key, Buffer.alloc(MB, '1'))))

export const watchLivenessScenarios: Record<string, Scenario> = {
  async 'changes during the initial keys are all delivered, from every cursor'(cluster) {
    const { client } = cluster
    await split(cluster, 'm')
    const existing = [...names('a', 8), ...names('n', 8)]
    for (const key of existing) await client.put(key, '0'.repeat(100_000))
    using watch = client.watch({}, { initial: true })
    await watch.ready
    for (const key of ['b', 'z']) {
      for (const value of '123') await client.put(key, value)
      await client.delete(key)
    }
    await client.put('n107', '1')
    await client.put('n107', '2')
    const events: WatchEvent[] = []
    for await (const page of watch.pages()) {
      events.push(...page.events)
      if (page.caughtUp) break
    }
    const byKey = (some: readonly WatchEvent[]): string[] =>
      some.toSorted((a, b) => Buffer.compare(a.key, b.key)).map(show)
    const isChange = ({ value }: WatchEvent): boolean => (value?.length ?? 0) <= 1
    expectEqual('changes', byKey(events.filter(isChange)).join(' '), 'b=1 b=2 b=3 b= n107=1 n107=2 z=1 z=2 z=3 z=')
    const unchanged = existing.slice(0, -1).map((key) => `${key}=0`)
    expectEqual('initial keys', byKey(events.filter((event) => !isChange(event))), unchanged)
    for (const [index, { cursor }] of events.entries()) {
      const rest = await catchUp(cluster, {}, { cursor })
      expectEqual(`events after number ${index}`, byKey(rest.events), byKey(events.slice(index + 1)))
    }
  },

  async 'closed watches do not evict a connected one, even one that is not reading'(cluster) {
    const { client } = cluster
    const paused = client.watch({ key: 'paused' })
    await paused.ready
    for (const value of '123') await client.put('paused', value.repeat(200_000))
    const live = await followAll(client, ['live'])
    await sleep(20_000)
    const sinceMs = performance.now()
    for (const name of names('k', 3 * FEEDS_MAX)) {
      using watch = client.watch({ key: longKey(name) })
      await watch.ready
    }
    expectEqual('closed watches make room without a timeout', performance.now() - sinceMs < 14_000, true)
    await expectConnected(client, ['live'], live)
    expectEqual('the paused watch', await new Reader(paused).outcome(3), 3)
  },

  async 'a full range refuses a new watch, until the node of other watches has died'(cluster, [n1, n2]) {
    const { client } = cluster
    await lead(cluster, 'a', n1)
    const keys = names('k', FEEDS_MAX).map(longKey)
    const live = await followAll(client, keys.slice(0, 4))
    const channel = cluster.channel(n2)
    for (const key of keys.slice(4)) {
      const request = v1.WatchRequest.encode({ span: { start: bytes(key), end: bytes(`${key}\0`) } }).finish()
      await channel.serverStream('/basekv.v1.KV/Watch', request)[Symbol.asyncIterator]().next()
    }
    await sleep(20_000)
    const refusal = await client.watch({ key: longKey('new') }, { timeoutMs: 5_000 }).ready.then(() => null, toKvError)
    expectEqual('the refusal', [refusal?.code, refusal?.message.includes('too many open watches')], ['TryLater', true])
    n2.crash()
    await sleep(16_000)
    const added = names('n', FEEDS_MAX - 4).map(longKey)
    await expectConnected(client, [...keys.slice(0, 4), ...added], [...live, ...(await followAll(client, added))])
    await n2.start()
  },

  async 'a merge of full ranges and a new leader keep every connected watch'(cluster, [, n2, n3]) {
    const { client } = cluster
    const left = names('a', 20).map(longKey)
    const right = names('n', 20).map(longKey)
    const readers = await followAll(client, left)
    await split(cluster, 'm')
    readers.push(...(await followAll(client, right)))
    await mergeAt(cluster, 'm')
    await lead(cluster, 'a', (await cluster.leader()) === n2 ? n3 : n2)
    const added = client.watch({ key: longKey('new') }, { timeoutMs: 5_000 })
    expectEqual('one more', await outcomeOf(added.ready), 'TryLater')
    await expectConnected(client, [...left, ...right], readers)
  },

  async 'a burst ends neither a watch that keeps up nor a quiet one'(cluster, [, n2, n3]) {
    const { client } = cluster
    const busy = await follow(client.watch({ prefix: 'b' }), 20_000)
    const quiet = await follow(client.watch({ key: 'q' }))
    await Promise.all([client.put('q', '1'), putLarge(client, names('b', 24))])
    expectEqual('puts', await busy.outcome(24), 24)
    await split(cluster, 'c')
    const value = Buffer.alloc(MB, '2')
    await Promise.all(
      names('b', 5).map((key) =>
        client.txn({
          writes: [
            ...['x', 'y', 'z'].map((last) => ({ put: { key: key + last, value } })),
            { put: { key: `d${key}`, value: '' } },
          ],
        }),
      ),
    )
    expectEqual('transactions', await busy.outcome(39), 39)
    await lead(cluster, 'b', (await cluster.leader()) === n2 ? n3 : n2)
    await putLarge(client, names('b', 16))
    expectEqual('puts at a new leader', await busy.outcome(55), 55)
    expectEqual('the quiet watch', await quiet.outcome(1), 1)
  },

  async 'slow and stalled watches delay writers briefly, and fail alone'(cluster) {
    const { client } = cluster
    const stalled = client.watch({ prefix: 'b' }, { keepMs: 10_000 })
    await stalled.ready
    const slow = await follow(client.watch({ prefix: 'b' }), 1_000)
    const fast = await follow(client.watch({ prefix: 'b' }), 20_000)
    const sinceMs = performance.now()
    await putLarge(client, names('b', 24))
    expectEqual('the writers finish in simulated time', performance.now() - sinceMs < 8_000, true)
    expectEqual('the fast watch', await fast.outcome(24), 24)
    expectEqual('the slow watch', await slow.outcome(24), 'HistoryLost')
    expectEqual('the stalled watch', await new Reader(stalled).outcome(24), 'HistoryLost')
  },

  async 'a range without a quorum interrupts only its own keys'(cluster, [n1, , n3]) {
    const open = async (client: SnapshotClient) => {
      const statuses: boolean[] = []
      const watch = client.watch({}, { keepMs: 10_000, onStatus: ({ connected }) => statuses.push(connected) })
      return { watch, statuses, reader: await follow(watch) }
    }
    // A client prefers the leader of the first key: one watch keeps its node, and the other must resume elsewhere.
    const openAtLeader = async () => {
      await sleep(3_000)
      return open(cluster.openClient())
    }
    await lead(cluster, 'a', n1)
    const watches = [await openAtLeader()]
    await split(cluster, 'm')
    await changeReplicas(cluster, [n3])
    await lead(cluster, 'm', n1)
    watches.push(await openAtLeader())
    const expectAll = async (when: string, count: number, connected: boolean, reported: boolean[]): Promise<void> => {
      for (const { watch, statuses, reader } of watches) {
        expectEqual(`events ${when}`, await reader.outcome(count), count)
        expectEqual(`status ${when}`, [watch.connected, statuses], [connected, reported])
      }
    }
    await expectAll('at first', 0, true, [])
    n3.crash()
    await sleep(10_000)
    // Longer than the keep time, and than a node retries before the client must reconnect.
    for (let count = 1; count <= 7; count++) {
      await sleep(10_000)
      await cluster.client.put('x', String(count))
      await expectAll('during the outage', count, false, [false])
    }
    await n3.start()
    await cluster.client.put('a', '1')
    await until('the watches are back', () => watches.every(({ statuses }) => statuses.length > 1))
    await expectAll('after the outage', 8, true, [false, true])
  },
}
