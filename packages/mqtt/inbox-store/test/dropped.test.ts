/** A message that does not fit in its queue is counted once, however many replicas drop it. */
import { expect } from '@jest/globals'
import { Inboxes } from '@base-kv/state-client'
import { converged, test } from '@base-kv/sim/stores'
import { defaultTopicLimits } from '@base-kv/topics'
import { startService } from '../../service-common/test/service-cluster.ts'
import { Backlogs, type DroppedMessages, InboxCoprocessor, inboxDefaults } from '../src/index.ts'

test('only the leader counts dropped messages', async () => {
  const options = { topics: defaultTopicLimits, ...inboxDefaults, queueMax: 1 }
  const counts = new Map<string, DroppedMessages>()
  const { cluster, caller } = await startService(
    'inbox.store',
    ({ clock }, { name }) => {
      const dropped = { oldest: 0, newest: 0 }
      counts.set(name, dropped)
      return new InboxCoprocessor(options, { clock, dropped, backlogs: new Backlogs() })
    },
    3,
  )
  const leader = await cluster.leader()
  const messages = [1, 2, 3].map(() => ({ topic: 'x', packet: Buffer.from('p') }))
  const targets = [{ client: 'c', messages: [0, 1, 2] }]
  await new Inboxes(caller).insert({ tenant: 't', create: true, messages, targets })
  await converged(cluster)
  const none = { oldest: 0, newest: 0 }
  const expected = cluster.nodes.map(({ name }) => [name, name === leader.name ? { oldest: 0, newest: 2 } : none])
  expect(Object.fromEntries(counts)).toEqual(Object.fromEntries(expected))
})

test('only the leader names the clients whose oldest message is dropped', async () => {
  const named: string[] = []
  const droppedOldest = (...report: unknown[]): void => void named.push(report.join(' '))
  const options = { topics: defaultTopicLimits, ...inboxDefaults }
  const { cluster, caller } = await startService(
    'inbox.store',
    ({ clock }) => new InboxCoprocessor(options, { clock, droppedOldest, backlogs: new Backlogs() }),
    3,
  )
  const inboxes = new Inboxes(caller)
  for (const queueMax of [1, 2])
    await inboxes.attach({ tenant: 't', client: `c${queueMax}`, queueMax, dropOldest: true })
  const targets = ['c1', 'c2', 'c1'].map((client) => ({ client, messages: [0, 1] }))
  await inboxes.insert({ tenant: 't', messages: [{ topic: 'x' }, { topic: 'y' }], targets })
  await converged(cluster)
  expect(named).toEqual(['t c1 3'])
})
