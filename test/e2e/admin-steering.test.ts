/** What operators change through the admin API: every refusal, several operators at once, and nodes that die or hang. */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { adminCall, type AdminRequest } from '../harness/admin-call.ts'
import { TestCluster } from '../harness/cluster.ts'

const replicas = { store_name: 'kv.store', balancer_factory_class: 'replica-count' }
const RULES = '/store/balancer/rules'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.up()
}, 120_000)
afterAll(() => cluster?.close())

const ask = <Json>(path: string, request: AdminRequest = {}, at = 'n1') =>
  adminCall<Json>(cluster.node(at).admin, path, request)

const put = <Json>(path: string, body?: unknown, at = 'n1', headers: Record<string, string> = replicas) =>
  ask<Json>(path, { method: 'PUT', headers, ...(body === undefined ? {} : { body: JSON.stringify(body) }) }, at)

const rules = async (at: string) => (await ask<Record<string, number>>(RULES, { headers: replicas }, at)).text

/** What every node says, once all say the same. */
const agreed = (names = ['n1', 'n2', 'n3']) =>
  until('all nodes have the same rules', async () => {
    const texts = await Promise.all(names.map(rules))
    return new Set(texts.map((text) => text.replace(/"reqId":"\d+"/, ''))).size === 1 && texts[0]
  })

describe('refused, and nothing changes', () => {
  const large = 'x'.repeat(256 * 1024 + 1)
  test.each<[string, AdminRequest, number, RegExp]>([
    ['no balancer', { headers: { store_name: 'kv.store' } }, 400, /^header not found: balancer_factory_class$/],
    ['an unknown store', { headers: { ...replicas, store_name: 'none' } }, 404, /^Store not found: none$/],
    ['an unknown balancer', { headers: { ...replicas, balancer_factory_class: 'x' } }, 404, /^Balancer not found: x$/],
    ['one that cannot be named', { headers: { ...replicas, balancer_factory_class: 'toString' } }, 404, /toString$/],
    ['no body', {}, 400, /empty/],
    ['half a body', { body: '{"votersPerRange": 1' }, 400, /not valid JSON/],
    ['no number', { body: '{"votersPerRange": NaN}' }, 400, /not valid JSON/],
    ['a list', { body: '[1]' }, 400, /not a JSON object/],
    ['a text', { body: '"1"' }, 400, /not a JSON object/],
    ['a body over 256 KiB', { body: `{"a":"${large}"}` }, 413, /larger than 262144 bytes/],
    ['a much larger one', { body: large.repeat(40) }, 413, /larger than 262144 bytes/],
    ['an even number of voters', { body: '{"votersPerRange":2}' }, 422, /^votersPerRange is 2; expected an odd /],
    ['a wrong type', { body: '{"votersPerRange":"3"}' }, 422, /^votersPerRange is "3"; expected an odd /],
    ['too many', { body: '{"votersPerRange":1000000001}' }, 422, /^votersPerRange is 1000000001; expected an odd /],
    ['infinitely many', { body: '{"learnersPerRange":1e999}' }, 422, /^learnersPerRange is Infinity; expected /],
    ['an unknown rule beside a right one', { body: '{"votersPerRange":1,"x":1}' }, 422, /^x is 1; expected one of /],
    ['a rule of Object', { body: '{"__proto__":{"a":1}}' }, 422, /^__proto__ is /],
  ])('%s', async (_, request, status, detail) => {
    const answer = await ask<{ detail: string }>(RULES, { method: 'PUT', headers: replicas, ...request })
    expect(answer).toMatchObject({ status, json: { status, detail: expect.stringMatching(detail) } })
    expect(answer.headers.get('content-type')).toBe('application/problem+json')
    for (const at of ['n1', 'n2']) expect(await ask(RULES, { headers: replicas }, at)).toMatchObject({ status: 404 })
  })

  test('enable and disable alone make no rules', async () => {
    expect(await put('/store/balancer/disable')).toMatchObject({ status: 200, json: {} })
    expect(await put('/store/balancer/enable', '')).toMatchObject({ status: 200, json: {} })
    expect(await ask(RULES, { headers: replicas })).toMatchObject({ status: 404 })
  })
})

describe('rules', () => {
  test('are merged key by key; null takes one back', async () => {
    await put(RULES, { votersPerRange: 1 })
    await put(RULES, { learnersPerRange: 0 }, 'n2')
    await until('both are there', async () => (await agreed()) === '{"learnersPerRange":0,"votersPerRange":1}')
    expect(await put(RULES, { votersPerRange: null }, 'n3')).toMatchObject({ status: 200 })
    await until('one is left', async () => (await agreed()) === '{"learnersPerRange":0}')
    expect(await ask(RULES, { method: 'DELETE', headers: replicas })).toMatchObject({ status: 200, json: {} })
    await until('none is', async () => (await agreed()).includes('No rules override is set'))
  })

  test('of two operators on two nodes one wins everywhere', async () => {
    for (let round = 0; round < 20; round++) {
      const answers = await Promise.all([
        put(RULES, { votersPerRange: 1 }, 'n1'),
        put(RULES, { votersPerRange: 3 }, 'n2'),
      ])
      const statuses = answers.map(({ status }) => status)
      expect(statuses.every((status) => status === 200 || status === 409)).toBe(true)
      expect(statuses).toContain(200)
      const holds = await agreed()
      // Who was told that it holds, and alone, was told the truth.
      if (statuses[0] === 409) expect(holds).toBe('{"votersPerRange":3}')
      if (statuses[1] === 409) expect(holds).toBe('{"votersPerRange":1}')
    }
    await ask(RULES, { method: 'DELETE', headers: replicas })
  }, 60_000)

  test('a node that dies right after its 200 takes nothing along', async () => {
    expect(await put(RULES, { votersPerRange: 1 }, 'n3')).toMatchObject({ status: 200 })
    cluster.signal('n3', 'SIGKILL')
    await until('the others have it', async () => (await agreed(['n1', 'n2'])) === '{"votersPerRange":1}')
    await cluster.ok(['cluster', 'start', 'n3'])
    await until('and it too', async () => (await agreed()) === '{"votersPerRange":1}')
    await ask(RULES, { method: 'DELETE', headers: replicas })
  }, 60_000)

  test('what no second node takes has an unknown outcome', async () => {
    for (const name of ['n2', 'n3']) cluster.signal(name, 'SIGSTOP')
    const begun = performance.now()
    const answer = await put(RULES, { votersPerRange: 1 })
    expect(performance.now() - begun).toBeLessThan(4_000)
    for (const name of ['n2', 'n3']) cluster.signal(name, 'SIGCONT')
    expect(answer).toMatchObject({ status: 504, json: { code: 'OutcomeUnknown', detail: expect.any(String) } })
    // It was not taken back either: whoever asks sees what holds.
    expect(await agreed()).toBe('{"votersPerRange":1}')
    await ask(RULES, { method: 'DELETE', headers: replicas })
  }, 60_000)
})
