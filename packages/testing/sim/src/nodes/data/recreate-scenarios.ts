/** Re-creating lost keys as empty. In each scenario, the range from "g" to "m" has its only replica on the third node. */
import type { RecoveryReport } from '@base-kv/health'
import { KvCommand } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import { clientIdAt } from '@base-kv/range'
import { until } from '@base-kv/test-kit'
import type { ClusterNode, NodeCluster } from '../../scripted/node-cluster.ts'
import { ids, lead } from '../../scripted/range-changes.ts'
import { bytes } from '../../scripted/requests.ts'
import { retry } from '../../scripted/retry.ts'
import { sleep } from '../../scripted/simulation.ts'
import { command, expectEqual, outcomeOf, type Scenario, split, values } from './scenario-steps.ts'
import { prepare } from './txn-scenarios.ts'
import { catchUp } from './watch-scenarios.ts'

const LOST_SPAN = { start: bytes('g'), end: bytes('m') }

async function confineTo(cluster: NodeCluster, holder: ClusterNode): Promise<void> {
  await split(cluster, 'g', 'm')
  await lead(cluster, 'g', holder)
  await retry('the membership change', async () => {
    const { node, range } = await cluster.leaderOf('g')
    await node.run(() => range.admin.changeReplicas({ voters: ids([holder]), learners: [] }))
  })
  await until('the other replicas are gone', () => cluster.others(holder).every((node) => !node.rangeAt('h')))
  await cluster.client.put('h', 'old')
}

async function lose(node: ClusterNode): Promise<void> {
  node.crash()
  node.cluster.giveUp('h')
  await sleep(3_000)
}

async function recreate(coordinator: ClusterNode, lost: ClusterNode): Promise<void> {
  const body = JSON.stringify({ lost: [lost.name], recreate: ['kv.store'], acceptDataLoss: true })
  const { json } = await coordinator.admin.request<RecoveryReport>('/cluster/recover', { method: 'PUT', body })
  expectEqual('incomplete services', json.incomplete, [])
}

/** The call that a coordinator makes, without its checks. */
function callRecreate(cluster: NodeCluster, creator: ClusterNode, lost: readonly ClusterNode[]): Promise<string> {
  const request = v1.RecreateRequest.encode({
    spans: [LOST_SPAN],
    acceptDataLoss: true,
    epoch: creator.store.epoch?.epoch ?? '',
    lostStores: ids(lost),
    liveStores: ids(cluster.others(...lost)),
  })
  return outcomeOf(cluster.channel(creator).unary('/basekv.v1.BaseKVStore/Recreate', request.finish(), {}))
}

const holders = (cluster: NodeCluster): string[] =>
  cluster.running.flatMap((node) => (node.rangeAt('h') ? node.name : []))

export const recreateScenarios: Record<string, Scenario> = {
  async 'keys are not re-created while a reachable node holds them'(cluster, [first, , third]) {
    await confineTo(cluster, third)
    expectEqual('the call', await callRecreate(cluster, first, []), 'BadRequest')
    expectEqual('the call that names the holder as lost', await callRecreate(cluster, first, [third]), 'BadRequest')
    expectEqual('the value', await values(cluster, 'h'), ['old'])
  },

  async 'two nodes that re-create the same keys at once make at most one range'(cluster, [first, second, third]) {
    await confineTo(cluster, third)
    await lose(third)
    const outcomes = await Promise.all([first, second].map((node) => callRecreate(cluster, node, [third])))
    expectEqual('both succeeded', outcomes.join() === 'OK,OK', false)
    await Promise.all([recreate(first, third), recreate(second, third)])
    expectEqual('the number of holders', holders(cluster).length, 1)
  },

  async 'a replica that returns after its keys were re-created is fenced'(cluster, [first, , third]) {
    await confineTo(cluster, third)
    await lose(third)
    await recreate(first, third)
    expectEqual('the value', await values(cluster, 'h'), [undefined])
    // Without gossip, only the handshake can tell it.
    third.settings = { 'cluster.secret': 'a secret that the other nodes do not have' }
    await third.start()
    await sleep(1_000)
    expectEqual('the returned node holds the keys', holders(cluster).includes(third.name), false)
  },

  async 'a re-created range issues higher revisions and does not apply a retry again'(cluster, [first, , third]) {
    await confineTo(cluster, third)
    const put = v1.PutRequest.encode({ key: bytes('i'), value: bytes('once') }).finish()
    const requestId = { client: clientIdAt(Buffer.alloc(16, 1), 0), sequence: 1, seen: 0, isRetry: false }
    await command(cluster, 'i', KvCommand.put, put, requestId)
    const write = () => cluster.client.txn({ writes: [{ put: { key: 'h', value: 'x' } }] })
    const before = await write()
    await lose(third)
    await recreate(first, third)
    const after = await write()
    expectEqual('the revision rose', after.revision > before.revision, true)
    const retried = await outcomeOf(command(cluster, 'i', KvCommand.put, put, { ...requestId, isRetry: true }))
    expectEqual('the retry', retried, 'OutcomeUnknown')
  },

  async 'a re-creation invalidates cursors and aborts transactions whose home was lost'(cluster, [first, , third]) {
    await confineTo(cluster, third)
    await cluster.client.put('x', 'old')
    const { cursor } = await catchUp(cluster, {})
    await prepare(cluster, ['h'], ['x'])
    await lose(third)
    await recreate(first, third)
    expectEqual('the values', await values(cluster, 'h', 'x'), [undefined, 'old'])
    await cluster.client.put('x', 'unlocked')
    expectEqual('the old cursor', await outcomeOf(catchUp(cluster, {}, { cursor })), 'HistoryLost')
  },

  async 'a sole voter that returns after a re-creation serves nothing before its handshake'(cluster, nodes) {
    const [first, second, third] = nodes
    await confineTo(cluster, third)
    // It campaigns at once only if a flush has recorded that its configuration is committed.
    await sleep(1_500)
    await lose(third)
    await recreate(first, third)
    for (const node of [first, second]) node.pause()
    const started = third.start()
    const get = v1.GetRequest.encode({ key: bytes('h') }).finish()
    const reads: Promise<string>[] = []
    for (let count = 0; count < 10; count++) {
      const reply = cluster.channel(third).unary('/basekv.v1.KV/Get', get, { deadlineMs: 5_000 })
      reads.push(
        reply.then(
          (body) => Buffer.from(body).toString(),
          () => '',
        ),
      )
      await sleep(20)
    }
    for (const node of [first, second]) node.resume()
    await started
    expectEqual('a read returned the old value', (await Promise.all(reads)).join().includes('old'), false)
  },

  async 'a lost node that returns while the fence is published is fenced before the range exists'(cluster, nodes) {
    const [first, , third] = nodes
    await confineTo(cluster, third)
    await lose(third)
    const { store } = first
    const original = store.recreate.bind(store)
    store.recreate = (keys, steps) =>
      original(keys, { ...steps, publish: (record) => sleep(4_000).then(() => steps.publish(record)) })
    const outcome = callRecreate(cluster, first, [third])
    await sleep(100)
    // Its handshakes precede the fence, and it receives no gossip.
    third.settings = { 'cluster.secret': 'a secret that the other nodes do not have' }
    await third.start()
    expectEqual('the call', await outcome, 'OK')
    expectEqual('the holders', holders(cluster), [first.name])
  },
}
