/** With `dropOldest`, the queue keeps the newest messages, and the broker of a connected client keeps earlier ones. */
import { expect } from '@jest/globals'
import { sleep, test } from '@base-kv/sim/stores'
import { countInOrder, sendBurst } from './bursts.ts'
import { startCluster } from './failing-brokers.ts'
import { publish } from './servers.ts'

test.each([1, 2])('a prompt QoS %i subscriber gets a burst of four times its queue', async (qos) => {
  const [one, two] = await (await startCluster()).brokers({ dropOldest: true })
  const client = await (await two.connect('c')).subscribe('a/b', qos)
  await sendBurst(one, { count: 4_000, bytes: 10, qos })
  expect(await countInOrder(client)).toBe(4_000)
})

test('the broker keeps up with messages of which a page holds few', async () => {
  const [one, two] = await (await startCluster()).brokers({ dropOldest: true, queueMax: 60 })
  const client = await (await two.connect('c')).subscribe('a/b', 2)
  const source = await one.connect('source', { clean: true })
  two.faults.around = (_call, run) => sleep(100).then(run)
  for (let at = 0; at < 150; at++) {
    source.send(publish(`0 ${at} `.padEnd(at % 7 ? 100_000 : 10), 2))
    await sleep(8)
  }
  expect(await countInOrder(client)).toBe(150)
})

const NUMBERS = Array.from({ length: 300 }, (_, at) => `${at}`)

/** Publishes `NUMBERS` to a subscriber with a queue of 10 that acknowledges nothing. */
async function stall(qos: number) {
  const [one, two] = await (await startCluster()).brokers({ dropOldest: true, queueMax: 10, inFlightMax: 1 })
  const client = await (await two.connect('c', {}, ['publish'])).subscribe('a/b', qos)
  const source = await one.connect('source', { clean: true })
  for (let at = 0; at < NUMBERS.length; at += 5) {
    source.send(...NUMBERS.slice(at, at + 5).map((payload) => publish(payload, qos)))
    await sleep(50)
  }
  return { one, two, client }
}

test.each([1, 2])('a stalled QoS %i subscriber gets ten queues from memory, and then the newest', async (qos) => {
  const { client } = await stall(qos)
  client.ignores = []
  client.send({ cmd: qos === 1 ? 'puback' : 'pubrec', messageId: client.all('publish')[0]?.messageId })
  expect(await client.payloadsUpTo('299')).toEqual([...NUMBERS.slice(0, 105), ...NUMBERS.slice(-10)])
})

test('a QoS 2 message from memory is resent under its identifier after the broker has died', async () => {
  const { one, two, client } = await stall(2)
  client.send({ cmd: 'pubrec', messageId: client.all('publish')[0]?.messageId })
  const [, sent] = await client.expect('publish', 2)
  two.kill()
  const after = await one.connect('c')
  const payloads = await after.payloadsUpTo('299')
  expect(after.all('publish')[0]).toMatchObject({ messageId: sent?.messageId, payload: sent?.payload, dup: true })
  expect(payloads).toEqual(NUMBERS.filter((number) => payloads.includes(number)))
})

test.each([1, 2])('a stalled QoS %i subscriber gets the newest messages after its broker has died', async (qos) => {
  const { one, two } = await stall(qos)
  two.kill()
  expect(await (await one.connect('c')).payloadsUpTo('299')).toEqual(NUMBERS.slice(-10))
})
