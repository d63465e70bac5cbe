import { expect, test } from '@jest/globals'
import type { v1 } from '@base-kv/protocol'
import { oneInboxStore } from '../../../services/inbox-store/test/one-inbox-store.ts'
import { AedesPersistence } from '../src/index.ts'
import { membersTopic } from '@base-kv/broker-state'

const [tenant, client] = ['mqtt', 'phone']

/** A client with a session, and a broker at which it connects without one. */
async function begin(meanwhile: (inboxes: Awaited<ReturnType<typeof oneInboxStore>>['inboxes']) => Promise<unknown>) {
  const { at, inboxes } = await oneInboxStore()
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
  const close = async () => {
    await persistence.destroy()
    await at[Symbol.asyncDispose]()
  }
  return { persistence, inboxes, removed, member, [Symbol.asyncDispose]: close }
}

test('a client that begins anew has nothing left, also not in its groups', async () => {
  await using at = await begin(async () => {})
  await at.persistence.cleanSubscriptions({ id: client })
  expect((await at.inboxes.getSession({ tenant, client })).session).toBeFalsy()
  expect(at.removed.toSorted()).toEqual([at.member, 'jobs', 'news'].toSorted())
})

test('a session that another broker takes over while its client connects without one here is not ended', async () => {
  await using at = await begin((inboxes) => inboxes.attach({ tenant, client, broker: 'b2' }))
  await expect(at.persistence.cleanSubscriptions({ id: client })).rejects.toThrow('taken over')
  const { session, subscriptions } = await at.inboxes.getSession({ tenant, client })
  expect([session?.broker, subscriptions?.length, at.removed]).toEqual(['b2', 2, []])
})
