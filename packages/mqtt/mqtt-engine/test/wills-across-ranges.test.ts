import { expect } from '@jest/globals'
import { compareKeys, KvError } from '@base-kv/base'
import { type BrokerState, Inboxes } from '@base-kv/state-client'
import { test } from '@base-kv/sim/stores'
import { entityKey, nameText } from '@base-kv/topics'
import { startInboxes } from '../../inbox-store/test/inbox-cluster.ts'
import type { Packet } from '../src/packets/packet.ts'
import { toBytes } from '../src/packets/packet-bytes.ts'
import { type PublishingBroker, Wills } from '../src/sessions/wills.ts'

const tenant = 'mqtt'

test('a scan continues past an unavailable range, and does not treat the wills in it as published', async () => {
  const { service, inboxes } = await startInboxes()
  const [start, end] = [entityKey(tenant, nameText('h')), entityKey(tenant, nameText('q'))]
  for (const splitKey of [start, end]) await service.split(splitKey)
  let isDown = false
  const state = {
    inboxes: new Inboxes({
      ...service.caller,
      async call(call) {
        const isInRange = compareKeys(start, call.key) <= 0 && compareKeys(call.key, end) < 0
        if (isDown && isInRange) throw new KvError('TryLater', 'no majority')
        return service.caller.call(call)
      },
    }),
  } as BrokerState
  const putWill = (client: string, broker: string) =>
    inboxes.putWill({ tenant, client, broker, packet: toBytes({ topic: client }) })
  for (const client of ['ann', 'kim', 'zoe']) await putWill(client, 'dead')

  const published: (string | undefined)[] = []
  let isClosed = false
  const broker: PublishingBroker = {
    topicLevelsMax: 3,
    authorizePublish: (_client, _packet, done) => done(),
    publish({ topic }: Packet, _client, done) {
      published.push(topic)
      done()
    },
  }
  const orphans = { remainingDelayMs: async () => 0, closeWithoutWill: () => (isClosed = true), failed() {} }
  const detector = { liveBrokers: [], isSteady: true, isDead: (name: string) => name === 'dead' }
  const wills = new Wills({ tenant, broker: { id: 'heir' }, detector }, state)
  await wills.put('leo', { topic: 'leo' })
  isDown = true
  await expect(wills.publishAbandoned(broker, orphans)).rejects.toThrow('no majority')
  expect([published, isClosed]).toEqual([['ann', 'zoe'], false])
  isDown = false
  await wills.publishAbandoned(broker, orphans)
  expect([published, isClosed]).toEqual([['ann', 'zoe', 'kim'], false])
})
