import { expect, test } from '@jest/globals'
import { silentLog as log } from '@base-kv/base'
import { LiveHub } from '@base-kv/pubsub'
import { startRpcServer } from '@base-kv/rpc'
import { until } from '@base-kv/test-kit'
import { ClusterEmitter } from '../src/index.ts'
import { startNode } from './nodes.ts'

test('a filter is confirmed after a node has dropped out of the list of nodes and returned', async () => {
  const added = await startNode()
  let listed = [added.address]
  const hub = new LiveHub({ filtersMax: 10 }, { log, nodes: () => listed })
  const seed = await startRpcServer({ bind: '127.0.0.1:0', log, services: [hub.service] })
  const emitter = new ClusterEmitter({ endpoints: [seed.address] })
  const confirmed: string[] = []
  // The confirmation follows the node's earlier events, so the emitter then has the current list.
  async function listen(filter: string): Promise<void> {
    emitter.on(
      filter,
      (_message, done) => done(),
      () => confirmed.push(filter),
    )
    await until(`the filter "${filter}" is confirmed`, () => confirmed.includes(filter))
  }
  try {
    await listen('joined')
    for (const [filter, nodes] of [
      ['missing', [seed.address]],
      ['returned', [seed.address, added.address]],
    ] as const) {
      listed = [...nodes]
      hub.nodesChanged()
      await listen(filter)
    }
    expect(confirmed).toEqual(['joined', 'missing', 'returned'])
  } finally {
    emitter.close()
    for (const node of [seed, added]) await node.close(0)
  }
})
