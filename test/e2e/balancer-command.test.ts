/** `base-kv balancer …` on a real cluster, also through a node that is asked by its gRPC address alone. */
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { TestCluster } from '../harness/cluster.ts'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.start()
})
afterAll(() => cluster?.close())

const run = (...args: string[]) => cluster.run(['balancer', ...args], { inProcess: true })
const lines = async (...args: string[]) =>
  (await cluster.ok(['balancer', ...args, '-o', 'table'], { inProcess: true })).trimEnd().split('\n')

test('list and state show what runs', async () => {
  const listed = await lines('list')
  expect(listed[0]).toMatch(/^BALANCER +STATE +RULES +CLASS$/)
  expect(listed.find((line) => line.startsWith('replica-count'))).toMatch(/ enabled +votersPerRange=3 /)
  const shown = await until('every store has reported', async () => {
    const rows = await lines('state', 'replica-count')
    return rows.length > 3 && rows
  })
  expect(shown.slice(1).map((line) => line.split(/ +/).slice(0, 2))).toEqual(
    ['n1', 'n2', 'n3'].map((node) => ['replica-count', node]),
  )
  expect((await lines('state')).length).toBeGreaterThan(shown.length)
})

test('disable and enable hold on every store', async () => {
  for (const [word, state] of [
    ['disable', 'disabled'],
    ['enable', 'enabled'],
  ] as const) {
    expect(await lines(word, 'range-leader')).toEqual([`range-leader is ${state} on every store`])
    await until(`all say ${state}`, async () => {
      const rows = (await lines('state', 'range-leader')).slice(1)
      return rows.length === 3 && rows.every((line) => line.includes(` ${state}`))
    })
  }
})

test('rules are set, shown and reset, and the plan and the log show their effect', async () => {
  expect(await run('rules', 'get', 'replica-count')).toMatchObject({
    code: 3,
    stderr: expect.stringMatching(/^error NOT_FOUND: /),
  })
  expect(await run('rules', 'set', 'replica-count', 'votersPerRange=1', '{"learnersPerRange": 0}')).toMatchObject({
    code: 0,
  })
  const set = JSON.parse(await cluster.ok(['balancer', 'rules', 'get', 'replica-count', '-o', 'json'])) as object
  expect(set).toEqual({ votersPerRange: 1, learnersPerRange: 0 })
  await until('one voter is left', async () => (await cluster.range()).voters.length === 1)
  const done = await until('the log has it', async () => {
    return (await lines('log')).find((line) => / replica-count +done +replicas of /.test(line))
  })
  expect(done).toMatch(/^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{3} +n[123] /)
  await lines('rules', 'unset', 'replica-count', 'learnersPerRange')
  await cluster.ok(['balancer', 'rules', 'unset', 'replica-count'])
  await until('three are back', async () => (await cluster.range()).voters.length === 3)
  await until('nothing is planned', async () => (await lines('plan')).slice(1).every((line) => / +- +\S/.test(line)))
})

test.each([
  [['enable', 'replica-cont'], 3, /did you mean replica-count\?/],
  [['rules', 'set', 'replica-count', 'votersPerRange=2'], 2, /votersPerRange is 2; expected an odd /],
  [['rules', 'set', 'replica-count', 'votersPerRange'], 2, /"votersPerRange" is not a valid rule/],
  [['state', 'replica-count', '--service', 'none'], 3, /Store not found: none/],
])('balancer %j is refused', async (args, code, reason) => {
  const ended = await run(...args)
  expect(ended.stderr).toMatch(/^error [A-Z_]+: .+\n$/)
  expect(ended.stderr).toMatch(reason)
  expect(ended.code).toBe(code)
})
