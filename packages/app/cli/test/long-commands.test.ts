/** Commands whose work grows with the data wait while it progresses, and show that. */
import { expect } from '@jest/globals'
import { limits, toKvError } from '@base-kv/base/internal'
import { type ClusterNode, noBalancers, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { defaultSnapshotPace } from '../../../base-kv/store/src/snapshot/snapshot-pace.ts'
import { run } from './simulated-cli.ts'

const [VALUES, VALUE_BYTES] = [64, 4_096]

async function startFilled(nodes: number) {
  const c = await startNodes(nodes, { settings: noBalancers })
  await Promise.all(Array.from({ length: VALUES }, (_, at) => c.client.put(`x${at}`, Buffer.alloc(VALUE_BYTES))))
  await sleep(5_000)
  return c
}

/** The survivor needs that long to verify its tables. */
async function loseMajority(seconds: number) {
  const c = await startFilled(3)
  for (const name of ['n2', 'n3']) c.named(name).crash()
  await sleep(5_000)
  c.named('n1').disk.enlargeTables(seconds * 125 * 2 ** 20)
  return c
}

test.each([
  ['cluster recover', 45],
  ['range recover --node n1', 12],
  ['range recover --node n1 --all', 12],
])('%s waits for a verification of %d s', async (command, seconds) => {
  const c = await loseMajority(seconds)
  expect(await run(c, `${command} --lost n2,n3 --accept-data-loss`)).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('kv.store: n1 has verified'),
  })
  c.named('n1').disk.enlargeTables(0)
  await c.client.put('a', '')
})

test.each(['range recover --node n1', 'range recover --node n1 --all'])('%s keeps to --timeout', async (command) => {
  const c = await loseMajority(20)
  const { code, stdout, stderr } = await run(c, `${command} --lost n2,n3 --accept-data-loss --timeout 4s`)
  expect(code).not.toBe(0)
  expect(stdout + stderr).toMatch(/deadline|within/i)
  c.named('n1').disk.enlargeTables(0)
  await run(c, `${command} --lost n2,n3 --accept-data-loss`)
})

/** A merge must first copy the right range, which takes that long. */
async function separateRanges(seconds: number) {
  const c = await startFilled(2)
  const { left, rightId } = await c.client.split({ key: 'm' })
  const pair = { leftId: left.id ?? '', rightId }
  await c.client.changeReplicas({ rangeId: pair.leftId, voters: ['n1'] })
  await c.client.changeReplicas({ rangeId: rightId, voters: ['n2'] })
  await sleep(2_000)
  const [usualLimits, usualPace] = [{ ...limits }, { ...defaultSnapshotPace }]
  Object.assign(defaultSnapshotPace, { bytesPerSecondMax: (VALUES * VALUE_BYTES) / seconds })
  Object.assign(limits, { snapshotChunkBytes: VALUE_BYTES })
  const restore = () => void [Object.assign(limits, usualLimits), Object.assign(defaultSnapshotPace, usualPace)]
  return { c, pair, [Symbol.dispose]: restore }
}

test('range merge waits for a copy that outlasts its default timeout', async () => {
  using scene = await separateRanges(140)
  expect(await run(scene.c, 'range merge --key m')).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('kv.store: n1 has received'),
  })
})

test('an explicit timeout is not extended', async () => {
  using scene = await separateRanges(20)
  const startMs = performance.now()
  expect((await run(scene.c, 'range merge --key m --timeout 4s')).code).not.toBe(0)
  expect(performance.now() - startMs).toBeLessThan(5_000)
})

test('a copy that makes no progress times out', async () => {
  using scene = await separateRanges(10_000)
  const error = await scene.c.client.merge(scene.pair).catch(toKvError)
  expect(error).toMatchObject({ code: 'DeadlineExceeded', message: expect.stringContaining('no progress') })
})

/** Makes the node report that it has received this much of each range. */
function reportCopy({ store }: ClusterNode, bytesAt: (second: number) => number): void {
  const [describe, startMs] = [store.describe.bind(store), performance.now()]
  store.describe = (choice) => {
    const described = describe(choice)
    const copiedBytes = bytesAt(Math.floor((performance.now() - startMs) / 1_000))
    return { ...described, ranges: described.ranges.map((range) => ({ ...range, statistics: { copiedBytes } })) }
  }
}

test('a copy that keeps starting again times out', async () => {
  using scene = await separateRanges(10_000)
  reportCopy(scene.c.named('n1'), (second) => 1 + (second % 10))
  const startMs = performance.now()
  await expect(scene.c.client.merge(scene.pair)).rejects.toMatchObject({ code: 'DeadlineExceeded' })
  expect(performance.now() - startMs).toBeLessThan(70_000)
})

test('a call waits for a copy that has started again', async () => {
  using scene = await separateRanges(70)
  reportCopy(scene.c.named('n1'), (second) => 1 + (second % 35))
  await scene.c.client.merge(scene.pair)
})
