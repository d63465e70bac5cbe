/** With a real client and a real store of inboxes, in one process. */
import { type AddressInfo, createServer } from 'node:net'
import { expect, test } from '@jest/globals'
import { Aedes } from 'aedes'
import mqtt from 'mqtt'
import { until } from '@base-kv/test-kit'
import { oneInboxStore } from '../../../services/inbox-store/test/one-inbox-store.ts'
import { AedesPersistence } from '../src/index.ts'
import { toBytes } from '../src/packet-bytes.ts'

const [tenant, client] = ['mqtt', 'phone']
const OWED_ID = 5

test('a retained message does not take the place of one that its client has not confirmed yet', async () => {
  const { at, inboxes } = await oneInboxStore()
  const persistence = new AedesPersistence({ endpoints: ['127.0.0.1:1'] })
  const { state } = persistence
  Object.assign(state.inboxes, inboxes)
  state.routes.add = state.routes.list = state.routes.match = async () => ({})
  const lamp = toBytes({ cmd: 'publish', topic: 'lamp', payload: Buffer.from('on'), qos: 2, retain: true })
  state.retained.match = async ({ filter }) =>
    filter === 'lamp' ? { messages: [{ topic: filter, packet: lamp }] } : {}

  // Sent on its former connection, and not confirmed.
  const origin = { broker: 'b0', brokerCounter: 1 }
  const news = { cmd: 'publish', topic: 'news', payload: Buffer.from('x'), qos: 2, brokerId: 'b0', brokerCounter: 1 }
  await inboxes.subscribe({ tenant, client, create: true, subscriptions: [{ filter: 'news', qos: 2 }] })
  const messages = [{ topic: 'news', qos: 2, packet: toBytes(news), ...origin }]
  await inboxes.insert({ tenant, messages, targets: [{ client, messages: [0] }] })
  await inboxes.update({ tenant, client, messageId: OWED_ID, ...origin })

  const broker = await Aedes.createBroker({ id: 'b', persistence })
  // It begins anywhere.
  broker.on('client', (one) => Object.assign(one, { _nextId: OWED_ID }))
  // It hands the retained one over before it hears that the other one has arrived.
  const sent = Promise.withResolvers<void>()
  const update = persistence.outgoingUpdate.bind(persistence)
  persistence.outgoingUpdate = async (to, packet) => {
    if (packet.cmd === 'pubrel') await sent.promise
    await update(to, packet)
  }
  const server = createServer(broker.handle).listen(0, '127.0.0.1')
  await new Promise((resolve) => server.once('listening', resolve))
  const { port } = server.address() as AddressInfo
  const phone = mqtt.connect({ host: '127.0.0.1', port, clientId: client, clean: false })
  const heard: string[] = []
  phone.on('message', (topic) => void heard.push(topic))
  phone.on('packetreceive', (packet) => {
    if (packet.cmd === 'publish' && packet.topic === 'lamp') sent.resolve()
  })
  await phone.subscribeAsync('lamp', { qos: 2 })
  await until('both are heard', () => heard.length >= 2)
  expect(heard.toSorted()).toEqual(['lamp', 'news'])

  await phone.endAsync()
  await new Promise<void>((resolve) => broker.close(resolve))
  await new Promise((resolve) => server.close(resolve))
  await persistence.destroy()
  await at[Symbol.asyncDispose]()
})
