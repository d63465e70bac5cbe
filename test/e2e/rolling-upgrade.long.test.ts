/** Rolling upgrades from the previous release, and their rollback, while a client of that release makes calls. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { beforeAll, describe, expect, test } from '@jest/globals'
import type { SnapshotClient } from '@base-kv/client'
import { LATEST_LEVEL, SERVING_LEVEL } from '@base-kv/landscape'
import { v1 } from '@base-kv/protocol'
import { until } from '@base-kv/test-kit'
import { fixtureCluster, unpackCluster } from '../fixtures/archive.ts'
import { root } from '../harness/cli.ts'
import { allStores, TestCluster } from '../harness/cluster.ts'
import { LONG_TTL_MS, readChanges, readCursor, writeLevel2Sample } from '../harness/level-2-sample.ts'
import { assertBacklog, writeBacklog } from '../harness/level-5-sample.ts'
import { buildRelease, hasRelease, PREVIOUS_RELEASE, releaseOf } from '../harness/released.ts'
import { assertSample, writeSample } from '../harness/sample-data.ts'
import { unaryCall } from '../harness/unary-call.ts'

const TIMEOUT_MS = 600_000
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string }
const isAvailable = hasRelease(PREVIOUS_RELEASE.commit)
if (!isAvailable) process.stderr.write(`skipped, rolling upgrade: the git history lacks ${PREVIOUS_RELEASE.commit}\n`)

let release: string

;(isAvailable ? describe : describe.skip)(`a rolling upgrade from ${PREVIOUS_RELEASE.version} and its rollback`, () => {
  beforeAll(async () => void (release = await buildRelease(PREVIOUS_RELEASE.commit)), TIMEOUT_MS)

  test(
    'fail no call at level 5 or while level 6 is enabled, and every feature works in each mix of nodes',
    async () => {
      await using nodes = await TestCluster.reserve()
      using oldClient = await startPrevious(nodes)
      const client = nodes.kv
      await nodes.ok(['range', 'split', '--key', 'h'], { checkout: release })
      const cursor = await readCursor(client)
      await using lock = await client.lock('locks/upgrade', { ttlMs: 120_000 })

      const upgraded = new Set<string>()
      const samples = await upgradeAndRollBack(nodes, oldClient, async (name, sample) => {
        await writeLevel2Sample(client, sample)
        await writeBacklog(nodes.endpoints, sample)
        await checkTransactions(client, `${sample}/new`)
        await checkTransactions(oldClient, `${sample}/old`)
        await checkSnapshotAndLargeValues(client, sample)
        // Each node restarts twice: with this release, and then with the previous one.
        if (!upgraded.delete(name)) upgraded.add(name)
        await checkLevel5(client, nodes, sample, upgraded)
        // Each command accepts the answers of both releases.
        for (const checkout of [root, release]) await nodes.ok(['node', 'can-stop', name, '--wait'], { checkout })
      })

      for (const sample of samples) await assertBacklog(nodes.endpoints, sample)
      expect(await client.getText('a/txn/total')).toBe(`${samples.length * 2 * 2}`)
      expect(await client.txn({ checks: [lock.guard] })).toMatchObject({ succeeded: true })
      await checkLevel2Samples(nodes, { samples, cursor })

      await whileCalling(oldClient, async () => {
        for (const name of nodes.names) await restart(nodes, name, root)
        await nodes.ok(['cluster', 'upgrade'])
        await untilLevel(nodes, LATEST_LEVEL)
        await checkLevel6(client)
        await checkTransactions(oldClient, 'level 6')
      })
      for (const sample of samples) await assertSample(client, nodes.endpoints[0]!, sample)
      await nodes.stop('n1')
      const { code, stderr } = await nodes.startNode('n1', { env: allStores, checkout: release }).ended
      expect([code, stderr]).toEqual([78, expect.stringContaining('version 7')])
      nodes.startNode('n1', { env: allStores })
      await nodes.ready()
    },
    TIMEOUT_MS,
  )

  test(
    'fail no call at level 1, which the first upgraded node raises',
    async () => {
      await using nodes = await TestCluster.reserve({ ...fixtureCluster, nodes: 3 })
      unpackCluster('0.1.0/three-nodes', nodes)
      using oldClient = await startPrevious(nodes)
      await untilLevel(nodes, 1)

      await upgradeAndRollBack(nodes, oldClient, () => untilLevel(nodes, SERVING_LEVEL))

      await assertSample(nodes.kv, nodes.endpoints[2]!, 'without n3')
    },
    TIMEOUT_MS,
  )
})

// CI builds only the previous release. app/daemon/test/peer-releases.test.ts covers the guard there.
if (process.env.TEST_TIER !== 'ci' && isAvailable) {
  test.each(['0.1.0', '0.6.0'])(
    'a rolling restart from %s is refused, and that release then starts again',
    async (old) => {
      const checkout = await buildRelease(releaseOf(old).commit)
      await using nodes = await TestCluster.reserve()
      for (const name of nodes.names) nodes.startNode(name, { checkout })
      await nodes.ready()
      await nodes.stop('n1')

      const { code, stderr } = await nodes.startNode('n1', { env: { BASE_KV_NEW_CLUSTER: '' } }).ended
      expect([code, stderr]).toEqual([78, expect.stringContaining('a release before 0.8.0: n2, n3')])

      nodes.startNode('n1', { checkout })
      await nodes.ready()
    },
    TIMEOUT_MS,
  )
}

/** Starts all nodes with the previous release. @returns a client of that release */
async function startPrevious(nodes: TestCluster): Promise<SnapshotClient> {
  for (const name of nodes.names) nodes.startNode(name, { env: allStores, checkout: release })
  await nodes.ready()
  await nodes.replicated()
  const library = (await import(
    join(release, 'packages/base-kv/client/dist/index.js')
  )) as typeof import('@base-kv/client')
  return library.openClient({ endpoints: nodes.endpoints, timeoutMs: 30_000 })
}

/**
 * Restarts each node with this release, and then each with the previous one. Meanwhile no call of `client` may fail.
 * @returns the names of the samples, one of which was written through each restarted node
 */
async function upgradeAndRollBack(
  nodes: TestCluster,
  client: SnapshotClient,
  afterRestart: (name: string, sample: string) => Promise<unknown>,
): Promise<string[]> {
  const versions = new Map(nodes.names.map((name) => [name, PREVIOUS_RELEASE.version]))
  const samples: string[] = []
  await whileCalling(client, async (calls) => {
    for (const checkout of [root, release]) {
      for (const [index, name] of nodes.names.entries()) {
        const callsBefore = calls()
        await restart(nodes, name, checkout)
        versions.set(name, checkout === root ? version : PREVIOUS_RELEASE.version)
        const reported = JSON.parse(await nodes.ok(['version', '-o', 'json'], { inProcess: true })) as {
          nodes: object[]
        }
        expect(new Set(reported.nodes)).toEqual(new Set([...versions].map(([node, its]) => ({ node, version: its }))))
        const sample = `sample${samples.length}`
        samples.push(sample)
        await writeSample(nodes.kv, nodes.endpoints[index]!, sample)
        await afterRestart(name, sample)
        expect(calls()).toBeGreaterThan(callsBefore)
      }
    }
  })
  for (const sample of samples) await assertSample(nodes.kv, nodes.endpoints[0]!, sample)
  return samples
}

/** Runs `work`, which can ask for the number of calls so far. Meanwhile no call of `client` may fail. */
async function whileCalling(client: SnapshotClient, work: (calls: () => number) => Promise<void>): Promise<void> {
  const failures: string[] = []
  let calls = 0
  let isRunning = true
  const callers = ['a/caller', 'm/caller', 'z/caller'].map(async (key) => {
    const writeAndRead = async (value: string): Promise<void> => {
      await client.put(key, value)
      expect(await client.getText(key)).toBe(value)
    }
    for (; isRunning; await sleep(10)) await writeAndRead(`${++calls}`).catch((thrown) => failures.push(String(thrown)))
  })
  try {
    await work(() => calls)
  } finally {
    isRunning = false
    await Promise.all(callers)
  }
  expect(failures).toEqual([])
}

async function restart(nodes: TestCluster, name: string, checkout: string): Promise<void> {
  await nodes.stop(name)
  nodes.startNode(name, { env: allStores, checkout })
  await nodes.ready()
  await nodes.replicated()
}

/** A put with `keepTtl` is refused, whichever release the node and the leader run. Gets in one transaction work. */
async function checkLevel5(
  client: SnapshotClient,
  nodes: TestCluster,
  name: string,
  upgraded: ReadonlySet<string>,
): Promise<void> {
  const keys = [`a/kept/${name}`, `z/kept/${name}`]
  const puts = (value: string) => keys.map((key) => ({ put: { key, value } }))
  await client.batch(puts('old'), { ttlMs: LONG_TTL_MS })
  const refusal = { code: 'Unimplemented', message: 'keeping a TTL needs feature level 6' }
  await expect(client.batch(puts('new'), { keepTtl: true })).rejects.toMatchObject(refusal)
  const key = Buffer.from(keys[0]!)
  const txn = (endpoint: string, request: v1.TxnRequest.$Properties) =>
    unaryCall(endpoint, '/basekv.v1.KV/Txn', v1.TxnRequest.encode(request).finish())
  for (const [index, endpoint] of nodes.endpoints.entries()) {
    await expect(txn(endpoint, { writes: [{ putKeepTtl: { key } }] })).rejects.toMatchObject({
      message: expect.stringMatching(upgraded.has(nodes.names[index]!) ? /feature level 6/ : /key is empty/),
    })
    const { gets } = v1.TxnReply.decode(await txn(endpoint, { gets: [key] }))
    expect(Buffer.from(gets[0]!.value!).toString()).toBe('old')
  }
}

/** Uses keys that `checkLevel5` has written. */
async function checkLevel6(client: SnapshotClient): Promise<void> {
  const keys = ['a/kept/sample0', 'z/kept/sample0']
  await client.batch(keys.map((key) => ({ put: { key, value: 'new', keepTtl: true } })))
  for (const key of keys) expect(await client.getEntry(key)).toHaveProperty('ttlMs')
  expect(await client.put('a/level6', '')).toEqual({ revision: (await client.getEntry('a/level6'))!.revision })
  expect(await client.delete('a/level6')).toEqual({ found: true })
}

const untilLevel = (nodes: TestCluster, level: number): Promise<unknown> =>
  until(`the lowest level is ${level}`, async () => {
    const { json } = await nodes.admin<{ currentLevel: number }>('n3', '/cluster/upgrade')
    return json.currentLevel === level
  })

/** A snapshot spans ranges, and appends that exceed one frame reach every replica. */
async function checkSnapshotAndLargeValues(client: SnapshotClient, name: string): Promise<void> {
  const keys = ['a/large', 'z/large']
  await client.batch(keys.map((key) => ({ put: { key, value: name } })))
  await using snapshot = await client.snapshot()
  const value = Buffer.alloc(300_000, name)
  await Promise.all(keys.flatMap((key) => Array.from({ length: 4 }, () => client.put(key, value))))
  expect(await Promise.all(keys.map((key) => snapshot.getText(key)))).toEqual([name, name])
}

/** Increments and span checks work across ranges, and a renewal changes a TTL. Adds 2 to the key `a/txn/total`. */
async function checkTransactions(client: SnapshotClient, name: string): Promise<void> {
  const prefix = `z/txn/${name}/`
  // Both transactions insert a key into the span that they count, so one of them has to see the other's key.
  const insert = (key: string) =>
    client.transact(async (tx) => {
      tx.put(prefix + key, String(await tx.count({ prefix })))
      tx.increment('a/txn/total', 1)
    })
  const keys = ['first', 'second']
  await Promise.all(keys.map(insert))
  expect(new Set(await Promise.all(keys.map((key) => client.getText(prefix + key))))).toEqual(new Set(['0', '1']))
  expect(await client.txn({ checks: [{ prefix, keys: [] }] })).toMatchObject({ succeeded: false })

  const key = `${prefix}renewed`
  const { revision } = await client.txn({ writes: [{ put: { key, value: name, ttlMs: 600_000 } }] })
  await client.renew({ key, revision }, { ttlMs: LONG_TTL_MS })
  expect((await client.getEntry(key))!.ttlMs).toBeGreaterThan(600_000)
}

/** A watch from `cursor` has every change of the samples, and their leases have survived. */
async function checkLevel2Samples(
  nodes: TestCluster,
  { samples, cursor }: { readonly samples: readonly string[]; readonly cursor: string },
): Promise<void> {
  const client = nodes.kv
  const changes = await readChanges(client, cursor)
  for (const name of samples) {
    const valuesOf = (key: string) => changes.filter((change) => change.key === key).map(({ value }) => value)
    expect(valuesOf(`g/deleted/${name}`)).toEqual(['first', undefined])
    expect(valuesOf(`h/kept/${name}`)).toEqual(['first', 'second'])
    expect(await client.getEntry(`c/lease/${name}`)).toHaveProperty('ttlMs')
    expect(await nodes.ok(['get', `x/leased/${name}`], { checkout: release })).toBe(`${name}\n`)
  }
}
