/**
 * The specification's page on load balancing, section by section, as a reader would type it: arguments as headers, bodies as
 * curl sends them, answers as the page shows them.
 */
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { adminCall } from '../harness/admin-call.ts'
import { allStores, TestCluster } from '../harness/cluster.ts'

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/

interface RangeJson {
  readonly clusterConfig: { readonly voters: readonly string[] }
}

type States = Record<string, Record<string, { disable: boolean; loadRules: Record<string, number>; hlc: string }>>

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.start({ env: allStores })
})
afterAll(() => cluster?.close())

/** The line of the page, sent to one node; a body as `curl -d` sends it. */
async function curl<Json>(request: string, headers: Record<string, string>, body?: string, at = 'n1') {
  const [method = '', path = ''] = request.split(' ')
  const form = { 'content-type': 'application/x-www-form-urlencoded' }
  return adminCall<Json>(cluster.node(at).admin, path, {
    method,
    headers: { ...headers, ...(body === undefined ? {} : form) },
    ...(body === undefined ? {} : { body }),
  })
}

function serviceOf(storeName: string) {
  const className = `org.apache.bifromq.${storeName}.balance.ReplicaCntBalancerFactory`
  const balancer = { store_name: storeName, balancer_factory_class: className }

  const stores = async () =>
    (await curl<{ id: string }[]>('GET /store/landscape', { store_name: storeName })).json.map(({ id }) => id)

  /** As every store says, on every node. */
  async function untilAll(what: string, holds: (state: States[string][string]) => boolean): Promise<void> {
    const ids = await stores()
    await until(what, async () => {
      const answers = await Promise.all(
        cluster
          .nodes()
          .map(async ({ name }) => (await curl<States>('GET /store/balancer', balancer, undefined, name)).json),
      )
      return answers.every((json) => ids.every((id) => json[className]?.[id] && holds(json[className][id])))
    })
  }

  async function untilVoters(count: number): Promise<void> {
    await until(`the only range has ${count} voters`, async () => {
      const lists = await Promise.all(
        (await stores()).map(async (id) => {
          return (await curl<RangeJson[]>('GET /store/ranges', { store_name: storeName, store_id: id })).json
        }),
      )
      const ranges = lists.flat()
      return (
        lists.every((list) => list.length <= 1) &&
        ranges.length >= count &&
        ranges.every((one) => one.clusterConfig.voters.length === count)
      )
    })
  }

  return { storeName, className, balancer, stores, untilAll, untilVoters }
}

/** The services are independent, so one test checks all of them concurrently. It leaves each with one range of three voters. */
function testEachService(name: string, check: (service: ReturnType<typeof serviceOf>) => Promise<void>): void {
  test(name, async () => {
    const checks = allStores.BASE_KV_STORES.split(',').map((store) =>
      check(serviceOf(store)).catch((cause: unknown) => {
        throw new Error(`failed for ${store}`, { cause })
      }),
    )
    await Promise.allSettled(checks)
    await Promise.all(checks)
  })
}

testEachService('get store landscape', async ({ storeName }) => {
  const { status, json } = await curl<unknown[]>('GET /store/landscape', { store_name: storeName })
  expect(status).toBe(200)
  expect(json).toHaveLength(3)
  for (const store of json) {
    expect(store).toEqual({
      hostId: expect.stringMatching(/^[A-Za-z0-9+/]+=*$/),
      id: expect.stringMatching(UUID),
      address: '127.0.0.1',
      port: expect.any(Number),
      attributes: { 'node.name': expect.stringMatching(/^n\d$/) },
    })
  }
})

testEachService('get range placement in a store', async ({ storeName, stores, untilVoters }) => {
  const ids = await stores()
  await untilVoters(3)
  const { status, json } = await curl<RangeJson[]>('GET /store/ranges', {
    store_name: storeName,
    store_id: ids[0] ?? '',
  })
  expect(status).toBe(200)
  expect(json).toEqual([
    {
      id: expect.stringMatching(/^\d+_\d+$/),
      ver: expect.any(Number),
      boundary: { startKey: null, startKeyBase64: null, endKey: null, endKeyBase64: null },
      state: 'Normal',
      role: expect.stringMatching(/^(Leader|Follower)$/),
      clusterConfig: { voters: expect.any(Array), learners: [], nextVoters: [], nextLearners: [] },
    },
  ])
  expect(json[0]?.clusterConfig.voters.toSorted()).toEqual(ids)
})

testEachService('disable and enable the balancer instances', async ({ balancer, untilAll }) => {
  expect(await curl('PUT /store/balancer/disable', balancer)).toMatchObject({ status: 200, json: {} })
  await untilAll('it is disabled everywhere', ({ disable }) => disable)
  expect(await curl('PUT /store/balancer/enable', balancer, '', 'n2')).toMatchObject({ status: 200, json: {} })
  await untilAll('it is enabled everywhere', ({ disable }) => !disable)
})

testEachService(
  'get, merge and delete the rules override, and get balancer states',
  async ({ className, balancer, stores, untilAll, untilVoters }) => {
    expect(await curl('GET /store/balancer/rules', balancer)).toMatchObject({ status: 404 })

    // Overrides merge, take effect and are shown.
    expect(await curl('PUT /store/balancer/rules', balancer, '{"votersPerRange": 1.0}')).toMatchObject({ status: 200 })
    expect(await curl('GET /store/balancer/rules', balancer)).toMatchObject({
      status: 200,
      json: { votersPerRange: 1 },
    })
    await untilVoters(1)
    expect(await curl('PUT /store/balancer/rules', balancer, '{"learnersPerRange": 0}', 'n3')).toMatchObject({
      status: 200,
    })
    await until('the second is laid beside the first', async () => {
      const { text } = await curl('GET /store/balancer/rules', balancer)
      return text === '{"learnersPerRange":0,"votersPerRange":1}'
    })
    await untilAll('both hold everywhere', ({ loadRules }) => loadRules.learnersPerRange === 0)

    // The states include them.
    const { status, json } = await curl<States>('GET /store/balancer', balancer)
    expect(status).toBe(200)
    expect(Object.keys(json)).toEqual([className])
    expect(Object.keys(json[className] ?? {})).toEqual(await stores())
    for (const state of Object.values(json[className] ?? {})) {
      expect(state).toEqual({
        disable: false,
        loadRules: expect.objectContaining({ votersPerRange: 1, learnersPerRange: 0 }),
        hlc: expect.stringMatching(/^\d{18}$/),
      })
    }

    // Without the override, the cluster returns to its configured shape.
    expect(await curl('DELETE /store/balancer/rules', balancer)).toMatchObject({ status: 200, json: {} })
    await untilVoters(3)
    expect(await curl('GET /store/balancer/rules', balancer, undefined, 'n2')).toMatchObject({ status: 404 })
  },
)

testEachService(
  'ranges that were split on one node are led by all nodes',
  async ({ storeName, stores, untilVoters }) => {
    for (const key of ['b', 'm']) {
      const split = await curl('PUT /store/range/split', { store_name: storeName }, JSON.stringify({ key }))
      expect(split).toMatchObject({ status: 200 })
    }
    await until('each leads one', async () => {
      const led = await Promise.all(
        (await stores()).map(async (id) => {
          const { json } = await curl<{ role: string }[]>('GET /store/ranges', { store_name: storeName, store_id: id })
          return json.filter(({ role }) => role === 'Leader').length
        }),
      )
      return led.join() === '1,1,1'
    })
    for (const key of ['m', 'b']) {
      const merge = await curl('PUT /store/range/merge', { store_name: storeName }, JSON.stringify({ key }))
      expect(merge).toMatchObject({ status: 200 })
    }
    await untilVoters(3)
  },
)
