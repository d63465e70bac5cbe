import { describe, expect } from '@jest/globals'
import { sleep, test } from '@base-kv/sim/stores'
import { messages, outcome, send, settle } from '../../../mqtt/mqtt-engine/test/exchanges.ts'
import { raw } from '../../../mqtt/mqtt-engine/test/raw-packets.ts'
import { socketPair } from '../../../mqtt/mqtt-engine/test/socket-pair.ts'
import { interruptionsSuite } from '../../../mqtt/mqtt-engine/test/suites/interruptions.ts'
import { TestClient } from '../../../mqtt/mqtt-engine/test/test-client.ts'
import { lasting, startCluster } from './failing-brokers.ts'
import { publish, startHost } from './servers.ts'

interruptionsSuite(startHost)

const numbers = (count: number): string[] => Array.from({ length: count }, (_, at) => `${at}`)

describe('packets that follow CONNECT', () => {
  const will = { topic: 'a/b', payload: 'will', qos: 1 }
  const endings: Record<string, (client: TestClient) => unknown> = {
    DISCONNECT: (client) => client.send({ cmd: 'disconnect' }),
    'the end of the stream': () => {},
    'a malformed packet': (client) => client.socket.write(raw(0xf0)),
    'a reset': async (client) => {
      await sleep(1)
      client.send(publish('3'))
      await sleep(1)
      client.far.destroy(new Error('read ECONNRESET'))
    },
  }

  test.each([
    ['DISCONNECT', ['1', '2']],
    ['the end of the stream', ['1', '2', 'will']],
    ['a malformed packet', ['1', '2', 'will']],
    ['a reset', ['1', '2', '3', 'will']],
  ])('take effect although %s comes before CONNACK', async (ending, expected) => {
    const one = await (await startCluster()).broker()
    const reader = await (await one.connect('reader')).subscribe('a/b', 1)
    one.permissions.authenticate = () => sleep(50)
    const client = one.open()
    client.send({ cmd: 'connect', clientId: 'script', will }, publish('1'), publish('2'))
    await endings[ending]!(client)
    client.socket.end()
    await settle()
    expect([reader.payloads, one.server.clients]).toEqual([expected, 1])
  })

  test('are read to the end although every write fails', async () => {
    const one = await (await startCluster()).broker()
    const reader = await (await one.connect('reader')).subscribe('a/b', 1)
    const [near, far] = socketPair()
    far._write = (_chunk, _encoding, done) => done(new Error('write EPIPE'))
    one.server.handle(far)
    const client = await send(new TestClient(near), { cmd: 'connect', clientId: 'script' }, publish('1'))
    await send(client, publish('2'))
    expect(reader.payloads).toEqual(['1', '2'])
  })

  test('are kept for at most 1,000 clients that have hung up', async () => {
    const one = await (await startCluster()).broker()
    const waiting: { readonly closed?: boolean }[] = []
    one.permissions.authenticate = (client) => new Promise(() => void waiting.push(client))
    for (const clientId of numbers(1_010)) {
      const client = one.open()
      client.send({ cmd: 'connect', clientId }, publish('1'))
      client.socket.destroy()
    }
    await settle()
    expect(waiting.filter(({ closed }) => !closed).length).toBe(1_000)
  })

  test.each([
    [false, ['1']],
    [true, ['1', '1']],
  ])('are abandoned if a later connection has resumed the session (clean: %s)', async (clean, expected) => {
    const [slow, other] = await (await startCluster()).brokers()
    const reader = await (await other.connect('reader')).subscribe('a/b', 2)
    slow.permissions.authenticate = () => sleep(1_000)
    const first = slow.open()
    first.send({ cmd: 'connect', clientId: 'c', clean }, publish('1', 2))
    first.socket.destroy()
    await settle()
    await send(await other.connect('c', { clean }), publish('1', 2, { dup: !clean }))
    await sleep(2_000)
    expect(reader.payloads).toEqual(expected)
  })

  test.each([0, 5, 10, 15, 20, 25, 30, 35])(
    'take effect for a clean client that connects to another broker %i ms later',
    async (gapMs) => {
      const [one, other] = await (await startCluster()).brokers()
      const reader = await (await other.connect('reader')).subscribe('a/b', 1)
      // The successor is attached between the first connection's handshake and its packets.
      one.faults.around = (_call, run) => sleep(10).then(run)
      const first = one.open()
      const subscribe = { cmd: 'subscribe', messageId: 9, subscriptions: [{ topic: 'own', qos: 1 }] }
      first.send({ cmd: 'connect', clientId: 'c' }, subscribe, publish('1', 0), publish('2'), { cmd: 'disconnect' })
      first.socket.end()
      await sleep(gapMs)
      other.open().send({ cmd: 'connect', clientId: 'c' })
      await sleep(3_000)
      expect(reader.payloads).toEqual(['1', '2'])
    },
  )

  test('have no effect if the client is refused', async () => {
    const one = await (await startCluster()).broker()
    const reader = await (await one.connect('reader')).subscribe('a/b', 1)
    one.permissions.authenticate = () => sleep(50).then(() => Promise.reject(new Error('wrong password')))
    const client = one.open()
    client.send({ cmd: 'connect', clientId: 'script', will }, publish('1'))
    client.socket.destroy()
    await settle()
    expect([reader.payloads, one.server.clients]).toEqual([[], 1])
  })
})

describe.each([true, false])('an MQTT 3 client (clean: %s)', (clean) => {
  test.each([
    [1, {}, 20],
    [2, {}, 20],
    [2, { inFlightMax: 3 }, 3],
  ])('has a bounded number of QoS %i messages in flight, with %j', async (qos, options, inFlight) => {
    const one = await (await startCluster()).broker(options)
    const client = await (await one.connect('c', { clean }, ['publish'])).subscribe('a/b', qos)
    await send(await one.connect('p'), ...numbers(60).map((payload) => publish(payload, qos)))
    expect([client.payloads.length, one.server.find('c')?.inFlight]).toEqual([inFlight, inFlight])
    client.ignores = []
    client.send(...client.all('publish').map(({ messageId }) => ({ cmd: qos === 2 ? 'pubrec' : 'puback', messageId })))
    expect(await client.payloadsUpTo('59')).toEqual(numbers(60))
  })

  test('gets the messages that have waited at the QoS of its new subscription', async () => {
    const one = await (await startCluster()).broker({ inFlightMax: 1 })
    const client = await (await one.connect('c', { clean }, ['publish'])).subscribe('a/b', 2)
    await send(await one.connect('p'), publish('1', 2), publish('2', 2))
    await client.subscribe('a/b', 1)
    await send(client, { cmd: 'pubrec', messageId: client.all('publish')[0]!.messageId })
    expect(messages(client)).toEqual(['a/b=1 q2', 'a/b=2 q1'])
  })
})

test('a clean start that is delayed does not erase the session of a later connection', async () => {
  const [slow, other] = await (await startCluster()).brokers()
  await (await (await slow.connect('c')).subscribe('x', 1)).disconnect()
  await settle()
  slow.faults.aroundRoutes = (_call, run) => sleep(1_000).then(run)
  const delayed = await send(slow.open(), { cmd: 'connect', clientId: 'c', clean: true })
  const later = await (await other.connect('c')).subscribe('a/b', 1)
  await sleep(2_000)
  expect([outcome(delayed), outcome(later)]).toEqual(['connack 3, closed', 'connack 0, suback, open'])
})

test('the limit of an MQTT 3 client does not multiply the writes for a backlog', async () => {
  const one = await (await startCluster()).broker()
  await (await (await one.connect('c')).subscribe('a/b', 1)).disconnect()
  await send(await one.connect('p'), ...numbers(1_000).map((payload) => publish(payload)))
  one.calls.length = 0
  await (await one.connect('c')).payloadsUpTo('999')
  expect(one.calls.filter(({ write }) => write).length).toBeLessThan(20)
})

test('a message expires only until it is sent [MQTT-4.3.3-7]', async () => {
  const one = await (await startCluster()).broker()
  const connect = { protocolVersion: 5, properties: { sessionExpiryInterval: 60, receiveMaximum: 1 } }
  const before = await (await one.connect('c', connect, ['publish'])).subscribe('a/b', 2)
  const properties = { messageExpiryInterval: 2 }
  await send(
    await one.connect('p', lasting(0)),
    publish('sent', 2, { properties }),
    publish('unsent', 2, { properties }),
  )
  before.socket.destroy()
  await sleep(5_000)
  const after = await send(await one.connect('c', connect))
  expect([messages(after), outcome(after)]).toEqual([['a/b=sent q2 dup'], 'connack, publish, pubrel, open'])
})
