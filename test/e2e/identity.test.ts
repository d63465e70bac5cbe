/** A cluster grown from one seed, whose disks are then lost and copied. The tests run in order on the same nodes. */
import { cpSync, existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { ConfiguredNodes } from '../harness/configured-nodes.ts'

const SEED = { seeds: [1], expect: 1 }
const JOINER = { seeds: [1], expect: 0 }
const REPLICATED = /^healthy: 3 of 3 .* any one node may fail/

let nodes: ConfiguredNodes
const read = async (key: string, ...at: number[]) => Buffer.from((await nodes.client(...at).get(key)) ?? []).toString()

beforeAll(async () => {
  nodes = await ConfiguredNodes.reserve(4)
  nodes.start(1, SEED)
  for (const i of [2, 3]) nodes.start(i, JOINER)
  await nodes.ready(1, 2, 3)
  await nodes.client(1).put('kept', 'yes')
  await nodes.health(2, REPLICATED)
})
afterAll(() => nodes[Symbol.asyncDispose]())

/** The members are paused, so the seed cannot learn of them before it bootstraps. */
async function bootstrapSecondCluster() {
  await nodes.wipe(1)
  for (const i of [2, 3]) nodes.signal(i, 'SIGSTOP')
  const seed = nodes.start(1, SEED)
  await nodes.ready(1)
  return seed
}
const resumeMembers = () => [2, 3].forEach((i) => nodes.signal(i, 'SIGCONT'))

test('status warns about the member that would bootstrap alone', async () => {
  await until(async () => (await nodes.ok('status -o table')).includes('node n1 has bootstrap.expect 1'))
})

test('a wiped seed that took no writes abandons its cluster and gets its replicas back', async () => {
  await bootstrapSecondCluster()
  resumeMembers()
  await nodes.health(1, /3 of 3 .* any one node may fail/)
  await nodes.ready(1)
  expect(await read('kept', 1)).toBe('yes')
  expect(readdirSync(nodes.dataDir(1)).filter((name) => name.startsWith('abandoned-'))).toHaveLength(1)
})

test('a wiped seed that took writes exits, keeps its data and stays out', async () => {
  const seed = await bootstrapSecondCluster()
  await nodes.client(1).put('stray', 'yes')
  resumeMembers()
  expect(await seed.ended).toMatchObject({ code: 78, stdout: expect.stringContaining('set bootstrap.expect to 0') })
  expect(existsSync(join(nodes.dataDir(1), 'stores', 'kv.store'))).toBe(true)
  expect(await nodes.start(1, SEED).ended).toMatchObject({
    code: 78,
    stderr: expect.stringContaining('second cluster'),
  })
  expect(await read('kept', 1, 2, 3)).toBe('yes')
})

test('a majority restarts and finds itself while its only seed is down', async () => {
  await Promise.all([2, 3].map((i) => nodes.stop(i, 'SIGKILL')))
  cpSync(nodes.dataDir(3), nodes.dataDir(4), { recursive: true })
  for (const i of [2, 3]) nodes.start(i, JOINER)
  await nodes.ready(2, 3)
  await nodes.client(2, 3).put('later', 'yes')
  const { problems } = await nodes.health(2, /^degraded: 2 of 3/)
  expect(problems).toContainEqual(expect.objectContaining({ code: 'NodeDown', node: 'n1' }))
})

test('a stale copy exits and forms no quorum, even while its original is down', async () => {
  await nodes.stop(3, 'SIGKILL')
  const copy = await nodes.start(4, { ...JOINER, name: 'n3' }).ended
  expect(copy).toMatchObject({ code: 78, stdout: expect.stringContaining('is a copy') })
  expect(await nodes.run('status -o table')).toMatchObject({
    code: 69,
    stdout: expect.stringContaining(`node n3 at ${nodes.address(4)} is rejected`),
  })
})

test('the original may move to another address', async () => {
  nodes.start(3, { ...JOINER, bind: nodes.address(4) })
  await nodes.ready(3)
  expect(await read('later', 4)).toBe('yes')
})
