/** Locks whose waiters are dead, and claims and validations whose outcome is unknown. */
import type { SnapshotClient, Lock } from '@base-kv/client/internal'
import { v1 } from '@base-kv/protocol'
import { lead } from '../../scripted/range-changes.ts'
import { bytes, text } from '../../scripted/requests.ts'
import { sleep } from '../../scripted/simulation.ts'
import { openDelayedClient } from './delayed-client.ts'
import { expectEqual, outcomeOf, type Scenario, values } from './scenario-steps.ts'

/** Longer than any scenario, so that no key goes away by expiry. */
const LONG = { ttlMs: 600_000 }

const within = <T>(timeMs: number, work: Promise<T>): Promise<T | undefined> =>
  Promise.race([work, sleep(timeMs).then(() => undefined)])

/** Queues one waiter, which notes its name in `served` and releases the lock at once. */
async function queue(client: SnapshotClient, name: number, served: number[]): Promise<void> {
  void outcomeOf(
    client.lock('lock').then((lock) => {
      served.push(name)
      return lock.release()
    }),
  )
  await sleep(50)
}

export const lockScenarios: Record<string, Scenario> = {
  async 'paused lock waiters are skipped together, and the others keep their order'(cluster, [n1]) {
    await lead(cluster, 'lock', n1)
    const paused = await openDelayedClient(cluster)
    const first = await cluster.client.lock('lock', LONG)
    const served: number[] = []
    for (let name = 0; name < 40; name++) await queue(name % 4 === 3 ? cluster.client : paused.client, name, served)
    paused.requests.close()
    paused.replies.close()
    await first.release()
    await sleep(2_800)
    expectEqual('the live waiters', served.splice(0), [3, 7, 11, 15, 19, 23, 27, 31, 35, 39])

    const second = await cluster.client.lock('lock', LONG)
    await queue(cluster.client, 40, served)
    paused.requests.open()
    paused.replies.open()
    await sleep(1_000)
    await second.release()
    await sleep(900)
    const skipped = Array.from({ length: 40 }, (_, name) => name).filter((name) => name % 4 !== 3)
    expectEqual('the skipped waiters keep their rank', served, [...skipped, 40])
  },

  async 'lock waiters of a paused or crashed node are skipped together'(cluster, [n1, n2]) {
    await lead(cluster, 'lock', n1)
    for (const fault of ['pause', 'crash'] as const) {
      const first = await cluster.client.lock('lock', LONG)
      const gone = new AbortController()
      const body = v1.AwaitLockRequest.encode({ key: bytes('lock') }).finish()
      const call = { metadata: { store_name: 'kv.store' }, signal: gone.signal }
      const served: number[] = []
      for (let name = 0; name < 33; name++) {
        if (name % 11 === 10) await queue(cluster.client, name, served)
        else
          await cluster.channel(n2).serverStream('/basekv.v1.KV/AwaitLock', body, call)[Symbol.asyncIterator]().next()
      }
      n2[fault]()
      await first.release()
      await sleep(2_800)
      expectEqual(`the live waiters after a ${fault}`, served, [10, 21, 32])
      gone.abort()
      if (fault === 'pause') n2.resume()
      else await n2.start()
      await sleep(3_000)
    }
  },

  async 'of equal claims that commit late, exactly one takes the key'(cluster, [n1, n2, n3]) {
    await lead(cluster, 'lock', n1)
    const { client, replies } = await openDelayedClient(cluster)
    const holders: Lock[] = []
    replies.close()
    for (const node of [n2, n3]) node.pause()
    // A longer TTL needs the voters' clocks, so the claims would not reach the log.
    for (let count = 0; count < 3; count++)
      void client
        .elect('lock', { ttlMs: 60_000 })
        .campaign('same', { waitMs: 100_000 })
        .then((lock) => holders.push(lock))
    await sleep(7_000)
    for (const node of [n2, n3]) node.resume()
    replies.bypass()
    await sleep(5_000)
    for (let count = 1; count <= 3; count++) {
      expectEqual('holders so far', holders.length, count)
      expectEqual('the token', holders.at(-1)?.token, (await client.getEntry('lock'))?.revision)
      await holders.at(-1)?.release()
      await sleep(1_500)
    }
  },

  async 'a claim that is answered late is valid only from when it was sent or renewed'(cluster) {
    const { client, replies } = await openDelayedClient(cluster)
    const claimLate = async (key: string, ttlMs: number, lateMs: number): Promise<{ won: Promise<Lock> }> => {
      replies.close()
      const won = client.lock(key, { ttlMs, keepAlive: false, waitMs: 100_000 })
      await sleep(lateMs)
      return { won }
    }
    const early = await claimLate('early', 20_000, 4_000)
    const created = await cluster.client.getEntry('early')
    replies.open()
    const adopted = await within(2_000, early.won)
    expectEqual('the adopted key', adopted?.token, created?.revision)
    expectEqual('its validity counts from the claim', (adopted?.validForMs ?? Infinity) <= 16_000, true)

    const old = await claimLate('old', 6_000, 5_000)
    const renewed = await cluster.client.getEntry('old')
    replies.open()
    const lock = await within(2_000, old.won)
    expectEqual('the renewed key', [lock?.token, (lock?.validForMs ?? 0) > 5_000], [renewed?.revision, true])

    const lost = await claimLate('lost', 2_000, 500)
    const other = await cluster.client.lock('lost', LONG)
    replies.open()
    expectEqual('a claim whose key has expired', await within(3_000, lost.won), undefined)
    await other.release()
    expectEqual('its next token', (await lost.won).token > other.token, true)
  },

  async 'a claim or release that fails with an unknown outcome leaves no key'(cluster) {
    const { client, requests, replies } = await openDelayedClient(cluster)
    const held = await client.lock('released', LONG)
    const stop = new AbortController()
    replies.close()
    const outcomes = [
      client.tryLock('tried', LONG),
      client.lease({ ...LONG, key: 'leased' }),
      client.lock('timed', { ...LONG, waitMs: 1_500 }),
      client.lock('aborted', { ...LONG, signal: stop.signal }),
    ].map(outcomeOf)
    await sleep(500)
    expectEqual('keys created', await cluster.client.count(), 5)
    stop.abort()
    requests.close()
    outcomes.push(outcomeOf(held.release()))
    const unknown = 'OutcomeUnknown'
    expectEqual('outcomes', await Promise.all(outcomes), [unknown, unknown, 'TryLater', 'Cancelled', unknown])
    await sleep(5_000)
    // What was held back is lost.
    for (const gate of [requests, replies]) gate.bypass()
    const again = await client.tryLock('tried', { ...LONG, timeoutMs: 5_000 })
    expectEqual('a repeated tryLock succeeds', again !== undefined, true)
    await again?.release()
    await sleep(3_000)
    expectEqual('keys left', await cluster.client.count(), 0)
  },

  async 'a withdrawn claim neither takes effect later nor deletes the key of another'(cluster) {
    const { client, requests } = await openDelayedClient(cluster)
    const other = await client.lock('taken', LONG)
    const stop = new AbortController()
    requests.close()
    const outcomes = ['free', 'taken'].map((key) => outcomeOf(client.tryLock(key, { ...LONG, signal: stop.signal })))
    await sleep(100)
    const deliverClaims = requests.bypass()
    stop.abort()
    expectEqual('outcomes', await Promise.all(outcomes), ['Cancelled', 'Cancelled'])
    deliverClaims()
    await sleep(1_000)
    expectEqual('the keys', await values(cluster, 'free', 'taken'), [undefined, ''])
    await other.renew()
  },

  async 'transact does not rethrow an error from reads that it could not validate'(cluster) {
    const { client, requests } = await openDelayedClient(cluster)
    const set = (value: string) => cluster.client.batch(['a', 'z'].map((key) => ({ put: { key, value } })))
    await set('1')
    const outcome = outcomeOf(
      client.transact(async (tx) => {
        const a = text(await tx.get('a'))
        await set('2')
        const z = text(await tx.get('z'))
        requests.close()
        if (a !== z) throw new Error('a state that never existed')
      }),
    )
    expectEqual('the outcome', await outcome, 'DeadlineExceeded')
  },
}
