/**
 * The persistence for aedes against the suite that aedes has for all persistences, on a real cluster: of one node, of three,
 * and of three of which the one that leads is killed again and again, and comes back.
 */
import { randomUUID } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { AedesPersistence } from '@base-kv/aedes-persistence'
// @ts-expect-error it has no types
import abstractPersistence from 'aedes-persistence/abstract.js'
import { until } from '@base-kv/test-kit'
import { allStores, TestCluster } from '../harness/cluster.ts'
import { NodeTestContext } from '../harness/node-test-context.ts'

describe.each([
  { what: 'one node', nodes: 1, kills: false },
  { what: 'three nodes', nodes: 3, kills: false },
  { what: 'three nodes whose leader is killed again and again', nodes: 3, kills: true },
])('$what', ({ nodes, kills }) => {
  let cluster: TestCluster
  let count = 0
  let back: Promise<unknown> = Promise.resolve()
  beforeAll(async () => {
    cluster = await TestCluster.up({ nodes, env: allStores })
  })
  afterAll(async () => {
    await back
    await cluster[Symbol.asyncDispose]()
  })

  const run = (name: string, check: (t: NodeTestContext) => Promise<void>): void => {
    test(name, async () => {
      if (kills && ++count % 12 === 0) {
        await back
        const victim = await until('inbox.store has a leader', async () => {
          const ranges = await cluster.ok(['range', 'list', '--store', 'inbox.store', '-o', 'json'])
          return (JSON.parse(ranges) as { leader: { node: string } | null }[])[0]?.leader?.node
        })
        await cluster.ok(['cluster', 'kill', victim])
        back = cluster.ok(['cluster', 'start', victim])
      }
      await NodeTestContext.run(check)
    })
  }
  abstractPersistence({
    test: run,
    // Each test wants an empty one.
    persistence: () => new AedesPersistence({ endpoints: cluster.endpoints, tenant: randomUUID() }),
    testAsync: true,
  })

  const open = async (id: string) => {
    const persistence = new AedesPersistence({ endpoints: cluster.endpoints, tenant: randomUUID() })
    await persistence.setup({ id })
    return persistence
  }

  run('a release that was not confirmed is sent again, by any broker', async () => {
    const persistence = await open('b2')
    const client = { id: 'phone' }
    const message = { cmd: 'publish', topic: 'a', qos: 2, payload: 'x', brokerId: 'b1', brokerCounter: 7 }
    await persistence.outgoingEnqueue({ clientId: client.id }, message)
    await persistence.outgoingUpdate(client, { ...message, messageId: 5 })
    await persistence.outgoingUpdate(client, { cmd: 'pubrel', messageId: 5 })
    // As aedes has it when the client is back: under its own name, with a number of its own.
    const again = { cmd: 'pubrel', messageId: 5, brokerId: 'b2', brokerCounter: 1, writeCallback: () => {} }
    await persistence.outgoingUpdate(client, again)
    expect(await persistence.outgoingStream(client).toArray()).toEqual([{ cmd: 'pubrel', messageId: 5 }])
    // A retained one was never kept.
    await persistence.outgoingUpdate(client, { cmd: 'pubrel', messageId: 6 })
    await persistence.destroy()
  })

  run('a message that was stored late is read before those that were published after it', async () => {
    const persistence = await open('b2')
    for (const brokerCounter of [1, 3, 4, 2]) {
      const message = { cmd: 'publish', topic: 'a', qos: 1, payload: 'x', brokerId: 'b1', brokerCounter }
      await persistence.outgoingEnqueue({ clientId: 'phone' }, message)
    }
    const read = (await persistence.outgoingStream({ id: 'phone' }).toArray()) as { brokerCounter: number }[]
    expect(read.map(({ brokerCounter }) => brokerCounter)).toEqual([1, 2, 3, 4])
    await persistence.destroy()
  })
})
