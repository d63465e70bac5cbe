/** The test suite that aedes provides for every persistence, and our additions to it. */
import { randomUUID } from 'node:crypto'
import { expect, test } from '@jest/globals'
import { AedesPersistence } from '@base-kv/aedes-persistence'
// @ts-expect-error it has no types
import abstractPersistence from 'aedes-persistence/abstract.js'
import { NodeTestContext } from './node-test-context.ts'

/** Declares the tests. Each uses a tenant of its own. */
export function persistenceSuite(endpoints: () => readonly string[]): void {
  const run = (name: string, check: (t: NodeTestContext) => Promise<void>): void =>
    test(name, () => NodeTestContext.run(check))
  const create = (): AedesPersistence =>
    new AedesPersistence({ endpoints: endpoints(), tenant: randomUUID(), timeoutMs: 60_000 })
  abstractPersistence({ test: run, persistence: create, testAsync: true })

  const open = async (id: string) => {
    const persistence = create()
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
    // As aedes sends it after a reconnect: with its own broker ID and counter.
    const again = { cmd: 'pubrel', messageId: 5, brokerId: 'b2', brokerCounter: 1, writeCallback: () => {} }
    await persistence.outgoingUpdate(client, again)
    expect(await persistence.outgoingStream(client).toArray()).toEqual([{ cmd: 'pubrel', messageId: 5 }])
    // A retained message was never stored.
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
}
