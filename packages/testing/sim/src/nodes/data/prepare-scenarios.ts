/** Interleavings of parallel prepares with splits, merges, conflicts and crashes. */
import { KvCommand } from '@base-kv/kv-store'
import type { NodeCluster } from '../../scripted/node-cluster.ts'
import { lead, mergeAt } from '../../scripted/range-changes.ts'
import { text } from '../../scripted/requests.ts'
import { sleep } from '../../scripted/simulation.ts'
import { command, expectEqual, outcomeOf, type Scenario, split, values } from './scenario-steps.ts'
import { batchOnce, fail, hold, puts, splitAndLead } from './txn-steps.ts'

/** Long enough for the janitor to resolve every intent that was left behind. */
const JANITOR_MS = 3_000

/** Sooner than the janitor would release them. */
async function expectUnlocked({ client }: NodeCluster, ...keys: string[]): Promise<void> {
  for (const key of keys) expectEqual(`a get of ${key}`, await outcomeOf(client.get(key, { timeoutMs: 300 })), 'OK')
}

async function expectQuickCommits(cluster: NodeCluster, batches: readonly Promise<string>[]): Promise<void> {
  const startMs = cluster.clock.monotonicMs()
  expectEqual('outcomes', await Promise.all(batches), ['OK', 'OK'])
  expectEqual('the deadlock ends within a second', cluster.clock.monotonicMs() - startMs < 1_000, true)
}

export const prepareScenarios: Record<string, Scenario> = {
  async 'keys that a split moves away from a prepare are prepared in a further round'(cluster, [n1]) {
    const keys = ['x', 'a', 't', 'p', 'c', 'z']
    for (const key of keys) await cluster.client.put(key, `old ${key}`)
    await splitAndLead(cluster, n1, 'm', 'y')
    const held = [hold(n1, KvCommand.prepare, 'a'), hold(n1, KvCommand.prepare, 'p')] as const
    const result = cluster.client.txn({
      checks: [{ key: 'x', value: 'other' }],
      writes: puts(keys, 'wrong branch'),
      otherwise: puts(keys),
      gets: [...keys, 't'],
    })
    await held[0].then(({ send }) => split(cluster, 'b').then(send))
    await held[1].then(({ send }) => split(cluster, 's', 'w').then(send))
    const read = (await result).entries.map((entry) => text(entry?.value))
    expectEqual('gets', read, ['old x', 'old a', 'old t', 'old p', 'old c', 'old z', 'old t'])
    await sleep(JANITOR_MS)
    expectEqual('values', await values(cluster, ...keys), Array(keys.length).fill('new'))
  },

  async 'a merge brings two prepares of one attempt to one range'(cluster, [n1]) {
    await cluster.client.batch([...puts(['p'], 'old p'), ...puts(['x'], 'old x')])
    await splitAndLead(cluster, n1, 'm', 't')
    const held = hold(n1, KvCommand.prepare, 'x')
    const result = cluster.client.txn({ writes: puts(['a', 'p', 'x']), gets: ['x', 'p'] })
    await held.then(({ send }) => mergeAt(cluster, 't').then(send))
    const read = (await result).entries.map((entry) => text(entry?.value))
    expectEqual('gets', read, ['old x', 'old p'])
    expectEqual('values', await values(cluster, 'a', 'p', 'x'), ['new', 'new', 'new'])
  },

  async 'a delayed finish of an attempt that met a conflict spares the next attempt'(cluster, [n1]) {
    await splitAndLead(cluster, n1, 'm', 't')
    const prepare = hold(n1, KvCommand.prepare, 'p')
    const finish = hold(n1, KvCommand.finish, 'x')
    const decide = hold(n1, KvCommand.decide, 'a')
    const outcome = batchOnce(cluster, ['a', 'p', 'x'])
    await fail(n1, await prepare, 'TryLater')
    // The janitor, or the finish of a merged neighbour, can release an intent before its own finish arrives.
    const { body } = (await finish).request
    await command(cluster, 'x', KvCommand.finish, body)
    await decide
    await command(cluster, 'x', KvCommand.finish, body)
    await (await decide).send()
    expectEqual('the outcome', await outcome, 'OK')
    expectEqual('values', await values(cluster, 'a', 'p', 'x'), ['new', 'new', 'new'])
  },

  async 'two batches whose homes lock in opposite orders both commit'(cluster, [n1]) {
    await splitAndLead(cluster, n1, 'm')
    const held = [hold(n1, KvCommand.prepare, 'x', 'a'), hold(n1, KvCommand.prepare, 'a', 'x')]
    const batches = [batchOnce(cluster, ['a', 'x'], '1'), batchOnce(cluster, ['x', 'a'], '2')]
    for (const { send } of await Promise.all(held)) await send()
    await expectQuickCommits(cluster, batches)
    expectEqual('distinct values', new Set(await values(cluster, 'a', 'x')).size, 1)
  },

  async 'two batches whose parallel prepares cross both commit'(cluster, [n1]) {
    await splitAndLead(cluster, n1, 'm', 't')
    const held = [hold(n1, KvCommand.prepare, 'x', 'a'), hold(n1, KvCommand.prepare, 'p', 'b')]
    const batches = [batchOnce(cluster, ['a', 'p', 'x'], '1'), batchOnce(cluster, ['b', 'p', 'x'], '2')]
    for (const { send } of await Promise.all(held)) await send()
    await expectQuickCommits(cluster, batches)
    expectEqual('distinct values', new Set(await values(cluster, 'p', 'x')).size, 1)
  },

  async 'a failed attempt releases its locks without waiting for a slow range'(cluster, [n1]) {
    await splitAndLead(cluster, n1, 'f', 'm', 't')
    const failing = hold(n1, KvCommand.prepare, 'g')
    const slow = hold(n1, KvCommand.prepare, 'p')
    const outcome = batchOnce(cluster, ['a', 'g', 'p', 'x'])
    await failing
    await sleep(50)
    await fail(n1, await failing, 'NoSpace')
    expectEqual('the outcome', await outcome, 'NoSpace')
    await expectUnlocked(cluster, 'a', 'x')
    await (await slow).send()
    await sleep(50)
    await expectUnlocked(cluster, 'p')
    expectEqual('values', await values(cluster, 'a', 'g', 'p', 'x'), Array(4).fill(undefined))
  },

  async 'a prepare with an unknown outcome that is applied after the abort leaves nothing'(cluster, [n1]) {
    await splitAndLead(cluster, n1, 'm', 't')
    const held = hold(n1, KvCommand.prepare, 'p')
    const outcome = batchOnce(cluster, ['a', 'p', 'x'])
    await fail(n1, await held, 'OutcomeUnknown')
    expectEqual('the outcome', await outcome, 'TryLater')
    await sleep(100)
    await command(cluster, 'p', KvCommand.prepare, (await held).request.body)
    expectEqual('values', await values(cluster, 'a', 'p', 'x'), Array(3).fill(undefined))
  },

  async 'the limit on the values read applies to all ranges together'(cluster) {
    const keys = ['a', 'g', 'p', 'x']
    await split(cluster, 'f', 'm', 't')
    for (const key of keys) await cluster.client.put(key, new Uint8Array(1_000_000))
    expectEqual('the outcome', await outcomeOf(cluster.client.txn({ gets: keys, writes: puts(['z']) })), 'BadRequest')
    await expectUnlocked(cluster, 'z')
    expectEqual('values', await values(cluster, 'z'), [undefined])
  },

  async 'a transaction is applied once if its coordinator crashes between any two rounds'(cluster, [n1]) {
    await split(cluster, 'm', 't')
    for (const kind of [KvCommand.prepare, KvCommand.decide, KvCommand.finish]) {
      const keys = [`a${kind}`, `p${kind}`, `x${kind}`] as const
      await lead(cluster, 'a', n1)
      const held = hold(n1, kind, kind === KvCommand.decide ? keys[0] : keys[1])
      const checks = keys.map((key) => ({ key, revision: 0 }))
      const result = cluster.client.txn({ checks, writes: puts(keys), otherwise: puts(keys, 'twice') })
      await held
      n1.crash()
      expectEqual('succeeded', (await result).succeeded, true)
      expectEqual('values', await values(cluster, ...keys), ['new', 'new', 'new'])
      await n1.start()
    }
  },
}
