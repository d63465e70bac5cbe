import { afterAll, expect, test } from '@jest/globals'
import { silentLog } from '@base-kv/base/internal'
import { assessHealth } from '@base-kv/health/internal'
import { landscapeOf } from '@base-kv/landscape/internal'
import { type AdminNode, startAdminServer, startLocalAdminServer } from '../src/index.ts'
import { store } from './test-server.ts'

/** Lacks every optional member. Its private fields need the right `this`. */
class EarlyNode {
  readonly #services = new Map([['kv.store', landscapeOf([store])]])
  readonly #lifecycle = {
    obstacles: ['it is the only voter'],
    async stopObstacles() {
      return this.obstacles
    },
  }

  landscapes() {
    return this.#services
  }
  joined() {
    return new Set(this.#services.keys())
  }
  lifecycle() {
    return this.#lifecycle
  }
  health = () => assessHealth({ stores: [], members: [] })
  steering = () => ({})
  pictureAgeMs = () => 0
}

const clock = { monotonicMs: () => 0, wallMs: () => 0 }
const deps = { log: silentLog, clock, node: new EarlyNode() as unknown as AdminNode }
const server = await startAdminServer({ bind: '127.0.0.1:0' }, deps)
afterAll(() => server.close())

test.each([
  ['/readyz', 200, { ready: true }],
  ['/node/can-stop?node=n1', 200, { canStop: false, reasons: ['it is the only voter'] }],
  ['/store/placement', 503, { code: 'TryLater' }],
  ['/store/load?local', 503, { detail: 'this node does not host kv.store' }],
  ['/store/balancer/pins', 404, { detail: 'this node keeps no pins' }],
  ['/kv/a', 501, { detail: 'this node does not serve keys' }],
])('a node without the optional members answers GET %s with %i', async (path, status, body) => {
  const response = await fetch(`http://${server.address}${path}`)
  expect({ status: response.status, body: await response.json() }).toMatchObject({ status, body })
})

test('the local server accepts such a node too', async () => {
  const local = await startLocalAdminServer(deps)
  const { status } = await local.call({ method: 'GET', path: '/node/can-stop?node=n1', body: new Uint8Array(0) })
  await local.close()
  expect(status).toBe(200)
})
