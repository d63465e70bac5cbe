import { expect, jest } from '@jest/globals'
import { openBrokerState } from '@base-kv/state-client'
import { BrokerMonitor, type KnownBroker } from '@base-kv/pubsub'
import { sleep, startNodes, test } from '@base-kv/sim/nodes'

test('a session is counted only until it expires', async () => {
  const tenant = 'home'
  const c = await startNodes(1, { settings: { stores: ['kv.store', 'inbox.store', 'retain.store'] } })
  const { address, admin } = c.named('n1')
  const { inboxes } = openBrokerState({ endpoints: [address] }, c.clientDeps)
  await inboxes.attach({ tenant, client: 'connected', expirySeconds: 5 })
  for (const expirySeconds of [0, 5, 600]) {
    const client = `offline-${expirySeconds}`
    const { session } = await inboxes.attach({ tenant, client, expirySeconds })
    await inboxes.detach({ tenant, client, version: session?.version ?? null })
  }
  using _ = jest.spyOn(BrokerMonitor.prototype, 'list').mockReturnValue([{ id: 'b1', tenant } as KnownBroker])
  expect((await admin.request('/mqtt/tenants')).json).toMatchObject([{ sessions: { count: 4 } }])
  await sleep(6_000)
  expect((await inboxes.listSessions({ tenant })).sessions).toHaveLength(4)
  expect((await admin.request('/mqtt/tenants')).json).toMatchObject([{ sessions: { count: 3 } }])
})
