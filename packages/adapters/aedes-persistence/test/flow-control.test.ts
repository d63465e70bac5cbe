/** The shared suite, and the cases that concern only aedes. */
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, jest } from '@jest/globals'
import { limits } from '@base-kv/base'
import { test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import type { PublishPacket } from 'aedes'
import { flowControlSuite } from '../../../mqtt/mqtt-engine/test/suites/flow-control.ts'
import { type Broker, publish, startHost, startServices } from './brokers.ts'

const MIB = 1024 * 1024
const clean = { clean: true }

const emit = ({ aedes }: Broker, payload: Buffer | string, qos: number) =>
  new Promise((resolve) => aedes.publish(publish(payload, qos) as PublishPacket, resolve))

flowControlSuite(startHost)

test('messages wait for a free packet identifier', async () => {
  const one = await (await startServices()).broker({ inFlightMax: 65_535 })
  const sub = await one.connect('sub', clean, ['publish'])
  const client = one.aedes.clients['sub']!
  for (let at = 0; at < 65_537; at++) client.publish(publish(String(at)) as PublishPacket, () => {})
  await sleep(10_000)
  const sent = sub.all('publish')
  expect(new Set(sent.map(({ messageId }) => messageId)).size).toBe(65_535)
  expect(sent).toHaveLength(65_535)
  sub.send(...sent.slice(0, 2).map(({ messageId }) => ({ cmd: 'puback', messageId })))
  await sleep(100)
  expect(sub.payloads.slice(-3)).toEqual(['65534', '65535', '65536'])
})

test('client.publish calls back when the socket has drained', async () => {
  const one = await (await startServices()).broker()
  const sub = await one.connect('sub', clean)
  sub.socket.pause()
  const done = jest.fn()
  one.aedes.clients['sub']!.publish(publish(Buffer.alloc(MIB), 0) as PublishPacket, done)
  await sleep(1_000)
  expect(done).not.toHaveBeenCalled()
  sub.socket.resume()
  await until('the callback', () => done.mock.calls.length === 1)
})

test('broker.publish refuses messages while too many wait for the cluster', async () => {
  const one = await (await startServices()).broker()
  const outage = Promise.withResolvers<void>()
  one.faults.aroundRoutes = (_call, run) => outage.promise.then(run)
  const payload = Buffer.alloc(MIB)
  const results = Array.from({ length: limits.pendingBytesMax / MIB + 1 }, () => emit(one, payload, 1))
  expect(await results.pop()).toMatchObject({ code: 'TryLater' })
  outage.resolve()
  expect((await Promise.all(results)).filter(Boolean)).toEqual([])
  expect(await emit(one, payload, 1)).toBeFalsy()
})
