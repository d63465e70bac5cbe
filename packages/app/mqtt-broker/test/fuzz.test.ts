/** Mutated byte streams for the packet reader and the whole server, and random valid messages through two brokers. */
import assert from 'node:assert/strict'
import { expect, test as plainTest } from '@jest/globals'
import type { Random } from '@base-kv/base'
import { DRAIN_MS, type ReadProperties } from '@base-kv/mqtt-engine'
import { sleep, test } from '@base-kv/sim/stores'
import { fuzz, fuzzBatches, fuzzRandom, until } from '@base-kv/test-kit'
import type * as mqtt from 'mqtt-packet'
import { field, fixedHeader, raw, uint16 } from '../../../mqtt/mqtt-engine/test/raw-packets.ts'
import { socketPair } from '../../../mqtt/mqtt-engine/test/socket-pair.ts'
import { PacketReader } from '../src/server/packet-reader.ts'
import { type Broker, publish, startServices } from './servers.ts'
import { chunksOf, conversation, encode, frames, parseAll, withLength, withoutLength } from './wire-samples.ts'

const conversations = [conversation(3, true), conversation(4, false), conversation(5, true), conversation(5, false)]
const streams = conversations.map((packets) => Buffer.concat(packets))

/** What the reader reports: packets, and the message of an error. */
function read(chunks: readonly Buffer[]): (mqtt.Packet | string)[] {
  const events: (mqtt.Packet | string)[] = []
  const reader = new PacketReader({
    packet: (packet) => events.push(packet),
    malformed: ({ message }) => events.push(message),
    skipsOversized: () => true,
    skipped: () => events.push('skipped'),
  })
  for (const chunk of chunks) reader.read(chunk)
  return events
}

plainTest('the reader reports the same for any chunking of a mutated stream, and nothing after an error', async () => {
  const random = fuzzRandom()
  const { inputs, refused } = await fuzz({
    name: 'MQTT packets',
    corpus: streams,
    share: 1_000,
    take(input) {
      const bytes = Buffer.from(input)
      const events = read([bytes])
      assert.equal(JSON.stringify(read(chunksOf(bytes, random))), JSON.stringify(events))
      assert.ok(events.slice(0, -1).every((event) => typeof event !== 'string'))
      return typeof events.at(-1) === 'string' ? null : events
    },
  })
  expect(refused).toBeLessThan(inputs)
})

/** A connection that records the server's bytes, and answers nothing. */
function openRaw({ server }: Broker) {
  const [socket, far] = socketPair()
  const chunks: Buffer[] = []
  server.handle(far)
  socket.on('data', (chunk: Buffer) => chunks.push(chunk)).on('error', () => {})
  return { socket, far, output: () => Buffer.concat(chunks) }
}

async function writeInChunks(socket: NodeJS.WritableStream, bytes: Buffer, random: Random): Promise<void> {
  for (const chunk of chunksOf(bytes, random)) {
    if (!socket.writable) return
    socket.write(chunk)
    // Otherwise the simulated socket would join the chunks.
    await sleep(1)
  }
}

const PROBE_ID = 0xfedc
/** Under a lower Maximum Packet Size, the answer to the probe may be discarded. */
const PROBE_BYTES = 8

/** Sends a stream, and checks the server's answers. @returns whether the connection was accepted */
async function converse(broker: Broker, bytes: Buffer, random: Random): Promise<boolean> {
  const connect = read([bytes])[0] as { protocolVersion?: number; properties?: ReadProperties } | undefined
  const [version, sizeMax] = [connect?.protocolVersion ?? 4, connect?.properties?.packetBytesMax ?? Infinity]
  const { socket, far, output } = openRaw(broker)
  await writeInChunks(socket, bytes, random)
  if (socket.writable && frames(bytes).rest.length === 0 && sizeMax >= PROBE_BYTES) {
    socket.write(encode({ cmd: 'unsubscribe', messageId: PROBE_ID, unsubscriptions: ['probe'] }, version))
    const isAnswered = () =>
      frames(output()).packets.some(({ first, body }) => first === 0xb0 && body.readUInt16BE() === PROBE_ID)
    await until('the server answers or closes', () => socket.destroyed || isAnswered(), 10_000)
  }
  socket.end()
  await until('the server closes its socket', () => far.destroyed && socket.destroyed, 10_000)
  const [first, ...others] = parseAll(output(), version)
  for (const { size } of frames(output()).packets) assert.ok(size <= sizeMax, 'over the Maximum Packet Size')
  if (!first) return false
  assert.equal(first.cmd, 'connack')
  const isAccepted = !(first.returnCode ?? first.reasonCode)
  assert.ok(isAccepted || others.length === 0, 'packets follow a refusal')
  assert.ok(!others.slice(0, -1).some(({ cmd }) => cmd === 'disconnect'), 'packets follow DISCONNECT')
  return isAccepted
}

/** @returns the number of listeners that the broker has added to its emitter since, and not removed */
function countListeners({ mq }: Broker): () => number {
  const { on, removeListener } = mq
  let count = 0
  mq.on = (...args) => (count++, on(...args))
  mq.removeListener = (...args) => (count--, removeListener(...args))
  return () => count
}

test.each(fuzzBatches())(
  'mutated streams leave nothing behind and disturb no other client, batch %i',
  async (batch) => {
    const random = fuzzRandom(batch)
    const broker = await (await startServices()).broker()
    // They parse every message that a mutated stream gets through.
    const bystanders = [
      await broker.connect('the bystander with a queue', {
        protocolVersion: 5,
        properties: { sessionExpiryInterval: 60 },
      }),
      await broker.connect('the bystander without one', { clean: true }),
    ]
    for (const one of bystanders) await one.subscribe('#', 2)
    const listeners = countListeners(broker)
    let count = 0
    const take = async (bytes: Buffer) => {
      const isAccepted = await converse(broker, bytes, random)
      const payload = `bystander ${++count}`
      bystanders[count % 2]!.send(publish(payload, 1, { topic: 'bystanders' }))
      for (const one of bystanders) await one.payloadsUpTo(payload)
      for (const one of bystanders) one.received.length = 0
      await until('the client is gone', () => broker.server.clients === 2, 10_000)
      return isAccepted || null
    }
    const target = { batch, allocatedBytesMax: 128 * 2 ** 20 }
    const whole = await fuzz({
      ...target,
      name: 'MQTT streams',
      corpus: streams,
      share: 60,
      take: (bytes) => take(Buffer.from(bytes)),
    })
    expect(whole.refused).toBeLessThan(whole.inputs)
    for (const packets of conversations) {
      const single = await fuzz({
        ...target,
        name: 'one MQTT packet in a valid stream',
        corpus: packets.map(withoutLength),
        share: 30,
        take: (bytes) =>
          take(
            Buffer.concat(
              bytes[0] === 0x10
                ? [withLength(bytes), ...packets.slice(1, 5)]
                : [...packets.slice(0, 3), withLength(bytes)],
            ),
          ),
      })
      expect(single.refused).toBeLessThan(single.inputs)
    }
    await until('all filters are gone', () => listeners() === 0, 2 * DRAIN_MS)
  },
)

const TOPICS = ['t/a', 't/é', 't/', `t/${'long'.repeat(30)}`, 't/a/b']
const [TOPIC_ALIAS, SUBSCRIPTION_IDENTIFIER] = [0x23, 0x0b]
const varint = (value: number): Buffer => fixedHeader(0, value).subarray(1)

/** The encoded properties that a server forwards, in a random order. Objects would reorder or lose these names. */
function someProperties({ below }: Random): Buffer {
  const text = () => field(Buffer.from(['', '2', '1', '__proto__', 'ü€😀', '\ufeff', 'x'.repeat(below(70))][below(7)]!))
  const all = [
    [Buffer.of(0x01, 0)],
    [Buffer.of(0x03), text()],
    [Buffer.of(0x08), field(Buffer.from('reply/to'))],
    [Buffer.of(0x09), field(Buffer.from([0, 0xff, below(256)]))],
    ...Array.from({ length: 6 }, () => [Buffer.of(0x26), text(), text()]),
  ]
  return Buffer.concat(Array.from({ length: below(7) }, () => all.splice(below(all.length), 1)).flat(2))
}

interface Message {
  readonly topic: string
  readonly properties: Buffer
  readonly payload: Buffer
}

const encodePublish = ({ topic, properties, payload }: Message, qos: number, id = 1): Buffer =>
  raw(0x30 | (qos << 1), topic, qos > 0 ? uint16(id) : [], varint(properties.length), properties, payload)

/** The PUBLISH packets in a server's output, with their aliases resolved and removed. */
function messagesIn(output: Buffer, aliasMax: number): Message[] {
  const topics = new Map<number, string>()
  const bodies = frames(output).packets.filter(({ first }) => first >> 4 === 3)
  const parsed = parseAll(output, 5).filter((one) => one.cmd === 'publish')
  return parsed.map(({ topic, qos, payload, properties: { topicAlias } = {} }, at) => {
    const { body } = bodies[at]!
    const start = 2 + Buffer.byteLength(topic) + (qos > 0 ? 2 : 0)
    const properties = body.subarray(start + (body[start]! < 0x80 ? 1 : 2), body.length - payload.length)
    if (topicAlias === undefined) return { topic, properties, payload: payload as Buffer }
    assert.ok(topicAlias >= 1 && topicAlias <= aliasMax, `topic alias ${topicAlias}`)
    if (topic) topics.set(topicAlias, topic)
    return { topic: topics.get(topicAlias)!, properties: properties.subarray(0, -3), payload: payload as Buffer }
  })
}

test.each(fuzzBatches())(
  'random properties arrive unchanged, up to the exact Maximum Packet Size, batch %i',
  async (batch) => {
    const random = fuzzRandom(batch)
    const { below } = random
    const [one, two] = await (await startServices()).twoBrokers()
    for (let round = 0; round < 12; round++) {
      const [qos, topicAliasMaximum, subscriptionIdentifier] = [round % 3, below(4), 2 ** below(28)]
      // Around the size at which the Remaining Length takes a second byte, or well above it.
      const maximumPacketSize = round % 2 === 0 ? 127 + below(6) : 200 + below(200)
      const properties = { maximumPacketSize, topicAliasMaximum, sessionExpiryInterval: 60 * below(2) }
      const subscriber = await one.connect('subscriber', { protocolVersion: 5, clean: true, properties })
      subscriber.send({
        cmd: 'subscribe',
        subscriptions: [{ topic: 't/#', qos }],
        properties: { subscriptionIdentifier },
      })
      await subscriber.expect('suback')
      const chunks: Buffer[] = []
      subscriber.socket.on('data', (chunk: Buffer) => chunks.push(chunk))
      const publisher = await two.connect('publisher', { protocolVersion: 5, clean: true })

      const identifier = Buffer.concat([Buffer.of(SUBSCRIPTION_IDENTIFIER), varint(subscriptionIdentifier)])
      const delivered = (sent: Message): Message => ({
        ...sent,
        properties: Buffer.concat([identifier, sent.properties]),
      })
      const sizeOf = (sent: Message): number => encodePublish(delivered(sent), qos).length
      const messages = Array.from({ length: 25 }, (): Message => {
        const empty = { topic: TOPICS[below(TOPICS.length)]!, properties: someProperties(random), payload: Buffer.of() }
        const room = maximumPacketSize - sizeOf(empty)
        return {
          ...empty,
          payload: Buffer.alloc(Math.max(0, below(3) === 0 ? below(9) : room + 2 - below(7)), below(256)),
        }
      })
      messages.push({ topic: 't/a', properties: Buffer.of(), payload: Buffer.from('last') })
      const aliases = new Map<number, string>()
      const packets = messages.map((message, at) => {
        const alias = below(4)
        if (alias === 0) return encodePublish(message, qos, at + 1)
        const topic = aliases.get(alias) === message.topic ? '' : message.topic
        aliases.set(alias, message.topic)
        const withAlias = Buffer.concat([Buffer.of(TOPIC_ALIAS, 0, alias), message.properties])
        return encodePublish({ ...message, topic, properties: withAlias }, qos, at + 1)
      })
      // One write, because the client's own PUBREL packets must not land inside a PUBLISH.
      publisher.socket.write(Buffer.concat(packets))
      await subscriber.payloadsUpTo('last')

      const output = Buffer.concat(chunks)
      for (const { size } of frames(output).packets) assert.ok(size <= maximumPacketSize, `a packet of ${size} bytes`)
      const fitting = messages.filter((message) => sizeOf(message) <= maximumPacketSize)
      assert.deepEqual(messagesIn(output, topicAliasMaximum), fitting.map(delivered))
      await Promise.all([subscriber.disconnect(), publisher.disconnect()])
    }
  },
)
