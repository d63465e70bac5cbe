/** Opens a data directory or a backup that an earlier release wrote, and checks its contents. See test/fixtures. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from '@jest/globals'
import { openBrokerState } from '@base-kv/state-client'
import { until } from '@base-kv/test-kit'
import { fixtureCluster, unpackCluster, unpackFixture } from '../fixtures/archive.ts'
import { runCli } from './cli.ts'
import { allStores, type Environment, TestCluster } from './cluster.ts'
import { type Expected, LONG_TTL_MS, OPENED_AFTER_MS, readChanges, readContents, SPLIT_KEYS } from './level-2-sample.ts'
import { assertBacklog } from './level-5-sample.ts'
import { assertCountedOnce } from './level-6-sample.ts'
import { assertSample, writeSample } from './sample-data.ts'
import { shiftedClock } from './shifted-clock.ts'

const SAMPLES = ['flushed', 'unflushed']

interface Fixture {
  /** The archive's path below test/fixtures, without its extension. */
  readonly fixture: string
  readonly level: number
}

export async function checkFormat1(): Promise<void> {
  await using nodes = await TestCluster.reserve(fixtureCluster)
  unpackFixture('format-1', nodes.nodeFolder('n1'))
  await startAndCheckLevel1(nodes, allStores)
  await checkRaised(nodes)
  await checkWritesSurviveKill(nodes, allStores)
}

export async function checkDataDirectory({ fixture, level }: Fixture): Promise<void> {
  await using nodes = await TestCluster.reserve(fixtureCluster)
  const { expected, env } = unpackLevel2(fixture, nodes)
  await startAndCheckLevel1(nodes, env)
  if (level >= 6) await checkIdempotencyRecords(nodes)
  await checkLevel2(nodes, expected)
  if (level >= 3) await checkRetainedVersions(nodes)
  if (level >= 5) await checkBacklogs(nodes)
  await checkRaised(nodes, level)
  expect(await readChanges(nodes.kv, expected.cursor)).toEqual(expected.changes)
  await checkWritesSurviveKill(nodes, env)
}

/** See test/fixtures/write-three-nodes.ts. n3 is missing at first, and the others die once while they raise their ranges. */
export async function checkStoppedCluster(fixture: string): Promise<void> {
  await using nodes = await TestCluster.reserve({ ...fixtureCluster, nodes: 3, failover: true, env: allStores })
  unpackCluster(fixture, nodes)
  const present = ['n1', 'n2']
  for (const name of present) nodes.startNode(name)
  await until('a range has a leader', () => present.some((name) => nodes.logText(name).includes('"leads"')))
  await Promise.all(present.map((name) => nodes.stop(name, 'SIGKILL')))

  for (const name of present) nodes.startNode(name)
  expect(await nodes.kv.getText('z/last')).toBe('acknowledged')
  for (const name of ['on all', 'without n3']) await assertSample(nodes.kv, nodes.endpoints[0]!, name)
  await writeSample(nodes.kv, nodes.endpoints[1]!, 'raised')
  await checkRaised(nodes)

  nodes.startNode('n3')
  await nodes.health('n3', /^healthy: 3 of 3/)
  await nodes.replicated()
  await nodes.stop('n1')
  for (const name of ['on all', 'without n3', 'raised']) await assertSample(nodes.kv, nodes.endpoints[2]!, name)
}

export async function checkBackup({ fixture, level }: Fixture): Promise<void> {
  await using nodes = await TestCluster.reserve(fixtureCluster)
  const { expected, env } = unpackLevel2(fixture, nodes)
  const backup = join(nodes.nodeFolder('n1'), 'backup')
  expect(JSON.parse(await nodes.ok(['backup', 'verify', backup])).services).toHaveLength(4)
  const config = nodes.writeConfig('n1')
  expect(await runCli(['backup', 'restore', backup, '--config', config], { env })).toMatchObject({ code: 0 })
  await startAndCheckLevel1(nodes, env)
  await checkLevel2(nodes, expected)
  await expect(readChanges(nodes.kv, expected.cursor)).rejects.toMatchObject({ code: 'HistoryLost' })
  if (level >= 3) await checkRetainedVersions(nodes)
  if (level >= 5) await checkBacklogs(nodes)
  await checkRaised(nodes, level)
}

export async function checkPartialBackup({ fixture }: Fixture): Promise<void> {
  await using nodes = await TestCluster.reserve(fixtureCluster)
  unpackFixture(fixture, nodes.nodeFolder('n1'))
  const backup = join(nodes.nodeFolder('n1'), 'backup')
  const env = { ...allStores, BASE_KV_BOOTSTRAP_EXPECT: '0' }
  for (const args of [
    ['backup', 'verify', backup],
    ['backup', 'restore', backup, '--config', nodes.writeConfig('n1')],
  ]) {
    const { code, stdout, stderr } = await runCli(args, { env })
    expect([code, JSON.parse(stdout).complete]).toEqual([0, false])
    expect(stderr).toContain('omits dist.worker, inbox.store, retain.store')
    expect(stderr).toContain('lacks the keys from h to p of kv.store')
  }
  nodes.startNode('n1', { env })
  await nodes.ready('n1')
  const values = await Promise.all(['a', 'm', 'z'].map((key) => nodes.kv.get(key)))
  expect(values.map((value) => value && Buffer.from(value).toString())).toEqual(['value of a', undefined, 'value of z'])
  await nodes.kv.batch(['a', 'm'].map((key) => ({ put: { key, value: 'across ranges' } })))
  await writeSample(nodes.kv, nodes.endpoints[0]!, 'new')
  await assertSample(nodes.kv, nodes.endpoints[0]!, 'new')
  await checkRaised(nodes)
}

const readJson = (nodes: TestCluster, path: string): unknown =>
  JSON.parse(readFileSync(join(nodes.nodeFolder('n1'), path), 'utf8'))

/** Every store and range is at level 5 or the fixture's higher one, although nobody has asked for an upgrade. */
async function checkRaised(nodes: TestCluster, stored = 5): Promise<void> {
  const level = Math.max(5, stored)
  const upgrade = ['cluster', 'upgrade', '--dry-run', '--level', String(level)]
  expect(JSON.parse(await nodes.ok(upgrade, { inProcess: true }))).toMatchObject({ currentLevel: level, done: true })
  for (const service of allStores.BASE_KV_STORES.split(','))
    expect(readJson(nodes, `data/stores/${service}/identity.json`)).toMatchObject({ formatVersion: level + 1, level })
}

/** Their hour is just over, so this must precede the first sweep, which comes a minute after the start. */
async function checkIdempotencyRecords({ kv }: TestCluster): Promise<void> {
  for (const name of SAMPLES) await assertCountedOnce(kv, name)
}

/** The environment sets the node's clock relative to the fixture, so that today's date does not affect TTLs or pins. */
function unpackLevel2(fixture: string, nodes: TestCluster): { expected: Expected; env: Environment } {
  unpackFixture(fixture, nodes.nodeFolder('n1'))
  const expected = readJson(nodes, 'expected.json') as Expected
  return { expected, env: { ...allStores, ...shiftedClock(expected.writtenAtMs + OPENED_AFTER_MS) } }
}

/** Checks what every fixture holds: data in all four stores, three ranges and a rule override. */
async function startAndCheckLevel1(nodes: TestCluster, env: Environment): Promise<void> {
  nodes.startNode('n1', { env })
  await nodes.ready('n1')
  for (const name of SAMPLES) await assertSample(nodes.kv, nodes.endpoints[0]!, name)
  const startKeys = (await nodes.ranges()).map(({ startKey }) => startKey ?? '')
  expect(startKeys).toEqual(['', ...SPLIT_KEYS])
  expect(await nodes.ok(['balancer', 'list', '-o', 'table'], { inProcess: true })).toContain('votersPerRange=5')
}

async function checkLevel2(nodes: TestCluster, { contents, pendingWrites }: Expected): Promise<void> {
  const kv = nodes.kv
  // Values, revisions, leases and pins, and that exactly the overdue keys expire.
  expect(await readContents(nodes)).toEqual(contents)

  expect(new Set(pendingWrites.map(({ committed }) => committed))).toEqual(new Set([true, false]))
  for (const { key, value, committed } of pendingWrites) {
    const before = (await kv.getEntry(key))!
    expect({ key, applied: Buffer.from(before.value).toString() === value }).toEqual({ key, applied: committed })
    // The key is unlocked, and the range's revision counter has not fallen.
    const { revision } = await kv.txn({ writes: [{ put: { key, value: 'later' } }] })
    expect(revision).toBeGreaterThan(before.revision)
  }

  for (const name of SAMPLES) {
    // The TTL keeps its deadline instead of starting again.
    const { ttlMs } = (await kv.getEntry(`c/lease/${name}`))!
    expect(ttlMs).toBeLessThanOrEqual(LONG_TTL_MS - OPENED_AFTER_MS)
    expect(ttlMs).toBeGreaterThan(LONG_TTL_MS - 2 * OPENED_AFTER_MS)
    await kv.delete(`c/lease/${name}`)
  }
  await until('the leased keys end with their leases', async () => (await kv.count({ prefix: 'x/leased/' })) === 0)
}

async function checkWritesSurviveKill(nodes: TestCluster, env: Environment): Promise<void> {
  const endpoint = nodes.endpoints[0]!
  await writeSample(nodes.kv, endpoint, 'later')
  await nodes.stop('n1', 'SIGKILL')
  nodes.startNode('n1', { env })
  await nodes.ready('n1')
  for (const name of [...SAMPLES, 'later']) await assertSample(nodes.kv, endpoint, name)
}

async function checkBacklogs({ endpoints }: TestCluster): Promise<void> {
  for (const name of SAMPLES) await assertBacklog(endpoints, name)
}

async function checkRetainedVersions({ endpoints }: TestCluster): Promise<void> {
  const state = openBrokerState({ endpoints })
  const { messages } = await state.retained.match({ tenant: 'ordered', filter: '#' }).finally(() => state.close())
  expect(messages?.map(({ topic, packet, version }) => [topic, Buffer.from(packet!).toString(), version! > 0])).toEqual(
    SAMPLES.map((name) => [`kept/${name}`, name, true]),
  )
}
