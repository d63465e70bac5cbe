/** Commands whose work grows with the data wait while it progresses, and show that. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, jest } from '@jest/globals'
import { KvError, limits, toKvError } from '@base-kv/base'
import {
  type ClusterNode,
  noBalancers,
  sleep,
  type NodeCluster,
  type Settings,
  startNodes,
  test,
  withBalancers,
} from '@base-kv/sim/nodes'
import { defaultSnapshotPace } from '../../../base-kv/store/src/snapshot/snapshot-pace.ts'
import { writeCluster } from '../src/cluster/cluster-folder.ts'
import { identify } from '../src/cluster/process-identity.ts'
import { run, start, useCluster } from './simulated-cli.ts'

// These must load after simulated-cli.ts has replaced the network.
const { remove } = await import('../src/cluster/remove.ts')
const { changeLifecycle } = await import('../src/commands/lifecycle.ts')

const [VALUES, VALUE_BYTES] = [64, 4_096]

async function startFilled(nodes: number, settings: Settings = noBalancers) {
  const c = await startNodes(nodes, { settings })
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

/** A copy of all values takes that long. */
function slowCopies(seconds: number): Disposable {
  const [usualLimits, usualPace] = [{ ...limits }, { ...defaultSnapshotPace }]
  Object.assign(defaultSnapshotPace, { bytesPerSecondMax: (VALUES * VALUE_BYTES) / seconds })
  Object.assign(limits, { snapshotChunkBytes: VALUE_BYTES })
  return {
    [Symbol.dispose]: () => void [Object.assign(limits, usualLimits), Object.assign(defaultSnapshotPace, usualPace)],
  }
}

/** A merge must first copy the right range, which takes that long. */
async function separateRanges(seconds: number) {
  const c = await startFilled(2)
  const { left, rightId } = await c.client.split({ key: 'm' })
  const pair = { leftId: left.id ?? '', rightId }
  await c.client.changeReplicas({ rangeId: pair.leftId, voters: ['n1'] })
  await c.client.changeReplicas({ rangeId: rightId, voters: ['n2'] })
  await sleep(2_000)
  return { c, pair, ...slowCopies(seconds) }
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

/** Three nodes with one replica of each range. n1 has the empty left range or the right one, and n2 has the other. */
async function oneRangeOnN1(which: 'left' | 'right') {
  const c = await startFilled(3, withBalancers({ 'replica-count': { votersPerRange: 1 } }))
  const { left, rightId } = await c.client.split({ key: 'm' })
  await c.client.changeReplicas({ rangeId: left.id ?? '', voters: [which === 'left' ? 'n1' : 'n2'] })
  await c.client.changeReplicas({ rangeId: rightId, voters: [which === 'left' ? 'n2' : 'n1'] })
  await sleep(2_000)
  return { c, rightId }
}

/** The replicas of n1 cannot move, while the right range is copied from n2 to n3. */
async function stuckBesideCopy(seconds: number) {
  const { c, rightId } = await oneRangeOnN1('left')
  c.named('n1').rangeAt('a')!.admin.changeReplicas = () => Promise.reject(new KvError('TryLater', 'stuck'))
  const slow = slowCopies(seconds)
  void c.client.changeReplicas({ rangeId: rightId, voters: ['n3'] }).catch(() => {})
  return { c, ...slow }
}

/** As `node decommission n1`, with a default timeout of 20 s instead of an hour. It returns the progress lines. */
async function decommission(c: NodeCluster): Promise<string> {
  useCluster(c)
  using progress = jest.spyOn(process.stderr, 'write').mockReturnValue(true)
  using _result = jest
    .spyOn(process.stdout, 'write')
    .mockImplementation((_, done) => (typeof done === 'function' && done(), true))
  const endpoints = c.nodes.map(({ address }) => address).join()
  const flags = { endpoints, wait: true, timeout: '20s', isTimeoutDefault: true, output: 'raw' }
  await changeLifecycle('decommission', ['n1'], flags)
  return progress.mock.calls.join('')
}

test('a decommission waits for a copy that outlasts its default timeout, and shows it', async () => {
  const { c } = await oneRangeOnN1('right')
  using _slow = slowCopies(50)
  expect(await decommission(c)).toMatch(/kv\.store: n\d has received /)
})

test('the copy of another range does not extend a stuck decommission', async () => {
  using scene = await stuckBesideCopy(100)
  const startMs = performance.now()
  await expect(decommission(scene.c)).rejects.toMatchObject({ code: 'DeadlineExceeded' })
  expect(performance.now() - startMs).toBeLessThan(25_000)
})

test('a decommission whose copy keeps starting again times out', async () => {
  const { c } = await oneRangeOnN1('right')
  using _slow = slowCopies(300)
  for (const name of ['n2', 'n3']) reportCopy(c.named(name), (second) => 1 + (second % 12))
  const startMs = performance.now()
  await expect(decommission(c)).rejects.toMatchObject({ code: 'DeadlineExceeded' })
  // The first restarts count as progress.
  expect(performance.now() - startMs).toBeGreaterThan(50_000)
  expect(performance.now() - startMs).toBeLessThan(120_000)
})

/** As `cluster remove n1`, which may make no progress for 100 s instead of 10 minutes. */
async function removeN1(c: NodeCluster): Promise<void> {
  useCluster(c)
  const folder = mkdtempSync(join(tmpdir(), 'base-kv-remove-'))
  // The command needs running nodes that stay, and must have no process to signal for the one that leaves.
  const processOf = (name: string) => (name === 'n1' ? { pid: 0, startTicks: 0 } : identify(process.pid))
  const nodes = c.nodes.map(({ name, address }) => ({ name, rpc: address, admin: address, ...processOf(name) }))
  writeCluster(folder, { nodes, basePort: 0, supervisor: null })
  await remove(folder, 'n1', () => {}, 100_000).finally(() => rmSync(folder, { recursive: true }))
}

test('cluster remove waits for a long copy, and shows it', async () => {
  const { c } = await oneRangeOnN1('right')
  using _slow = slowCopies(200)
  using progress = jest.spyOn(process.stderr, 'write').mockReturnValue(true)
  await removeN1(c)
  expect(progress.mock.calls.join('')).toMatch(/kv\.store: n\d has received /)
})

test('the copy of another range does not extend a stuck cluster remove', async () => {
  using scene = await stuckBesideCopy(300)
  const startMs = performance.now()
  await expect(removeN1(scene.c)).rejects.toThrow('n1 still holds ranges')
  expect(performance.now() - startMs).toBeLessThan(200_000)
})

/** The node's compaction takes 11 minutes. */
async function slowCompaction(bytesPerMs: number): Promise<NodeCluster> {
  const c = await startFilled(1)
  const [{ storage }, startMs] = [c.named('n1'), performance.now()]
  storage.compact = () => sleep(11 * 60_000).then(() => ({ bytesBefore: 2, bytesAfter: 1 }))
  storage.compactedBytes = () => 1 + bytesPerMs * (performance.now() - startMs)
  return c
}

test('range compact waits for a compaction that advances, and shows it', async () => {
  expect(await run(await slowCompaction(1), 'range compact')).toMatchObject({
    code: 0,
    stderr: expect.stringContaining('kv.store: n1 has compacted'),
  })
})

test.each([
  ['range compact', 0, 'no progress'],
  ['range compact --timeout 4s', 1, /deadline|within/i],
])('%s gives up on a compaction at %d bytes per ms', async (command, bytesPerMs, reason) => {
  const result = await run(await slowCompaction(bytesPerMs), command)
  expect(result).toMatchObject({ code: 1, stdout: expect.stringMatching(reason) })
})

test('status lists the copies that wait, and asks for them only while others are in flight', async () => {
  const c = await startFilled(3, withBalancers({ 'replica-count': { replaceDeadAfterMs: 1_000 } }))
  for (const key of ['x2', 'x3', 'x4', 'x5']) await c.client.split({ key })
  await sleep(20_000)
  const idle = start(c, 'status -o table')
  await idle.result
  expect(idle.calls.map(({ name }) => name)).not.toContain('GET /store/balancer/why')
  using _ = slowCopies(100)
  Object.assign(limits, { copySlotBytes: VALUE_BYTES })
  c.named('n3').crash()
  await sleep(20_000)
  await c.add().start()
  await sleep(20_000)
  const { stdout } = await run(c, 'status -o table')
  expect(stdout.match(/copying range/g)).toHaveLength(3)
  expect(stdout).toMatch(/kv.store: waiting to be copied: r\d+, r\d+\n/)
})
