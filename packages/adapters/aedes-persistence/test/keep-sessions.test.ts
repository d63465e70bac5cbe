import { EventEmitter } from 'node:events'
import { expect, test } from '@jest/globals'
import type { BrokerState } from '@base-kv/broker-state'
import { until } from '@base-kv/test-kit'
import { oneInboxStore } from '../../../services/inbox-store/test/one-inbox-store.ts'
import { keepSessions } from '../src/keep-sessions.ts'
import { type ConnectingBroker, SessionVersions } from '../src/session-versions.ts'

test('a quiet client keeps its session while it is connected, and its connection while it has the session', async () => {
  const { at, inboxes } = await oneInboxStore()
  const events = new EventEmitter()
  const versions = new SessionVersions(events as unknown as ConnectingBroker)
  const owned = { tenant: 'mqtt', client: 'phone' }
  const attach = (broker: string) => inboxes.attach({ ...owned, broker, expirySeconds: 10, expiresAttached: true })
  const { session } = await attach('b1')
  let isClosed = false
  versions.attached('phone', session?.version)
  events.emit('client', { id: 'phone', clean: false, close: () => (isClosed = true) })

  const ownedBy = (client: { id: string }) => ({ ...owned, version: versions.of(client) })
  const state = { inboxes } as unknown as BrokerState
  const keeping = keepSessions({ versions, expirySeconds: 0.03, ownedBy }, state)
  // Three times as long as it would stay by itself.
  for (let step = 0; step < 5; step++) {
    at.time.nowMs += 6_000
    await until('it was used', async () => {
      return (await inboxes.getSession(owned)).session?.detachedMs === at.time.nowMs
    })
  }
  expect(isClosed).toBe(false)
  await attach('b2')
  await until('the connection has ended', () => isClosed)
  clearInterval(keeping)
  await at[Symbol.asyncDispose]()
})
