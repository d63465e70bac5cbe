/** Balancer overrides through the admin API: refusals, concurrent operators, and nodes that crash or hang. */
import { expect } from '@jest/globals'
import { type AdminRequest, type ClusterNode, type NodeCluster, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

const RULES = '/store/balancer/rules'
const REPLICAS = 'org.apache.bifromq.kv.store.balance.ReplicaCntBalancerFactory'
const replicas = { store_name: 'kv.store', balancer_factory_class: 'replica-count' }

async function startThree() {
  const c = await startNodes(3)
  for (const node of c.nodes) await until(async () => (await node.admin.request('/readyz?strict')).status === 200)
  return { c, n1: c.named('n1'), n2: c.named('n2'), n3: c.named('n3') }
}

const get = (node: ClusterNode) => node.admin.request(RULES, { headers: replicas })

const put = (node: ClusterNode, rules: object) =>
  node.admin.request(RULES, { method: 'PUT', headers: replicas, body: JSON.stringify(rules) })

/** Waits until every running node returns exactly these overrides. */
const untilAllHave = (c: NodeCluster, rules: object) =>
  until(`all nodes have ${JSON.stringify(rules)}`, async () => {
    await sleep(100)
    for (const node of c.running) expect((await get(node)).text).toBe(JSON.stringify(rules))
    return true
  })

/** Waits until every running node reports that the balancer of every running store uses this value. */
const untilAllUse = (c: NodeCluster, replaceDeadAfterMs: number) =>
  until(`all balancers use ${replaceDeadAfterMs}`, async () => {
    await sleep(250)
    const headers = { ...replicas, balancer_factory_class: REPLICAS }
    for (const node of c.running) {
      const { json } = await node.admin.request<Record<string, object>>('/store/balancer', { headers })
      expect(Object.values(json[REPLICAS]!)).toMatchObject(c.running.map(() => ({ loadRules: { replaceDeadAfterMs } })))
    }
    return true
  })

const large = 'x'.repeat(256 * 1024 + 1)
const refusals: [string, AdminRequest, number, RegExp][] = [
  ['no balancer', { headers: { store_name: 'kv.store' } }, 400, /^header not found: balancer_factory_class$/],
  ['an unknown store', { headers: { ...replicas, store_name: 'none' } }, 404, /^Store not found: none$/],
  ['an unknown balancer', { headers: { ...replicas, balancer_factory_class: 'x' } }, 404, /^Balancer not found: x$/],
  [
    'a method of Object as the balancer',
    { headers: { ...replicas, balancer_factory_class: 'toString' } },
    404,
    /toString$/,
  ],
  ['no body', {}, 400, /empty/],
  ['half a body', { body: '{"votersPerRange": 1' }, 400, /not valid JSON/],
  ['NaN', { body: '{"votersPerRange": NaN}' }, 400, /not valid JSON/],
  ['a list', { body: '[1]' }, 400, /not a JSON object/],
  ['a string', { body: '"1"' }, 400, /not a JSON object/],
  ['a body over 256 KiB', { body: `{"a":"${large}"}` }, 413, /larger than 262144 bytes/],
  ['a body of 10 MiB', { body: large.repeat(40) }, 413, /larger than 262144 bytes/],
  ['an even number of voters', { body: '{"votersPerRange":2}' }, 422, /^votersPerRange is 2; expected an odd /],
  ['a wrong type', { body: '{"votersPerRange":"three"}' }, 422, /^votersPerRange is "three"; expected an odd /],
  [
    'too many voters',
    { body: '{"votersPerRange":1000000001}' },
    422,
    /^votersPerRange is 1000000001; expected an odd /,
  ],
  ['infinitely many learners', { body: '{"learnersPerRange":1e999}' }, 422, /^learnersPerRange is Infinity; expected /],
  ['an unknown rule beside a valid one', { body: '{"votersPerRange":1,"x":1}' }, 422, /^x is 1; expected one of /],
  ['__proto__ as a rule', { body: '{"__proto__":{"a":1}}' }, 422, /^__proto__ is /],
]

test('invalid rules are refused, and nothing changes', async () => {
  const { c, n1 } = await startThree()
  for (const [what, request, status, detail] of refusals) {
    const response = await n1.admin.request(RULES, { method: 'PUT', headers: replicas, ...request })
    expect({ what, ...response }).toMatchObject({
      what,
      status,
      headers: { 'content-type': 'application/problem+json' },
      json: { status, detail: expect.stringMatching(detail) },
    })
    for (const node of c.nodes) expect({ what, ...(await get(node)) }).toMatchObject({ what, status: 404 })
  }
})

test('disabling and enabling a balancer creates no rules', async () => {
  const node = (await startNodes(1)).named('n1')
  const set = (action: string, body: string) =>
    node.admin.request(`/store/balancer/${action}`, { method: 'PUT', headers: replicas, body })
  expect(await set('disable', '')).toMatchObject({ status: 200, json: {} })
  expect(await set('enable', '""')).toMatchObject({ status: 200, json: {} })
  expect(await get(node)).toMatchObject({ status: 404 })
})

test('rules are merged key by key; null removes one, and DELETE removes all', async () => {
  const { c, n1, n2, n3 } = await startThree()
  await put(n1, { votersPerRange: 1 })
  await put(n2, { learnersPerRange: 0 })
  await untilAllHave(c, { learnersPerRange: 0, votersPerRange: 1 })
  expect(await put(n3, { votersPerRange: null })).toMatchObject({ status: 200 })
  await untilAllHave(c, { learnersPerRange: 0 })
  expect(await n1.admin.request(RULES, { method: 'DELETE', headers: replicas })).toMatchObject({
    status: 200,
    json: {},
  })
  for (const node of c.nodes) await until(async () => (await get(node)).text.includes('No rules override is set'))
})

test('of two concurrent changes on two nodes, the same one wins everywhere, and the other gets 409', async () => {
  const { c, n1, n2 } = await startThree()
  let conflicts = 0
  for (let round = 0; round < 20; round++) {
    const values = [70_000 + round, 80_000 + round] as const
    const responses = await Promise.all([
      put(n1, { replaceDeadAfterMs: values[0] }),
      sleep(round / 4).then(() => put(n2, { replaceDeadAfterMs: values[1] })),
    ])
    expect(['200,200', '200,409', '409,200']).toContain(responses.map(({ status }) => status).join())
    const winner = await until('all nodes have the same rules', async () => {
      const [first, ...others] = await Promise.all(c.nodes.map(get))
      return others.every(({ text }) => text === first!.text) && (JSON.parse(first!.text).replaceDeadAfterMs as number)
    })
    expect(values).toContain(winner)
    const loser = responses.findIndex(({ status }) => status === 409)
    if (loser >= 0) {
      conflicts++
      expect(winner).not.toBe(values[loser])
      const problem = { code: 'BadVersion', status: 409, detail: expect.stringContaining('superseded') }
      expect(responses[loser]!.json).toMatchObject(problem)
    }
    if (round === 19) await untilAllUse(c, winner)
  }
  expect(conflicts).toBeGreaterThan(0)
})

test('a change survives the crash of the node that acknowledged it, and a restart of all nodes', async () => {
  const { c, n1 } = await startThree()
  const rules = { learnersPerRange: 0, replaceDeadAfterMs: 90_000 }
  expect(await put(n1, rules)).toMatchObject({ status: 200 })
  n1.crash()
  await untilAllHave(c, rules)
  await untilAllUse(c, 90_000)
  await n1.start()
  await untilAllHave(c, rules)
  await Promise.all(c.nodes.map((node) => node.stop()))
  await Promise.all(c.nodes.map((node) => node.start()))
  await untilAllUse(c, 90_000)
})

test('a change that no second node confirms has an unknown outcome, and is not undone', async () => {
  const { c, n1 } = await startThree()
  for (const node of c.others(n1)) node.pause()
  const startMs = performance.now()
  const response = await put(n1, { votersPerRange: 1 })
  expect(performance.now() - startMs).toBeLessThan(4_000)
  expect(response).toMatchObject({ status: 504, json: { code: 'OutcomeUnknown', detail: expect.any(String) } })
  for (const node of c.others(n1)) node.resume()
  await untilAllHave(c, { votersPerRange: 1 })
})
