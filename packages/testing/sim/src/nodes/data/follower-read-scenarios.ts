/** Linearizable reads on followers. Only dist.worker uses them, so these scenarios enable them for kv.store's gets. */
import { KvQuery } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import { type Incoming, peerMessageType } from '@base-kv/store'
import { until } from '@base-kv/test-kit'
import type { ClusterNode, NodeCluster } from '../../scripted/node-cluster.ts'
import { changeReplicas } from '../../scripted/range-changes.ts'
import { bytes, putAt, text } from '../../scripted/requests.ts'
import { sleep } from '../../scripted/simulation.ts'
import { expectEqual, outcomeOf, type Scenario } from './scenario-steps.ts'

const REQUEST = peerMessageType('readIndexRequest')
const REPLY = peerMessageType('readIndexReply')

function getThrough(node: ClusterNode): Promise<string | undefined> {
  const key = bytes('key')
  const body = v1.GetRequest.encode({ key }).finish()
  const request = { store: 'kv.store', key, write: false, kind: KvQuery.get, consistency: 0, body }
  return node.run(
    () =>
      new Promise((resolve, reject) => {
        node.gateway.execute(request, (error, reply) =>
          reply ? resolve(text(v1.GetReply.decode(reply).value)) : reject(error),
        )
      }),
  )
}

async function untilServedLocally(node: ClusterNode): Promise<void> {
  node.range.isFollowerQuery = () => true
  const reads = (): number | undefined => node.gateway.carriedOut.get('kv.store')?.reads
  const before = reads()
  await until('the follower answers', async () => (await getThrough(node)) !== undefined && reads() !== before)
}

/**
 * The node's store receives only the messages that `isReceived` accepts.
 * @returns a function that delivers any message
 */
function filterMessages(
  node: ClusterNode,
  isReceived: (message: Incoming) => boolean,
): (messages: readonly Incoming[]) => void {
  const { store } = node
  Reflect.deleteProperty(store, 'handleFrame')
  const receive = store.handleFrame.bind(store)
  store.handleFrame = (messages) => receive(messages.filter(isReceived))
  return (messages) => node.machine.process?.enter(() => receive(messages))
}

async function begin(cluster: NodeCluster): Promise<{ leader: ClusterNode; follower: ClusterNode }> {
  await cluster.client.put('key', 'old')
  const leader = await cluster.leader()
  return { leader, follower: cluster.others(leader)[0] as ClusterNode }
}

async function reconnect({ nodes }: NodeCluster): Promise<void> {
  for (const { store } of nodes) Reflect.deleteProperty(store, 'handleFrame')
  await sleep(2_000)
}

export const followerReadScenarios: Record<string, Scenario> = {
  async 'a lagging follower does not answer from its old state'(cluster) {
    const { leader, follower } = await begin(cluster)
    await untilServedLocally(follower)
    filterMessages(follower, ({ type }) => type === REPLY)
    expectEqual('a put', await putAt(leader, 'key', 'new'), null)
    expectEqual('a get at the follower', await getThrough(follower), 'new')
    await reconnect(cluster)
  },

  async 'a deposed leader gives its learner no read index'(cluster, voters) {
    const learner = cluster.add()
    await learner.start()
    await changeReplicas(cluster, voters, [learner])
    const { leader } = await begin(cluster)
    await until('the learner has the range', () => learner.rangeAt('key')?.confirmed)
    await untilServedLocally(learner)
    filterMessages(learner, ({ type }) => type === REPLY)
    filterMessages(leader, ({ type }) => type === REQUEST)
    for (const node of [leader, learner]) node.pause()
    const successor = await cluster.leader(voters.filter((node) => node !== leader))
    await until('the new leader overwrites the key', async () => (await putAt(successor, 'key', 'new')) === null)
    for (const node of [leader, learner]) node.resume()
    expectEqual('the old leader believes that it leads', leader.range.isLeader, true)
    const value = getThrough(learner)
    if ((await outcomeOf(value)) !== 'TryLater') expectEqual('a get at the learner', await value, 'new')
    await reconnect(cluster)
  },

  async 'a read index for an earlier process does not confirm a read'(cluster) {
    const { leader, follower } = await begin(cluster)
    const replies: Incoming[] = []
    filterMessages(follower, (message) => message.type !== REPLY || replies.push(message) > 0)
    await untilServedLocally(follower)
    for (let i = 0; i < 20; i++) await getThrough(follower)
    follower.crash()
    await follower.start()
    await untilServedLocally(follower)
    const deliver = filterMessages(follower, () => false)
    expectEqual('a put', await putAt(leader, 'key', 'new'), null)
    const value = getThrough(follower)
    await sleep(5)
    deliver(replies)
    expectEqual('a get at the follower', await value, 'new')
    await reconnect(cluster)
  },
}
