/** The admin API on real processes: members, replicas and every kind of rejection. */
import { connect } from 'node:net'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { Ajv2020 } from 'ajv/dist/2020.js'
import { until } from '@base-kv/test-kit'
import { adminCall, type AdminRequest } from '../harness/admin-call.ts'
import { still, TestCluster } from '../harness/cluster.ts'

interface StoreJson {
  readonly hostId: string
  readonly id: string
  readonly port: number
}

interface RangeJson {
  readonly id: string
  readonly ver: number
  readonly boundary: Readonly<Record<string, string | null>>
  readonly role: string
  readonly clusterConfig: { readonly voters: readonly string[] }
}

interface OpenApi {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>
  readonly components: { readonly schemas: { readonly Problem: object } }
}

interface Operation {
  readonly responses: { readonly '200': { readonly content: Readonly<Record<string, { readonly schema: object }>> } }
}

const kvStore = { store_name: 'kv.store' }
const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/

let cluster: TestCluster
let admins: string[]

beforeAll(async () => {
  cluster = await TestCluster.start({ env: still })
  admins = cluster.nodes().map(({ admin }) => admin)
  await cluster.kv.split({ key: Buffer.from('6d00ff', 'hex') })
  await untilTwoRanges()
})
afterAll(() => cluster?.close())

const ask = <Json>(path: string, given: AdminRequest = {}, at = 0) => adminCall<Json>(admins[at] ?? '', path, given)

const landscape = async (at = 0) => (await ask<StoreJson[]>('/store/landscape', { headers: kvStore }, at)).json

/** Waits for the state that every test starts from and restores: each node knows two ranges with three voters. */
async function untilTwoRanges(): Promise<void> {
  await cluster.replicated()
  await until('every node knows two ranges on every store', async () => {
    for (const at of admins.keys()) {
      const stores = await landscape(at)
      for (const { id } of stores) {
        const { json } = await ask<RangeJson[]>('/store/ranges', { headers: { ...kvStore, store_id: id } }, at)
        if (json.map(({ clusterConfig }) => clusterConfig.voters.length).join() !== '3,3') return false
      }
      if (stores.length !== 3) return false
    }
    return true
  })
}

/** The response of every node, once they agree. */
async function agreed(path: string, headers = {}): Promise<string> {
  return until(`all nodes answer ${path} alike`, async () => {
    const texts = await Promise.all(admins.map(async (_, at) => (await ask(path, { headers }, at)).text))
    return new Set(texts).size === 1 && texts[0]
  })
}

describe('the cluster', () => {
  test('the landscape has each store, as the specification shows it', async () => {
    const { status, headers, json } = await ask<StoreJson[]>('/store/landscape', { headers: kvStore })
    expect(status).toBe(200)
    expect(headers.get('content-type')).toBe('application/json')
    expect(headers.get('x-picture-age-ms')).toMatch(/^\d+$/)
    expect(json).toEqual(
      json.map(() => ({
        hostId: expect.stringMatching(/^[A-Za-z0-9+/]+=*$/),
        id: expect.stringMatching(UUID),
        address: '127.0.0.1',
        port: expect.any(Number),
        attributes: { 'node.name': expect.stringMatching(/^n\d$/) },
      })),
    )
    expect(json.map(({ port }) => port).sort()).toEqual([1, 2, 3].map((i) => cluster.basePort + i))
  })

  test('a store shows its ranges, keys readable and exact', async () => {
    const [store] = await landscape()
    const headers = { ...kvStore, store_id: store?.id ?? '' }
    const { ver } = await cluster.range()
    const ranges = await until('the landscape has the current version', async () => {
      const { json } = await ask<RangeJson[]>('/store/ranges', { headers })
      return json[0]?.ver === ver && json
    })
    const ids = (await landscape()).map(({ id }) => id)
    const [left, right] = ranges
    expect(left).toEqual({
      id: expect.stringMatching(/^\d+_0$/),
      ver,
      boundary: { startKey: null, startKeyBase64: null, endKey: 'm0x000xFF', endKeyBase64: 'bQD/' },
      state: 'Normal',
      role: expect.stringMatching(/^(Leader|Follower)$/),
      clusterConfig: { voters: expect.any(Array), learners: [], nextVoters: [], nextLearners: [] },
    })
    expect(left?.clusterConfig.voters.toSorted()).toEqual(ids)
    expect(right?.boundary).toEqual({ startKey: 'm0x000xFF', startKeyBase64: 'bQD/', endKey: null, endKeyBase64: null })
  })

  test('every node gives the same answers', async () => {
    expect(JSON.parse(await agreed('/stores'))).toEqual(['kv.store'])
    await agreed('/store/landscape', kvStore)
    for (const { id } of await landscape()) await agreed('/store/ranges', { ...kvStore, store_id: id })
  })

  test('members are listed with their processes, including the responding one', async () => {
    const pids = cluster.nodes().map(({ pid }) => pid)
    const hosts = (await landscape()).map(({ hostId }) => hostId)
    const locals = new Set<string>()
    for (const [at] of admins.entries()) {
      const { json } = await ask<{ nodes: { id: string; pid: number }[]; local: string }>('/cluster', {}, at)
      expect(json).toMatchObject({ env: `test-${cluster.basePort}` })
      expect(json.nodes.map(({ pid }) => pid).sort()).toEqual(pids.toSorted())
      expect(json.nodes.map(({ id }) => id).sort()).toEqual(hosts.toSorted())
      locals.add(json.local)
    }
    expect([...locals].sort()).toEqual(hosts.toSorted())
  })

  test('arguments are also read from the query, and the request ID is echoed', async () => {
    const [store] = await landscape()
    const query = await ask<{ id: string }[]>(
      `/store/ranges?store_name=kv.store&store_id=${store?.id}&req_id=from%20query`,
    )
    const headers = { ...kvStore, store_id: store?.id ?? '', req_id: '115' }
    const header = await ask<{ id: string }[]>('/store/ranges', { headers })
    expect(query.status).toBe(200)
    expect(query.json.map(({ id }) => id)).toEqual(header.json.map(({ id }) => id))
    expect(query.headers.get('req_id')).toBe('from query')
    expect(header.headers.get('req_id')).toBe('115')
    expect((await ask('/stores')).headers.get('req_id')).toMatch(/^\d+$/)
  })
})

describe('ranges', () => {
  interface Changed {
    readonly id: string
    readonly ver: number
  }
  const change = (what: string, body: object) =>
    ask<Changed>(`/store/range/${what}`, { method: 'PUT', body: JSON.stringify(body) })

  test('are split, moved, led and merged as on the command line', async () => {
    const { ver } = await cluster.range()
    const split = await change('split', { key: 'hex:6100' })
    // A split increments the upper 32 bits of the version.
    expect([split.status, Math.floor(split.json.ver / 2 ** 32)]).toEqual([200, Math.floor(ver / 2 ** 32) + 1])
    const { id: left } = split.json
    expect(await change('replicas', { range: left, voters: ['n1', 'n2'], learners: 'n3' })).toMatchObject({
      status: 200,
    })
    const route = await until('the landscape has heard of it', async () => {
      const { json } = await ask<{ range: { clusterConfig: object }; leader: { port: number } }>(
        '/store/routes?store_name=kv.store&key=a',
      )
      // If n3 led, it hands over after it has become a learner.
      return /"learners":\["/.test(JSON.stringify(json)) && json.leader.port !== cluster.basePort + 3 && json
    })
    const leads = route.leader.port - cluster.basePort
    const next = leads === 1 ? 'n2' : 'n1'
    expect(await change('transfer', { key: 'a', to: next })).toMatchObject({ status: 200, json: { id: left } })
    await until('the route leads there', async () => {
      const { json } = await ask<typeof route>('/store/routes?key=a')
      return `n${json.leader.port - cluster.basePort}` === next
    })
    expect(await change('merge', { key: 'hex:6100' })).toMatchObject({ status: 200, json: { id: left } })
    expect(await cluster.ranges()).toHaveLength(2)
    await cluster.kv.changeReplicas({ rangeId: left, voters: cluster.names, learners: [] })
    await untilTwoRanges()
  })

  test.each<[string, object, number, RegExp]>([
    ['split', {}, 400, /missing field "key"/],
    ['split', { key: 'hex:6d00ff' }, 400, /first key/],
    ['split', { key: 'a', rang: '1_1' }, 400, /unknown field "rang"/],
    ['split', { key: 'a', range: '7_7' }, 404, /no range 7_7/],
    ['transfer', { to: 'n1' }, 400, /there are 2 ranges/],
    ['merge', { key: 'q' }, 400, /no range begins at "q"/],
    ['merge', { left: 'LEFT' }, 400, /missing field "right"/],
    ['recover', { store: 'n1', 'accept-data-loss': false, lost: [] }, 400, /may lose/],
    ['recover', { range: 'LEFT', store: 'n1', acceptDataLoss: true, lost: ['n2'] }, 400, /has a leader/],
  ])('%s %j is refused', async (what, body, status, detail) => {
    const { id } = await cluster.range()
    const answer = await change(what, JSON.parse(JSON.stringify(body).replace('LEFT', id)) as object)
    expect(answer).toMatchObject({ status, json: { detail: expect.stringMatching(detail) } })
  })
})

test('the document describes every answer', async () => {
  const { json: document } = await ask<OpenApi>('/openapi.json')
  const [store] = await landscape()
  const headers = {
    ...kvStore,
    store_id: store?.id ?? '',
    balancer_factory_class: 'replica-count',
    key: 'a',
    node: 'n1',
  }
  await ask('/store/balancer/rules', { method: 'PUT', headers, body: '{"votersPerRange":3}' })
  const ajv = new Ajv2020({ strict: false })
  for (const [path, operations] of Object.entries(document.paths)) {
    // http-keys.test.ts covers the value and the event stream, which are not JSON.
    // mqtt-operators.test.ts has a broker with clients.
    if (!operations.get || ['/kv/{key}', '/watch', '/mqtt/client', '/mqtt/clients'].includes(path)) continue
    const answer = await ask(path, { headers })
    const [[type, { schema }] = ['', { schema: {} }]] = Object.entries(operations.get.responses['200'].content)
    expect({ path, status: answer.status, type: answer.headers.get('content-type') }).toEqual({
      path,
      status: 200,
      type,
    })
    const fits = ajv.validate({ ...schema, components: document.components }, answer.json ?? answer.text)
    expect({ path, fits, errors: ajv.errors }).toEqual({ path, fits: true, errors: null })
  }
  const problem = await ask('/store/landscape')
  expect(ajv.validate(document.components.schemas.Problem, problem.json)).toBe(true)
})

test('reads and writes are counted by the node that executes them', async () => {
  const counted = async (what: string): Promise<number> => {
    const texts = await Promise.all(admins.map(async (_, at) => (await ask('/metrics', {}, at)).text))
    const line = new RegExp(`^base_kv_${what}_total\\{store="kv.store"\\} (\\d+)$`, 'm')
    return texts.reduce((sum, text) => sum + Number(line.exec(text)?.[1]), 0)
  }
  const [reads, writes] = [await counted('reads'), await counted('writes')]
  await cluster.kv.put('counted', 'once')
  expect([await counted('reads'), await counted('writes')]).toEqual([reads, writes + 1])
  await cluster.kv.get('counted')
  expect([await counted('reads'), await counted('writes')]).toEqual([reads + 1, writes + 1])
})

test('metrics are in the Prometheus format, and their number does not grow with the ranges', async () => {
  const { text } = await ask('/metrics')
  const lines = text.split('\n').filter((line) => line !== '' && !line.startsWith('# '))
  for (const line of lines) expect(line).toMatch(/^[a-z_]+(\{([a-z]+="[^"]*",?)+\})? [-0-9.e+]+$/)
  expect(lines).toContain('base_kv_ranges{store="kv.store"} 2')
  expect(lines).toContain('base_kv_members{state="alive"} 3')
  expect(Number(/process_resident_memory_bytes (\d+)/.exec(text)?.[1])).toBeGreaterThan(1e7)
  await cluster.kv.split({ key: 'q' })
  const after = await until('n1 has three ranges', async () => {
    const answer = await ask('/metrics')
    return answer.text.includes('base_kv_ranges{store="kv.store"} 3') && answer.text
  })
  expect(after.split('\n')).toHaveLength(text.split('\n').length)
  await cluster.ok(['range', 'merge', '--key', 'q'], { inProcess: true })
  await untilTwoRanges()
})

describe('refusals', () => {
  const large = { method: 'PUT', body: 'x'.repeat(256 * 1024 + 1) }
  test.each<[string, string, AdminRequest, number, string]>([
    ['no store_name', '/store/landscape', {}, 400, 'header not found: store_name'],
    ['an empty one', '/store/landscape?store_name=', {}, 400, 'header not found: store_name'],
    ['no store_id', '/store/ranges', { headers: kvStore }, 400, 'header not found: store_id'],
    ['an unknown store', '/store/landscape?store_name=nobody', {}, 404, 'Service not found: nobody'],
    ['its ranges', '/store/ranges?store_name=nobody&store_id=1', {}, 404, 'Store not found: nobody'],
    ['a store server', '/store/ranges?store_id=1', { headers: kvStore }, 404, 'Store server not found: 1'],
    ['an unknown path', '/store/landscapes', { headers: kvStore }, 404, 'unknown path /store/landscapes'],
    ['an unknown path with a body', '/nothing', { method: 'PUT', body: '{' }, 404, 'unknown path /nothing'],
    ['a path that is none', '/%zz', {}, 400, "'/%zz' is not a valid url component"],
    [
      'a wrong method',
      '/store/landscape',
      { ...large, headers: kvStore },
      405,
      '/store/landscape does not support PUT',
    ],
  ])('%s', async (_, path, given, status, detail) => {
    const answer = await ask(path, { ...given, headers: { ...given.headers, req_id: 'r1' } })
    expect(answer.headers.get('content-type')).toBe('application/problem+json')
    expect(answer.headers.get('req_id')).toBe('r1')
    expect(answer.json).toEqual({
      type: 'about:blank',
      title: expect.any(String),
      status,
      code: expect.any(String),
      detail,
      hint: expect.any(String),
      reqId: 'r1',
    })
    expect(answer.status).toBe(status)
    expect(answer.headers.get('allow')).toBe(status === 405 ? 'GET, HEAD' : null)
  })

  test('a request that is not HTTP gets an error, and the node keeps serving', async () => {
    const { port } = new URL(`http://${admins[0]}`)
    const socket = connect(Number(port), '127.0.0.1', () => socket.end('hello\r\n\r\n'))
    let said = ''
    for await (const bytes of socket) said += String(bytes)
    expect(said).toMatch(/^HTTP\/1.1 400 Bad Request\r\ncontent-type: application\/problem\+json\r\n/)
    expect(await ask('/healthz')).toMatchObject({ status: 200, json: { status: 'ok' } })
  })
})

describe('health', () => {
  test('strict readiness succeeds and lists no range', async () => {
    const ready = await until('all ranges are led', async () => {
      const answer = await ask('/readyz?strict')
      return answer.status === 200 && answer.json
    })
    expect(ready).toEqual({ ready: true, leaderless: [], leaderlessCount: 0 })
  })

  test('a node is live but not ready before bootstrap; a port in use is named', async () => {
    await using unformed = await TestCluster.reserve()
    const node = unformed.startNode('n1')
    // The configuration names no admin address, so this is the default.
    const admin = unformed.adminAddress('n1')
    await until('it is alive', async () => (await adminCall(admin, '/healthz')).status === 200)
    const answer = await until('it reports that it has not joined', async () => {
      const { status, json } = await adminCall<{ detail: string }>(admin, '/readyz')
      return status === 503 && /not joined yet: kv.store/.test(json.detail) && json
    })
    expect(answer).toMatchObject({ code: 'TryLater', hint: expect.stringContaining('bootstrap.expect') })

    const other = await unformed.startNode('n2', { env: { BASE_KV_ADMIN_BIND: admin } }).ended
    expect(other).toMatchObject({ code: 78, stderr: expect.stringContaining(`port ${admin.split(':')[1]} is taken`) })
    expect(other.stderr).toContain('set admin.bind')
    node.child.kill('SIGTERM')
    expect((await node.ended).code).toBe(0)
  })
})
