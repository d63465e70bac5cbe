import { expect } from '@jest/globals'
import { type Inboxes, membersTopic } from '@base-kv/state-client'
import type { v1 } from '@base-kv/protocol'
import { test } from '@base-kv/sim/stores'
import { startInboxes } from '../../../mqtt/inbox-store/test/inbox-cluster.ts'
import { AedesPersistence } from '../src/index.ts'

const [tenant, client] = ['mqtt', 'phone']

/** A persistent session and a broker that is to clean it. `meanwhile` runs after the broker has read the session. */
async function start(meanwhile: (inboxes: Inboxes) => Promise<unknown>) {
  const { inboxes } = await startInboxes()
  const persistence = new AedesPersistence({ endpoints: ['127.0.0.1:1'] })
  const removed: (string | null | undefined)[] = []
  Object.assign(persistence.state.inboxes, inboxes, {
    getSession: async (request: v1.GetSessionRequest.$Properties) => {
      const found = await inboxes.getSession(request)
      await meanwhile(inboxes)
      return found
    },
  })
  persistence.state.routes.remove = async ({ routes }) => {
    removed.push(...(routes ?? []).map(({ filter }) => filter))
    return {}
  }
  const member = membersTopic({ group: 'g', filter: 'jobs', client, ordered: false }, 'jobs')
  const subscriptions = ['news', member].map((filter) => ({ filter, qos: 1 }))
  await inboxes.subscribe({ tenant, client, subscriptions, create: true })
  return { persistence, inboxes, removed, member }
}

test('a clean start removes the session, its routes and its group memberships', async () => {
  const at = await start(async () => {})
  await at.persistence.cleanSubscriptions({ id: client })
  expect((await at.inboxes.getSession({ tenant, client })).session).toBeFalsy()
  expect(at.removed.toSorted()).toEqual([at.member, 'jobs', 'news'].toSorted())
})

test('a clean start does not delete a session that another broker takes over concurrently', async () => {
  const at = await start((inboxes) => inboxes.attach({ tenant, client, broker: 'b2' }))
  await expect(at.persistence.cleanSubscriptions({ id: client })).rejects.toThrow('taken over')
  const { session, subscriptions } = await at.inboxes.getSession({ tenant, client })
  expect([session?.broker, subscriptions?.length, at.removed]).toEqual(['b2', 2, []])
})
