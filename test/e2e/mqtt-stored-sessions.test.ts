/** Continues the MQTT sessions of data directories whose brokers were killed. See test/fixtures/write-sessions.ts. */
import { cpSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { openBrokerState, QUEUE_MAX_RAISE } from '@base-kv/state-client'
import { until } from '@base-kv/test-kit'
import { publish } from '../../packages/mqtt/mqtt-engine/test/test-client.ts'
import { fixtureCluster, unpackFixture } from '../fixtures/archive.ts'
import { connectClient, type FrozenSessions, RAISING_BROKER, type Sample } from '../fixtures/open-exchanges.ts'
import { startBroker } from '../harness/broker-process.ts'
import { allStores, TestCluster } from '../harness/cluster.ts'
import { shiftedClock } from '../harness/shifted-clock.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const QUEUE_MAX = 1_000
const OPENED_AFTER_MS = 60_000

test.each(['0.1.0', '0.6.0'])(
  'the QoS 2 exchanges that were open on a node of %s end exactly once',
  async (version) => {
    using archive = temporaryFolder()
    unpackFixture(`${version}/sessions`, archive.path)
    const { writtenAtMs, samples } = JSON.parse(
      readFileSync(join(archive.path, 'expected.json'), 'utf8'),
    ) as FrozenSessions
    const env = { ...allStores, ...shiftedClock(writtenAtMs + OPENED_AFTER_MS) }
    await using nodes = await TestCluster.reserve({ ...fixtureCluster, env })
    cpSync(join(archive.path, 'data'), nodes.dataDir('n1'), { recursive: true })
    nodes.startNode('n1')
    await nodes.ready('n1')

    await using stack = new AsyncDisposableStack()
    const { inboxes } = stack.adopt(openBrokerState({ endpoints: nodes.endpoints }), (state) => state.close())
    const sessionOf = async (client: string) => (await inboxes.getSession({ tenant: 'mqtt', client })).session!
    const raised = samples.some(({ name }) => name === 'raised') ? ['raised-subscriber', 'raised-idle'] : []
    for (const client of raised) expect((await sessionOf(client)).queueMax).toBe(QUEUE_MAX_RAISE + QUEUE_MAX)

    // Under this ID, the broker releases the session of the idle client in its first scan.
    const broker = stack.use(await startBroker(nodes, { flags: ['--id', RAISING_BROKER] }))
    for (const sample of samples) {
      await completeExchanges(broker.port(), sample)
      for (const client of [`${sample.name}-subscriber`, `${sample.name}-absent`])
        await until(`the queue of ${client} is empty`, async () => !(await sessionOf(client)).qos12?.count)
    }
    for (const client of raised)
      await until(`the queueMax of ${client} is lowered`, async () => (await sessionOf(client)).queueMax === QUEUE_MAX)
  },
)

async function completeExchanges(port: number, { name, sentIds: { released, ...unacknowledged } }: Sample) {
  const message = (payload: string, messageId: number, dup = false) =>
    publish(payload, 2, { topic: `${name}/live`, messageId, dup })
  const subscriber = await connectClient(port, `${name}-subscriber`)
  const publisher = await connectClient(port, `${name}-publisher`)
  // The publisher acts as if the second PUBREC had been lost.
  publisher.send({ cmd: 'pubrel', messageId: 1 }, message('sent', 2, true))
  await publisher.expect('pubcomp', 2)
  publisher.send(message('reused', 1), message('last', 2))
  const absent = await connectClient(port, `${name}-absent`)

  for (const client of [subscriber, publisher, absent]) expect(client.received[0]?.sessionPresent).toBe(true)
  expect(await absent.payloadsUpTo('last')).toEqual(['released', 'sent', 'reused', 'last'])
  expect(await subscriber.payloadsUpTo('last')).toEqual([...Object.keys(unacknowledged), 'reused', 'last'])
  // A client recognises a repeated message by its identifier.
  const resent = subscriber.all('publish').slice(0, -2)
  expect(resent).toMatchObject(Object.values(unacknowledged).map((messageId) => ({ messageId, qos: 2, dup: true })))
  const ids = [released, ...subscriber.all('publish').map(({ messageId }) => messageId)]
  const releases = await subscriber.expect('pubrel', ids.length)
  expect(releases.map(({ messageId }) => messageId).toSorted()).toEqual(ids.toSorted())
}
