/** With aedes itself, which keeps in memory, and an emitter that loses messages. */
import { EventEmitter } from 'node:events'
import { createServer, type AddressInfo } from 'node:net'
import { expect, test } from '@jest/globals'
import { Aedes } from 'aedes'
import mqtt from 'mqtt'
import mqemitter from 'mqemitter'
import { until } from '@base-kv/test-kit'
import type { Client, Packet } from '../src/aedes-types.ts'
import { Forwarding, type ForwardingBroker } from '../src/forwarding.ts'
import { sendMissed } from '../src/missed-messages.ts'
import { type ConnectingBroker, SessionVersions } from '../src/session-versions.ts'

/** What aedes has where it is given nothing else. */
interface Persistence {
  outgoingUpdate(client: Client, packet: Packet): Promise<void>
  outgoingStream(client: Client): AsyncIterable<Packet>
}

test('a client that stays connected gets once what passed by its broker, also behind what came later', async () => {
  let isBroken = false
  let endGap = (): void => {}
  const mq = Object.assign(mqemitter(), { onGap: (run: () => void) => void (endGap = run) })
  const emit = mq.emit.bind(mq)
  mq.emit = (message, done) => {
    if (!isBroken || message.topic !== 'news') return emit(message, done)
    done?.()
    return mq
  }
  const broker = await Aedes.createBroker({ id: 'b', mq })
  const { persistence } = broker as unknown as { persistence: Persistence }
  const forwarding = new Forwarding(broker as unknown as ForwardingBroker)
  const update = persistence.outgoingUpdate.bind(persistence)
  persistence.outgoingUpdate = async (client, packet) => {
    if (packet.cmd === 'pubrel' || forwarding.take(client, packet)) await update(client, packet)
  }
  const errors: unknown[] = []
  sendMissed(
    { mq, emit: (_event, error) => errors.push(error) },
    {
      forwarding,
      versions: new SessionVersions(broker as unknown as ConnectingBroker),
      queued: (client) => persistence.outgoingStream(client),
    },
  )
  const server = createServer(broker.handle).listen(0, '127.0.0.1')
  await new Promise((resolve) => server.once('listening', resolve))
  const { port } = server.address() as AddressInfo
  const client = await mqtt.connectAsync({ host: '127.0.0.1', port, clientId: 'phone', clean: false })
  const heard: string[] = []
  client.on('message', (_topic, payload) => void heard.push(String(payload)))
  await client.subscribeAsync('news', { qos: 2 })

  const publish = (payload: string) =>
    new Promise<void>((resolve, reject) => {
      const packet = { cmd: 'publish', topic: 'news', payload, qos: 2, retain: false, dup: false } as const
      broker.publish(packet, (error) => (error ? reject(error) : resolve()))
    })
  await publish('1')
  isBroken = true
  await publish('2')
  await publish('3')
  isBroken = false
  await publish('4')
  await until('what is live is heard', () => heard.length === 2)
  endGap()
  // Another gap at once, and live messages meanwhile.
  endGap()
  await publish('5')
  await until('the rest is heard', () => heard.length >= 5)
  await publish('6')
  await until('the last one is heard', () => heard.includes('6'))
  expect(heard.toSorted()).toEqual(['1', '2', '3', '4', '5', '6'])
  expect(heard.indexOf('2')).toBeLessThan(heard.indexOf('3'))
  expect(errors).toEqual([])
  await client.endAsync()
  await new Promise<void>((resolve) => broker.close(resolve))
  server.close()
})

test('a queue is not read twice at once, and again when messages may have passed by meanwhile', async () => {
  let tellGap = (): void => {}
  const client = { id: 'phone', clean: false, connected: true, closed: false }
  const events = new EventEmitter()
  const versions = new SessionVersions(events as unknown as ConnectingBroker)
  events.emit('client', client)
  const readings: (() => void)[] = []
  async function* queued(): AsyncGenerator<Packet> {
    await new Promise<void>((resolve) => void readings.push(resolve))
    yield { messageId: 1 }
  }
  const forwarding = new Forwarding({ authorizeForward: () => null })
  const mq = { onGap: (run: () => void) => void (tellGap = run) }
  sendMissed({ mq, emit: () => {} }, { forwarding, versions, queued })
  for (let gaps = 0; gaps < 3; gaps++) tellGap()
  await until('it is read', () => readings.length > 0)
  expect(readings).toHaveLength(1)
  readings[0]!()
  await until('it is read again', () => readings.length > 1)
  readings[1]!()
  tellGap()
  await until('and for the next gap', () => readings.length > 2)
  expect(readings).toHaveLength(3)
  readings[2]!()
})
