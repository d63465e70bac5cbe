/** Every path that sends or buffers has a bound, and a slow client gets what fits within it. */
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, jest } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { MessageMemory } from '../../src/delivery/message-memory.ts'
import { BURST_BYTES_MAX, retainedMessage, UNSENT_BYTES_MAX } from '../../src/index.ts'
import type { TestClient } from '../test-client.ts'
import { tenant } from '../stores.ts'
import { publish, subscribe } from '../test-client.ts'
import type { Broker, StartServices } from './host.ts'

const MIB = 1024 * 1024
const clean = { clean: true }

async function storeRetained({ state }: Broker, count: number, qos: number, payload = 'on') {
  const all = Array.from({ length: count }, (_, at) =>
    retainedMessage({ topic: `d/${at}`, payload, qos, retain: true }),
  )
  await state.retained.retain({ tenant, messages: all })
}

/** Publishes as a client, and waits until the broker has handled the message. */
async function emit(pub: TestClient, payload: Buffer | string, qos: number) {
  pub.send(publish(payload, qos))
  await sleep(50)
}

export function flowControlSuite(startServices: StartServices): void {
  test.each([
    [1, false],
    [2, false],
    [1, true],
  ])('retained QoS %i messages are sent as the client acknowledges them (clean: %s)', async (qos, isClean) => {
    const one = await (await startServices()).broker()
    await storeRetained(one, 2_500, qos)
    const sub = await (await one.connect('sub', { clean: isClean }, ['publish'])).subscribe('d/#', qos)
    await sleep(20_000)
    const first = sub.all('publish')
    expect(first).toHaveLength(1_000)
    sub.ignores = []
    sub.send(...first.map(({ messageId }) => ({ cmd: qos === 1 ? 'puback' : 'pubrec', messageId })))
    const all = await sub.expect('publish', 2_500)
    expect(new Set(all.map(({ topic }) => topic)).size).toBe(2_500)
    expect(one.errors).toEqual([])
  })

  test('retained QoS 0 messages are read as the socket drains', async () => {
    const one = await (await startServices()).broker()
    await storeRetained(one, 1_000, 0, 'x'.repeat(2_000))
    const match = jest.spyOn(one.state.retained, 'match')
    const sub = await one.connect('sub', clean)
    sub.socket.pause()
    sub.send(subscribe('d/#', 0))
    await sleep(10_000)
    expect(match.mock.calls.length).toBeLessThanOrEqual(2)
    sub.socket.resume()
    expect(await sub.expect('publish', 1_000)).toHaveLength(1_000)
  })

  test('a client whose socket stays full is disconnected only when it stops acknowledging', async () => {
    const one = await (await startServices()).broker({ drainTimeoutMs: 3_000 })
    await storeRetained(one, 300, 1, 'x'.repeat(2_000))
    const sub = await (await one.connect('sub', {}, ['publish'])).subscribe('d/0', 1)
    for (let count = 1; count < 10; count++) await sub.subscribe(`d/${count}`, 1)
    const received = await sub.expect('publish', 10)
    // As if the kernel's buffers held more than the client reads within the timeout.
    sub.socket.pause()
    sub.send(subscribe('d/#', 1))
    for (const { messageId } of received) {
      await sleep(1_000)
      sub.send({ cmd: 'puback', messageId })
    }
    expect(one.errors).toEqual([])
    await until('it is disconnected', () => one.errors.includes('drain timeout'))
  })

  test.each([
    [1, 3_000, true],
    [20, 30_000, true],
    [20, 3_000, false],
  ])(
    'with a keep-alive of %i s, a socket may stay full for %i ms (spare memory: %s)',
    async (keepalive, timeoutMs, hasRoom) => {
      using _memory = jest.spyOn(MessageMemory.prototype, 'mayStall').mockReturnValue(hasRoom)
      const one = await (await startServices()).broker({ drainTimeoutMs: 3_000 })
      await storeRetained(one, 300, 0, 'x'.repeat(2_000))
      const sub = await one.connect('sub', { ...clean, keepalive })
      const pingFor = async (ms: number) => {
        for (; ms > 0 && one.errors.length === 0; ms -= 500, await sleep(500)) sub.send({ cmd: 'pingreq' })
      }
      sub.socket.pause()
      sub.send(subscribe('d/#', 0))
      await pingFor(timeoutMs - 500)
      expect(one.errors).toEqual([])
      await pingFor(2_000)
      expect(one.errors).toContain('drain timeout')
    },
  )

  test('a late acknowledgement restarts the whole time that a socket may stay full', async () => {
    const one = await (await startServices()).broker({ drainTimeoutMs: 3_000 })
    await storeRetained(one, 300, 1, 'x'.repeat(2_000))
    const sub = await (await one.connect('sub', { keepalive: 20 }, ['publish'])).subscribe('d/0', 1)
    const [first] = await sub.expect('publish')
    sub.socket.pause()
    sub.send(subscribe('d/#', 1))
    await sleep(20_000)
    sub.send({ cmd: 'puback', messageId: first!.messageId })
    await sleep(29_000)
    sub.send({ cmd: 'pingreq' })
    expect(one.errors).toEqual([])
    await sleep(2_000)
    expect(one.errors).toContain('drain timeout')
  })

  test.each(['unsubscribe', 'disconnect'])('%s ends the retained messages', async (cmd) => {
    const one = await (await startServices()).broker()
    await storeRetained(one, 1_500, 1)
    const sub = await (await one.connect('sub', clean, ['publish'])).subscribe('d/#', 1)
    const first = await sub.expect('publish', 1_000)
    const match = jest.spyOn(one.state.retained, 'match')
    sub.send({ cmd, unsubscriptions: ['d/#'] })
    await (cmd === 'unsubscribe' ? sub.expect('unsuback') : sub.closed())
    sub.send(...first.map(({ messageId }) => ({ cmd: 'puback', messageId })))
    await sleep(2_000)
    expect(match).not.toHaveBeenCalled()
  })

  test('overlapping filters of one SUBSCRIBE give one copy, and an outage only delays it', async () => {
    const one = await (await startServices()).broker()
    await storeRetained(one, 3, 1)
    one.faults.aroundRetained = () => Promise.reject(new KvError('TryLater', 'no leader'))
    const sub = await one.connect('sub', { keepalive: 0 })
    sub.send({ cmd: 'subscribe', subscriptions: ['d/+', 'd/1', '#'].map((topic) => ({ topic, qos: 1 })) })
    await sleep(90_000)
    one.faults.aroundRetained = (_call, run) => run()
    await sleep(3_000)
    expect(
      sub
        .all('publish')
        .map(({ topic }) => topic)
        .sort(),
    ).toEqual(['d/0', 'd/1', 'd/2'])
  })

  test('a client that does not read loses the QoS 0 messages beyond its buffer, and stays connected', async () => {
    const one = await (await startServices()).broker()
    const sub = await (await one.connect('sub', clean)).subscribe('a/b', 0)
    const pub = await one.connect('pub', clean)
    sub.socket.pause()
    for (let count = 0; count < 50; count++) await emit(pub, Buffer.alloc(MIB), 0)
    expect(sub.far.writableLength).toBeLessThan(2 * MIB)
    sub.socket.resume()
    await sleep(1_000)
    expect(sub.all('publish')).toHaveLength(UNSENT_BYTES_MAX / MIB + 1)
    await emit(pub, 'last', 0)
    await until('the next message', () => sub.received.at(-1)?.payload?.length === 4)
  })

  test('a clean session that falls too far behind at QoS 1 is disconnected', async () => {
    const one = await (await startServices()).broker()
    const sub = await (await one.connect('sub', clean)).subscribe('a/b', 1)
    const pub = await one.connect('pub', clean)
    sub.socket.pause()
    for (let bytes = 0; bytes < BURST_BYTES_MAX; bytes += MIB) await emit(pub, Buffer.alloc(MIB), 1)
    expect(one.errors).toEqual([])
    for (let count = 0; count < 3; count++) await emit(pub, Buffer.alloc(MIB), 1)
    expect(one.errors).toEqual([expect.stringContaining('the client is too slow')])
  })

  test('a client that pings without reading is disconnected', async () => {
    const one = await (await startServices()).broker()
    const client = await one.connect('c', clean)
    client.socket.pause()
    client.socket.write(Buffer.alloc(2 * 200_000, Buffer.of(0xc0, 0)))
    await until('the error', () => one.errors.length > 0)
    expect(one.errors).toEqual(['the client sends requests but does not read'])
  })
}
