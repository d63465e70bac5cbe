import { once } from 'node:events'
import { get, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { expect, test } from '@jest/globals'
import { createAdminServer } from '../src/admin-server.ts'
import { createMetrics } from '../src/metrics.ts'

test.each([
  ['127.0.0.1:2273', true],
  ['localhost:2273', true],
  ['page.example:2273', false],
])('the metrics under the host name %s name clients: %s', async (host, namesClients) => {
  const metrics = createMetrics()
  metrics.countOverflow('door-lock-7', 'queue')
  await using server = createAdminServer({
    id: 'b1',
    problem: async () => null,
    metrics: async (names) => ({ type: 'text/plain', body: await metrics.render(names) }),
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const request = get({ host: '127.0.0.1', port, path: '/metrics', headers: { host }, agent: false })
  const [response] = (await once(request, 'response')) as [IncomingMessage]
  const body = await text(response)
  expect(body).toContain('base_kv_mqtt_ready')
  expect(body.includes('door-lock-7')).toBe(namesClients)
})
