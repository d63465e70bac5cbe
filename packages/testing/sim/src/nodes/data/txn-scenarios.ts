import { KvCommand, planRestore } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import { clientIdAt } from '@base-kv/range'
import type { Pair } from '@base-kv/storage'
import type { ClusterNode, NodeCluster } from '../../scripted/node-cluster.ts'
import { lead, mergeAt } from '../../scripted/range-changes.ts'
import { bytes, text } from '../../scripted/requests.ts'
import { command, expectEqual, outcomeOf, restartAll, type Scenario, split, values } from './scenario-steps.ts'

const writesOf = (keys: readonly string[]) => keys.map((key) => ({ key: bytes(key), value: bytes('new') }))

/**
 * Prepares writes of 'new', one list of keys per range.
 * @returns the possible next steps
 */
export async function prepare(cluster: NodeCluster, ...parts: [string, ...string[]][]) {
  const home = parts[0]?.[0] ?? ''
  const id = { home: bytes(home), attempt: 0 }
  const decision = { id, revision: 0, succeeded: true, spans: [] as v1.KeySpan.$Properties[] }
  for (const keys of parts) {
    const body = v1.TxnPrepare.encode({
      id,
      txn: { writes: writesOf(keys), gets: [bytes(`${keys[0]}/read`)] },
    }).finish()
    const { counter, span } = v1.TxnPrepared.decode(await command(cluster, keys[0], KvCommand.prepare, body))
    id.attempt ||= counter
    decision.revision = Math.max(decision.revision, counter)
    decision.spans.push(span ?? {})
  }
  const send = (kind: number) => command(cluster, home, kind, v1.TxnDecision.encode(decision).finish())
  return {
    decide: () => outcomeOf(send(KvCommand.decide)),
    abort: async () => v1.TxnDecision.decode(await send(KvCommand.abort)),
  }
}

/** Commits 'a' and 'x' while the two leaders cannot reach each other, so that 'x' keeps its intent. */
async function commitWithoutFinish(cluster: NodeCluster, n1: ClusterNode, n2: ClusterNode) {
  await split(cluster, 'm')
  await lead(cluster, 'a', n1)
  await lead(cluster, 'x', n2)
  const { decide, abort } = await prepare(cluster, ['a'], ['x'])
  cluster.partitionOneWay(n1, n2)
  expectEqual('decide', await decide(), 'OK')
  return { abort }
}

export const txnScenarios: Record<string, Scenario> = {
  async 'revisions rise across delete, split, merge, transactions and restart'(cluster) {
    const { client } = cluster
    let last = 0
    const write = async (after: string, ...others: string[]) => {
      const { revision } = await client.txn({ writes: ['x', ...others].map((key) => ({ put: { key, value: '' } })) })
      expectEqual(`the revision rises after ${after}`, revision > last, true)
      last = revision
    }
    const advance = (key: string, times: number) =>
      Promise.all(Array.from({ length: times }, () => client.put(key, '')))
    await advance('x', 20)
    await write('puts')
    await client.delete('x')
    await split(cluster, 'm', 'y')
    await write('a split')
    await advance('x', 20)
    await write('more puts')
    await write('joining ranges with lower counters', 'a', 'z')
    await advance('a', 50)
    await write('joining a range with a higher counter', 'a')
    await write('a transaction')
    await advance('x', 50)
    await write('more puts')
    await mergeAt(cluster, 'm')
    await write('a merge')
    await restartAll(cluster)
    expectEqual('the stored revision', (await client.getEntry('x'))?.revision, last)
    await write('a restart')
  },

  async 'intents and decisions follow their keys through splits'(cluster) {
    await split(cluster, 'm')
    const { decide } = await prepare(cluster, ['c', 'f'], ['p', 'x'])
    await Promise.all([split(cluster, 'b'), split(cluster, 't')])
    expectEqual('decide', await decide(), 'OK')
    expectEqual('values', await values(cluster, 'c', 'f', 'p', 'x'), ['new', 'new', 'new', 'new'])
  },

  async 'intents and decisions follow their keys through a merge'(cluster) {
    await split(cluster, 'b', 'm')
    const { decide } = await prepare(cluster, ['c'], ['x'])
    await mergeAt(cluster, 'b')
    expectEqual('decide', await decide(), 'OK')
    expectEqual('values', await values(cluster, 'c', 'x'), ['new', 'new'])
  },

  async 'an abandoned transaction holds its locks, is aborted, and cannot commit later'(cluster) {
    await split(cluster, 'm')
    const { decide } = await prepare(cluster, ['a'], ['x'])
    for (const key of ['x', 'x/read']) {
      const put = await outcomeOf(cluster.client.put(key, 'other', { timeoutMs: 250 }))
      expectEqual(`a put of ${key} succeeds`, put === 'OK', false)
    }
    expectEqual('a key with a shared lock', await cluster.client.get('a/read', { timeoutMs: 200 }), undefined)
    expectEqual('values', await values(cluster, 'a', 'x'), [undefined, undefined])
    expectEqual('a late decide', await decide(), 'TryLater')
  },

  async 'reads wait for a committed transaction, which an abort cannot undo'(cluster, [n1, n2]) {
    const { abort } = await commitWithoutFinish(cluster, n1, n2)
    const reads = Promise.all([values(cluster, 'x'), cluster.client.count({ prefix: 'x' })])
    expectEqual('the abort reports the commit', (await abort()).revision > 0, true)
    await restartAll(cluster)
    cluster.heal()
    expectEqual('get and count', await reads, [['new'], 1])
  },

  async 'a restore completes committed transactions and drops the others'(cluster, [n1, n2]) {
    await commitWithoutFinish(cluster, n1, n2)
    await prepare(cluster, ['b'])
    const plans = planRestore([{ local: await localRecords(n1, 'a') }, { local: await localRecords(n2, 'x') }])
    expectEqual(
      'writes',
      plans.map(({ writes }) => writes.map(({ key, value }) => [text(key), value && text(value)])),
      [[], [['x', 'new']]],
    )
    expectEqual(
      'records kept',
      plans.map(({ local }) => local.length),
      [1, 1],
    )
  },

  async 'concurrent and later attempts of one request are applied once'(cluster) {
    const body = v1.TxnRequest.encode({ writes: writesOf(['a', 'x']) }).finish()
    const attempt = async (isRetry: boolean) => {
      const requestId = { client: clientIdAt(Buffer.alloc(16, 1), 0), sequence: 1, seen: 0, isRetry }
      return v1.TxnReply.decode(await command(cluster, 'a', KvCommand.txn, body, requestId)).revision
    }
    await split(cluster, 'm')
    const [first, ...others] = await Promise.all([true, false].map(attempt))
    await cluster.client.put('x', 'later')
    others.push(await attempt(true))
    await mergeAt(cluster, 'm')
    others.push(await attempt(true))
    expectEqual('revisions', others, [first, first, first])
    expectEqual('values', await values(cluster, 'a', 'x'), ['new', 'later'])
  },

  async 'a delayed removal spares a key that was written since'(cluster) {
    const { revision } = await cluster.client.txn({ writes: ['a', 'b'].map((key) => ({ put: { key, value: 'old' } })) })
    await cluster.client.put('b', 'new')
    const keys = ['a', 'b'].map((key) => ({ key: bytes(key), revision }))
    await command(cluster, 'a', KvCommand.remove, v1.RemoveRequest.encode({ keys }).finish())
    expectEqual('values', await values(cluster, 'a', 'b'), [undefined, 'new'])
  },
}

async function localRecords(node: ClusterNode, key: string): Promise<readonly Pair[]> {
  const range = node.rangeAt(key)
  await using view = range && node.storage.data.range(range.id).readView()
  await using iterator = view?.scan('local', { start: null, end: null })
  return (await iterator?.next()) ?? []
}
