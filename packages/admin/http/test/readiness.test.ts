import { afterEach, expect, test } from '@jest/globals'
import { rangeId, shortRangeId } from '@base-kv/base'
import { assessHealth } from '@base-kv/health'
import { landscapeOf, type RangeDescriptor } from '@base-kv/landscape'
import type { AdminServer } from '../src/index.ts'
import { startTestServer, store } from './test-server.ts'

let server: AdminServer
afterEach(() => server.close())

const id = rangeId(1n, 0n)

/** Asks a node whose health check finds no problem, and whose only replica has `role` according to gossip. */
async function ask(path: string, role: RangeDescriptor['role']) {
  const stores = [{ ...store, ranges: [{ id, role } as RangeDescriptor] }]
  server = await startTestServer({
    overrides: {
      joined: () => new Set(['kv.store']),
      landscapes: () => new Map([['kv.store', { ...landscapeOf([store]), stores }]]),
      health: () => ({ ...assessHealth({ stores: [], members: [] }), problems: [] }),
    },
  })
  const { status, body } = await server.call({ method: 'GET', path, body: Buffer.alloc(0) })
  return { status, json: JSON.parse(Buffer.from(body).toString()) as unknown }
}

test('plain readiness succeeds and lists a leaderless range', async () => {
  expect(await ask('/readyz', 'Follower')).toEqual({
    status: 200,
    json: { ready: true, leaderless: [id], leaderlessCount: 1 },
  })
})

test('strict readiness fails for every range that plain readiness lists', async () => {
  expect(await ask('/readyz?strict', 'Follower')).toMatchObject({
    status: 503,
    json: { detail: `1 ranges have no leader: ${shortRangeId(id)}` },
  })
})

test('strict readiness succeeds when every range has a leader', async () => {
  expect(await ask('/readyz?strict', 'Leader')).toMatchObject({ status: 200, json: { leaderlessCount: 0 } })
})
