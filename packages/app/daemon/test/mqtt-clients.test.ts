import { expect, test } from '@jest/globals'
import { MqttClients } from '../src/admin/mqtt-clients.ts'

test.each([
  { pageMs: 50, pages: 20 },
  { pageMs: 1_000, pages: 1 },
])('a page of clients reads $pages pages of offline sessions that take $pageMs ms', async ({ pageMs, pages }) => {
  let count = 0
  const listSessions = async () => ({ sessions: [{ client: `c${++count}`, session: {} }], next: Buffer.from('more') })
  const clients = new MqttClients({
    inboxes: () => ({ listSessions }),
    monitor: { list: () => [] },
    clock: { monotonicMs: () => count * pageMs },
  })
  expect(await clients.list('tenant', '', 100)).toEqual({ clients: [], next: `c${pages}` })
})
