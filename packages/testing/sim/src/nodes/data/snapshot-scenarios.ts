/** Read snapshots, with transactions and range changes at the moments that random faults rarely hit. */
import type { Snapshot } from '@base-kv/client/internal'
import { KvCommand, KvQuery } from '@base-kv/kv-store'
import type { GatewayRequest } from '@base-kv/server'
import { until } from '@base-kv/test-kit'
import type { ClusterNode, NodeCluster } from '../../scripted/node-cluster.ts'
import { changeReplicas, lead, mergeAt } from '../../scripted/range-changes.ts'
import { text } from '../../scripted/requests.ts'
import { sleep } from '../../scripted/simulation.ts'
import { expectEqual, type Scenario, split } from './scenario-steps.ts'
import { prepare } from './txn-scenarios.ts'

async function contents(snapshot: Snapshot): Promise<string[]> {
  const pairs: string[] = []
  for await (const { key, value } of snapshot.scan()) pairs.push(`${text(key)}=${text(value)}`)
  return pairs
}

interface Delayed {
  readonly count: () => number
  /** Sends the delayed requests, and delays no more. */
  release(): void
}

/** Delays the matching requests that the nodes send. */
export function delayRequests(
  { nodes }: NodeCluster,
  matches: (request: GatewayRequest, to: ClusterNode | undefined) => boolean,
): Delayed {
  const delayed: (() => void)[] = []
  let isReleased = false
  for (const node of nodes) {
    const { gateway } = node
    const execute = gateway.execute.bind(gateway)
    const queryAt = gateway.queryAt.bind(gateway)
    const send = (request: GatewayRequest, to: ClusterNode | undefined, run: () => void): void => {
      if (isReleased || !matches(request, to)) run()
      else delayed.push(() => void node.run(run))
    }
    gateway.execute = (request, reply) => send(request, undefined, () => execute(request, reply))
    gateway.queryAt = (store, request, reply) => {
      const to = nodes.find(({ id }) => id === store)
      send(request, to, () => queryAt(store, request, reply))
    }
  }
  return {
    count: () => delayed.length,
    release() {
      isReleased = true
      for (const run of delayed) run()
    },
  }
}

async function whenDelayed({ count }: Delayed): Promise<void> {
  while (count() === 0) await sleep(1)
}

export const snapshotScenarios: Record<string, Scenario> = {
  async 'a snapshot has all of a committed transaction that is not finished'(cluster) {
    await split(cluster, 'm')
    const finishes = delayRequests(cluster, ({ write, kind }) => write && kind === KvCommand.finish)
    const { decide } = await prepare(cluster, ['a'], ['x'])
    expectEqual('decide', await decide(), 'OK')
    const { client } = cluster
    const withHome = await client.snapshot()
    const withoutHome = await client.snapshot({ start: 'm' })
    finishes.release()
    expectEqual('the span with the decision', await contents(withHome), ['a=new', 'x=new'])
    expectEqual('the span without it', await contents(withoutHome), ['x=new'])
  },

  async 'a snapshot has nothing of a transaction that commits after it'(cluster) {
    await split(cluster, 'm')
    const { decide } = await prepare(cluster, ['a'], ['x'])
    const { client } = cluster
    const snapshots = [await client.snapshot(), await client.snapshot({ start: 'm' })]
    expectEqual('decide', await decide(), 'OK')
    await client.get('x')
    expectEqual('the snapshots', await Promise.all(snapshots.map(contents)), [[], []])
  },

  async 'a snapshot reads decisions outside its span as of one instant'(cluster) {
    await split(cluster, 'c', 'm')
    const earlier = await prepare(cluster, ['a'], ['x'])
    const later = await prepare(cluster, ['d'], ['y'])
    const query = delayRequests(
      cluster,
      ({ write, kind, key }) => !write && kind === KvQuery.decision && text(key) === 'd',
    )
    const opening = cluster.client.snapshot({ start: 'm' })
    await whenDelayed(query)
    await sleep(20)
    expectEqual('the decisions', [await earlier.decide(), await later.decide()], ['OK', 'OK'])
    query.release()
    expectEqual('the snapshot', await contents(await opening), ['x=new', 'y=new'])
  },

  async 'a snapshot does not use the view of a leader that was replaced'(cluster, [n1, n2, n3]) {
    await split(cluster, 'm')
    await lead(cluster, 'a', n1)
    await lead(cluster, 'x', n2)
    const hold = delayRequests(cluster, ({ kind }, to) => kind === KvQuery.holdSnapshot && to === n2)
    const opening = cluster.client.snapshot()
    await whenDelayed(hold)
    await sleep(5)
    await n1.run(() => n1.rangeAt('a')?.admin.transferLeader(n3.id))
    while (!n3.rangeAt('a')?.isLeader) await sleep(1)
    for (const key of ['a', 'x']) await cluster.client.put(key, 'new')
    hold.release()
    expectEqual('the snapshot', await contents(await opening), ['a=new', 'x=new'])
  },

  async 'a snapshot outlives splits, merges, leaders and replicas'(cluster, [n1, n2, n3]) {
    const { client } = cluster
    await split(cluster, 'm')
    await lead(cluster, 'a', n1)
    await lead(cluster, 'x', n2)
    await client.batch(['a', 'g', 'x'].map((key) => ({ put: { key, value: 'old' } })))
    const snapshot = await client.snapshot()
    await client.batch([{ delete: { key: 'a' } }, ...['b', 'g', 'x'].map((key) => ({ put: { key, value: 'new' } }))])
    await mergeAt(cluster, 'm')
    await lead(cluster, 'a', n3)
    await changeReplicas(cluster, [n3])
    await until('the holders have no replica', () => !n1.hasRange && !n2.hasRange)
    await split(cluster, 'c')
    await sleep(3_000)
    expectEqual('the snapshot', await contents(snapshot), ['a=old', 'g=old', 'x=old'])
  },
}
