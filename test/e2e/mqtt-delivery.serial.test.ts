/** Numbered messages through real brokers and nodes that are killed under load. */
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { MqttCluster } from '../harness/mqtt-cluster.ts'

/** Published and not yet delivered; far below the queue limit. */
const WINDOW = 40

/** A publisher and a subscriber that reconnect to the next broker. */
async function startStream(cluster: MqttCluster, qos: 1 | 2) {
  const open = (name: string, brokers: number[]) => {
    const servers = brokers.map((at) => cluster.addressOf(at))
    const options = { servers, clientId: `${name}${qos}`, clean: false, resubscribe: false, reconnectPeriod: 50 }
    return cluster.open(options).on('error', () => {})
  }
  const [publisher, subscriber] = [open('publisher', [0, 2]), open('subscriber', [1, 2])]
  const topic = `numbers/${qos}`
  const seen = new Set<number>()
  let [sent, acknowledged, highest, duplicated, reordered, isRunning] = [0, 0, -1, 0, 0, true]
  subscriber.on('message', (_topic, payload) => {
    const number = Number(payload)
    if (seen.has(number)) duplicated++
    else if (number < highest) reordered++
    seen.add(number)
    highest = Math.max(highest, number)
  })
  await subscriber.subscribeAsync(topic, { qos })
  // mqtt.js can reorder what is published while it reconnects; `connect` follows its retransmissions.
  let isReady = publisher.connected
  publisher.on('connect', () => (isReady = true)).on('close', () => (isReady = false))
  const timer = setInterval(() => {
    if (!isRunning || !isReady) return
    for (let room = Math.min(5, WINDOW - sent + highest); room > 0; room--) {
      publisher.publish(topic, String(sent++), { qos }, (error) => error || acknowledged++)
    }
  }, 2).unref()
  return {
    async progress() {
      const goal = sent + 200
      await until(`QoS ${qos} messages flow`, () => highest >= goal)
    },
    async finish() {
      isRunning = false
      clearInterval(timer)
      await until('all are acknowledged and the last has arrived', () => acknowledged >= sent && highest === sent - 1)
      return { lost: sent - seen.size, duplicated, reordered }
    },
  }
}

test('kills lose and reorder nothing, and duplicate nothing at QoS 2', async () => {
  await using cluster = await MqttCluster.up()
  const streams = await Promise.all([startStream(cluster, 1), startStream(cluster, 2)])
  const progress = () => Promise.all(streams.map((one) => one.progress()))
  await progress()
  for (const fault of [
    () => cluster.killBroker(0),
    () => cluster.killBroker(1),
    () => cluster.killLeaderOf('inbox.store'),
    () => cluster.startKilled(),
    () => cluster.killLeaderOf('dist.worker'),
    () => cluster.killBroker(2),
  ]) {
    await fault()
    await progress()
  }
  const [qos1, qos2] = await Promise.all(streams.map((one) => one.finish()))
  expect(qos1).toMatchObject({ lost: 0, reordered: 0 })
  expect(qos2).toEqual({ lost: 0, duplicated: 0, reordered: 0 })
}, 180_000)
