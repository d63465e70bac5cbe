/** Valid packets of every kind that a client sends, and tools for byte streams. */
import assert from 'node:assert/strict'
import type { Random } from '@base-kv/base'
import * as mqtt from 'mqtt-packet'
import { fixedHeader } from '../../../mqtt/mqtt-engine/test/raw-packets.ts'

export const encode = (packet: object, protocolVersion: number): Buffer =>
  mqtt.generate(packet as mqtt.Packet, { protocolVersion })

/** A conversation that starts with CONNECT and SUBSCRIBE. */
export function conversation(version: number, clean: boolean): Buffer[] {
  const userProperties = { b: ['1', '2'], a: 'é' }
  const message = {
    payloadFormatIndicator: true,
    messageExpiryInterval: 2,
    contentType: 'text/plain',
    responseTopic: 'r',
    correlationData: Buffer.from('c'),
    userProperties,
  }
  const will = { topic: 'a/will', payload: 'w', qos: 1, properties: { ...message, willDelayInterval: 1 } }
  const limits = { receiveMaximum: 3, maximumPacketSize: 200, topicAliasMaximum: 2 }
  const explained = { reasonCode: 0, properties: { reasonString: 'r', userProperties } }
  const subscriptions = [
    { topic: 'a/#', qos: 2, rap: true, rh: 1 },
    { topic: '$share/g/+/b', qos: 1 },
  ]
  return [
    {
      cmd: 'connect',
      protocolId: version === 3 ? 'MQIsdp' : 'MQTT',
      protocolVersion: version,
      clientId: `c${version}`,
      clean,
      keepalive: 30,
      username: 'u',
      password: 'p',
      will,
      properties: { ...limits, sessionExpiryInterval: clean ? 0 : 5, requestProblemInformation: true, userProperties },
    },
    { cmd: 'subscribe', messageId: 1, subscriptions, properties: { subscriptionIdentifier: 300 } },
    { cmd: 'publish', topic: 'a/b', payload: '0', qos: 0, properties: { topicAlias: 1 } },
    { cmd: 'publish', topic: version === 5 ? '' : 'a/b', qos: 1, messageId: 2, properties: { topicAlias: 1 } },
    { cmd: 'publish', topic: 'a/c', payload: '2', qos: 2, messageId: 3, retain: true, properties: message },
    { cmd: 'pubrel', messageId: 3, ...explained },
    ...['puback', 'pubrec', 'pubcomp'].map((cmd) => ({ cmd, messageId: 1, ...explained })),
    { cmd: 'pingreq' },
    { cmd: 'unsubscribe', messageId: 4, unsubscriptions: ['a/#'], properties: { userProperties } },
    { cmd: 'disconnect', reasonCode: 4, properties: { sessionExpiryInterval: 0 } },
  ].map((packet) => encode(packet, version))
}

/** Divides a stream at its fixed headers. `rest` is an incomplete packet. */
export function frames(bytes: Buffer): { packets: { first: number; body: Buffer; size: number }[]; rest: Buffer } {
  const packets = []
  for (let rest = bytes; ;) {
    let [at, length] = [1, 0]
    do length += ((rest[at] ?? 0) & 0x7f) * 0x80 ** (at - 1)
    while ((rest[at++] ?? 0) >= 0x80 && at < 5)
    if (at + length > rest.length) return { packets, rest }
    packets.push({ first: rest[0]!, body: rest.subarray(at, at + length), size: at + length })
    rest = rest.subarray(at + length)
  }
}

/** A packet without its Remaining Length, so that mutations get past the framing. */
export function withoutLength(packet: Buffer): Buffer {
  const { first, body } = frames(packet).packets[0]!
  return Buffer.concat([Buffer.of(first), body])
}

export const withLength = (bytes: Uint8Array): Buffer =>
  Buffer.concat([fixedHeader(bytes[0] ?? 0, Math.max(0, bytes.length - 1)), bytes.subarray(1)])

export function chunksOf(bytes: Buffer, { below }: Random): Buffer[] {
  const [chunks, sizeMax]: [Buffer[], number] = [[], [8, 60, 1_000][below(3)]!]
  for (let at = 0; at < bytes.length;) chunks.push(bytes.subarray(at, (at += 1 + below(sizeMax))))
  return chunks
}

/** Parses a server's output with the unmodified mqtt-packet. @throws unless it consists of complete, valid packets */
export function parseAll(bytes: Buffer, protocolVersion: number): mqtt.Packet[] {
  const packets: mqtt.Packet[] = []
  const parser = mqtt.parser({ protocolVersion })
  parser.on('packet', (packet) => packets.push(packet))
  parser.on('error', ({ message }: Error) => assert.fail(`the server wrote ${bytes.toString('hex')}: ${message}`))
  parser.parse(bytes)
  const framed = frames(bytes)
  assert.deepEqual([packets.length, framed.rest.length], [framed.packets.length, 0])
  return packets
}
