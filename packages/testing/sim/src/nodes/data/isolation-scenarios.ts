/** One client floods a node with requests that cannot finish, and the keys of other clients are served as usual. */
import { KvError, limits } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { ClientBidi } from '@base-kv/rpc'
import type { ClusterNode, NodeCluster } from '../../scripted/node-cluster.ts'
import { bytes } from '../../scripted/requests.ts'
import { sleep } from '../../scripted/simulation.ts'
import { expectWithin, type Scenario } from './scenario-steps.ts'
import { lockKeys, puts, splitAndLead, writeAt } from './txn-steps.ts'

const PIPELINE = '/basekv.v1.KV/Pipeline'

/** Sends more copies of `op` than admission control lets in. Unlike the client library, it stays with one node. */
function flood(cluster: NodeCluster, node: ClusterNode, op: v1.PipelineOp.$Properties): ClientBidi {
  const stream = cluster.channel(node).bidi(PIPELINE, { onMessage() {}, onEnd() {} })
  for (let sent = 0; sent <= limits.clientOperationsMax; sent += limits.pipelineFrameOpsMax) {
    const ops = Array.from({ length: limits.pipelineFrameOpsMax }, (_, i) => ({ ...op, id: sent + i + 1 }))
    stream.write(v1.PipelineRequest.encode({ ops }).finish())
  }
  return stream
}

/** One attempt, on a stream of its own. */
function putOnce(cluster: NodeCluster, node: ClusterNode, key: string): Promise<void> {
  return new Promise((resolve, reject) => {
    const stream = cluster.channel(node).bidi(PIPELINE, {
      onMessage(reply) {
        const [result] = v1.PipelineReply.decode(reply).results
        if (result?.code) reject(new KvError('TryLater', result.message ?? ''))
        else resolve()
      },
      onEnd: reject,
    })
    stream.write(
      v1.PipelineRequest.encode({ ops: [{ id: 1, put: { key: bytes(key), value: bytes('new') } }] }).finish(),
    )
    stream.end()
  })
}

/** While `x` is locked and one client floods it, another writes `y`: first at the leader, then through a follower. */
const floodOfLockedKey =
  (op: v1.PipelineOp.$Properties): Scenario =>
  async (cluster, [leader, follower]) => {
    await splitAndLead(cluster, leader, 'm')
    for (const node of [leader, follower]) {
      const unlock = await lockKeys(cluster, leader, ['a', 'x'])
      const greedy = flood(cluster, node, op)
      await sleep(100)
      await expectWithin(cluster, `a write of a free key at ${node.name}`, 100, putOnce(cluster, node, 'y'))
      const unlockOther = await lockKeys(cluster, leader, ['b', 'y'])
      await Promise.all([
        expectWithin(cluster, `a write of a briefly locked key at ${node.name}`, 100, putOnce(cluster, node, 'y')),
        sleep(20).then(unlockOther),
      ])
      await unlock()
      greedy.cancel()
      await sleep(500)
    }
  }

export const isolationScenarios: Record<string, Scenario> = {
  'thousands of writes to a locked key leave room for other keys': floodOfLockedKey({
    put: { key: bytes('x'), value: bytes('greedy') },
  }),

  'thousands of reads of a locked key leave room for other keys': floodOfLockedKey({ get: { key: bytes('x') } }),

  async 'a client that does not read its replies delays no other, however often it reconnects'(cluster, [n1]) {
    await splitAndLead(cluster, n1)
    await cluster.client.put('large', new Uint8Array(64 * 1024))
    for (let connection = 0; connection < 3; connection++) {
      const greedy = flood(cluster, n1, { get: { key: bytes('large') } })
      greedy.pause()
      await sleep(100)
      await expectWithin(cluster, 'a write', 100, putOnce(cluster, n1, 'y'))
    }
  },

  async 'large batches that wait for a locked key leave room for the intents of small ones'(cluster, [n1]) {
    await splitAndLead(cluster, n1, 'm')
    const unlock = await lockKeys(cluster, n1, ['a', 'x'])
    const value = new Uint8Array(1_000_000)
    const large = Array.from({ length: 4 }, (_, batch) =>
      cluster.client.batch([...[1, 2, 3].map((i) => ({ put: { key: `b${batch}/${i}`, value } })), ...puts(['x'])]),
    )
    await sleep(500)
    await expectWithin(cluster, 'a small transaction', 100, writeAt(n1, ['c', 'y']))
    await unlock()
    await expectWithin(cluster, 'the large batches', 2_000, Promise.all(large))
  },
}
