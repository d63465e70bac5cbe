/** A deposed leader that does not know it yet. Random faults rarely produce one, because CheckQuorum removes it first. */
import type { v1 } from '@base-kv/protocol'
import { type Incoming, peerMessageType } from '@base-kv/store'
import { until } from '@base-kv/test-kit'
import type { ClusterNode, NodeCluster } from '../../scripted/node-cluster.ts'
import { getAt, putAt } from '../../scripted/requests.ts'
import { sleep } from '../../scripted/simulation.ts'
import { expectEqual, outcomeOf, type Scenario } from './scenario-steps.ts'

const CHECK_REPLY = peerMessageType('leaderCheckReply')

interface Deposed {
  readonly leader: ClusterNode
  /** Delivers again the confirmations that it received while it led. */
  replayConfirmations(): void
}

/** Another node takes over and overwrites a key. The old leader receives nothing but, optionally, replies to its checks. */
async function depose(
  cluster: NodeCluster,
  { receivesReplies }: { readonly receivesReplies: boolean },
): Promise<Deposed> {
  await cluster.client.put('key', 'old')
  const leader = await cluster.leader()
  const { store } = leader
  const receive = store.handleFrame.bind(store)
  const replies = (messages: readonly Incoming[]) =>
    messages.filter((one): one is v1.RaftMessage => one.type === CHECK_REPLY)
  const confirmations: v1.RaftMessage[] = []
  store.handleFrame = (messages) => {
    confirmations.push(...replies(messages).filter(({ body }) => body.length > 0))
    receive(messages)
  }
  await until('followers confirm reads', async () => (await getAt(leader, 'key')) && confirmations.length >= 4)
  await sleep(10)
  store.handleFrame = (messages) => receive(receivesReplies ? replies(messages) : [])
  leader.pause()
  const successor = await cluster.leader(cluster.others(leader))
  await until('the new leader overwrites the key', async () => (await putAt(successor, 'key', 'new')) === null)
  leader.resume()
  expectEqual('the old leader believes that it leads', leader.range.isLeader, true)
  return { leader, replayConfirmations: () => leader.machine.process?.enter(() => receive(confirmations)) }
}

async function reconnect({ store }: ClusterNode): Promise<void> {
  Reflect.deleteProperty(store, 'handleFrame')
  await sleep(2_000)
}

export const readScenarios: Record<string, Scenario> = {
  async 'followers of a new leader do not confirm the reads of the old one'(cluster) {
    const { leader } = await depose(cluster, { receivesReplies: true })
    expectEqual('a get at the old leader', await outcomeOf(getAt(leader, 'key')), 'TryLater')
    await reconnect(leader)
  },

  async 'confirmations of earlier reads do not confirm later ones'(cluster) {
    const deposed = await depose(cluster, { receivesReplies: false })
    const outcome = outcomeOf(getAt(deposed.leader, 'key'))
    await sleep(5)
    deposed.replayConfirmations()
    expectEqual('a get at the old leader', await outcome, 'TryLater')
    await reconnect(deposed.leader)
  },
}
