/** Answers that real nodes give only now and then. */
import { afterEach, describe, expect, test } from '@jest/globals'
import { landscapeOf } from '@base-kv/landscape'
import type { Changed } from '@base-kv/control'
import type { AdminServer } from '../src/index.ts'
import { startTestServer, store } from './test-server.ts'

let server: AdminServer | undefined
afterEach(() => server?.close())

async function ask(path: string, { method = 'GET', body = '', changed = 'accepted' as Changed['kind'] } = {}) {
  server = await startTestServer({ changed })
  const answer = await server.call({ method, path, body: Buffer.from(body) })
  return { status: answer.status, json: JSON.parse(Buffer.from(answer.body).toString()) as unknown }
}

test.each<[Changed['kind'], number, string]>([
  ['overtaken', 409, 'BadVersion'],
  ['notSpread', 504, 'OutcomeUnknown'],
  ['unknownBalancer', 404, 'NotFound'],
])('a change that is %s is answered with %d', async (changed, status, code) => {
  const path = '/store/balancer/enable?store_name=kv.store&balancer_factory_class=b'
  expect(await ask(path, { method: 'PUT', changed })).toMatchObject({ status, json: { status, code } })
})

describe('the plan for a store that the node asked does not have', () => {
  const path = '/store/balancer/plan?store_name=kv.store'
  const idle = [{ balancer: 'a.b.Factory', reason: 'all is well' }]

  test('comes from a node that hosts it', async () => {
    const elsewhere = [
      await startTestServer(),
      await startTestServer({ plan: { landscape: landscapeOf([store]), expected: [], commands: [], idle } }),
    ]
    server = await startTestServer({ others: elsewhere })
    const answer = await server.call({ method: 'GET', path, body: Buffer.alloc(0) })
    for (const one of elsewhere) await one.close()
    expect(answer.status).toBe(200)
    expect(JSON.parse(Buffer.from(answer.body).toString())).toMatchObject({ landscape: [{ id: store.id }], idle })
  })

  test('is not made up when no such node answers', async () => {
    expect(await ask(path)).toMatchObject({
      status: 503,
      json: {
        code: 'TryLater',
        detail: 'no node that hosts kv.store responded',
        hint: 'check that these nodes are running: n1',
      },
    })
  })
})

test('an IPv6 address has no brackets, attributes are shown', async () => {
  const { json } = await ask('/store/landscape?store_name=kv.store')
  expect(json).toEqual([
    { hostId: 'cnVuLTE=', id: store.id, address: '::1', port: 7701, attributes: { zone: 'west', 'node.name': 'n1' } },
  ])
})
