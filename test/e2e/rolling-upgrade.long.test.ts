import { existsSync, globSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, test } from '@jest/globals'
import type { SnapshotClient } from '@base-kv/client'
import { LATEST_LEVEL } from '@base-kv/landscape'
import { until } from '@base-kv/test-kit'
import { fixtureCluster } from '../fixtures/archive.ts'
import { root, runCli } from '../harness/cli.ts'
import { allStores, TestCluster } from '../harness/cluster.ts'
import { unpackLevel2 } from '../harness/format-checks.ts'
import { LONG_TTL_MS, readChanges, readCursor, writeLevel2Sample } from '../harness/level-2-sample.ts'
import { assertBacklog, writeBacklog } from '../harness/level-5-sample.ts'
import { buildRelease, hasRelease, isMixedWith, type Release, releaseOf, RELEASES } from '../harness/released.ts'
import { assertSample, writeSample } from '../harness/sample-data.ts'
import { startWriters } from '../harness/writers.ts'

/** Restarts a node from a checkout and writes a sample through it. @returns the sample's name */
type Restart = (name: string, checkout: string) => Promise<string>

const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string }

describeRelease(releaseOf('0.1.0'), async (nodes, release, restart) => {
  await restart('n1', root)
  await restart('n2', root)
  await expect(nodes.ok(['cluster', 'upgrade'])).rejects.toThrow(/n3/)
  await restart('n1', release)
  await restart('n3', root)
  await restart('n1', root)
  await expect(nodes.ok(['put', 'k', 'v', '--ttl', '1h'])).rejects.toThrow('cluster upgrade')
  await nodes.ok(['cluster', 'upgrade'])
  await nodes.ok(['put', 'k', 'v', '--ttl', '1h'])

  // The released command still works against the upgraded cluster, but the released node refuses the new format.
  expect(await nodes.ok(['get', 'k'], { checkout: release })).toBe('v\n')
  expect(await upgradeCluster(nodes, ['--dry-run'])).toMatchObject({ currentLevel: LATEST_LEVEL })
  await checkRefusesStores(nodes, 'n2', release)
  await restart('n2', root)
})

describeRelease(releaseOf('0.1.1'), async (nodes, release, restart) => {
  const client = nodes.kv
  // Inside the watched span, so that the sample's batch spans two ranges.
  await nodes.ok(['range', 'split', '--key', 'h'], { checkout: release })
  const cursor = await readCursor(client)
  const samples: string[] = []
  const restartAtLevel2 = async (name: string, checkout: string): Promise<void> => {
    samples.push(await restart(name, checkout))
    await writeLevel2Sample(client, samples.at(-1)!)
  }

  await checkMixedLockers(nodes, release)
  await restartAtLevel2('n1', root)
  await checkMixedLockers(nodes, release)
  await restartAtLevel2('n2', root)
  await checkMixedLockers(nodes, release)
  const reported = JSON.parse(await nodes.ok(['version', '-o', 'json'])) as { nodes: object[] }
  expect(new Set(reported.nodes)).toEqual(
    new Set([
      { node: 'n1', version },
      { node: 'n2', version },
      { node: 'n3', version: '0.1.0' },
    ]),
  )

  // While n3 is old, the command succeeds and changes nothing, whichever release runs it and whichever answers.
  const [n1, , n3] = nodes.endpoints as [string, string, string]
  for (const checkout of [root, release]) {
    for (const endpoint of [n1, n3]) {
      expect(await upgradeCluster(nodes, ['--endpoints', endpoint], checkout)).toMatchObject({
        targetLevel: 2,
        done: true,
      })
    }
  }
  await expect(upgradeCluster(nodes, ['--level', '3'])).rejects.toThrow('n3 runs an older release')
  await expect(upgradeCluster(nodes, ['--level', '3', '--endpoints', n3])).rejects.toThrow('runs an older release')

  // A rollback is possible even after every node has run this release.
  await restartAtLevel2('n3', root)
  await restartAtLevel2('n1', release)
  await restartAtLevel2('n1', root)

  await using lock = await client.lock('locks/upgrade')
  expect(await upgradeCluster(nodes, [], release)).toMatchObject({ currentLevel: LATEST_LEVEL, done: true })
  expect(await client.txn({ checks: [lock.guard] })).toMatchObject({ succeeded: true })
  await checkRefusesStores(nodes, 'n2', release)
  await restartAtLevel2('n2', root)

  await checkLevel2Samples(nodes, release, { samples, cursor })
})

for (const old of RELEASES.filter(({ level }) => level === 3)) {
  describeRelease(old, async (nodes, release, restart) => {
    const released = old.version
    const client = nodes.kv
    await nodes.ok(['range', 'split', '--key', 'h'], { checkout: release })
    const cursor = await readCursor(client)
    const samples: string[] = []
    const versions = new Map(nodes.names.map((name) => [name, released]))
    await using lock = await client.lock('locks/upgrade', { ttlMs: 120_000 })

    // At level 3, both releases have the same format, so the whole cluster can go back.
    for (const checkout of [root, release]) {
      for (const name of nodes.names) {
        samples.push(await restart(name, checkout))
        await writeLevel2Sample(client, samples.at(-1)!)
        await client.increment('restarts')
        versions.set(name, checkout === root ? version : released)
        await checkVersions(nodes, versions)
        await checkLevel4IsRefused(nodes)
        // Each command accepts the answers of both releases.
        if ([...versions.values()].includes(released)) await checkStaysAtLevel(nodes, 3, [root, release])
        for (const command of [root, release])
          await nodes.ok(['node', 'can-stop', name, '--wait'], { checkout: command })
      }
    }

    expect(await nodes.ok(['get', 'restarts'], { checkout: release })).toBe('6\n')
    for (const name of nodes.names) await restart(name, root)
    expect(await upgradeCluster(nodes, [], release)).toMatchObject({ currentLevel: LATEST_LEVEL, done: true })
    await client.transact(async (tx) => tx.increment('restarts', await tx.count({ prefix: 'restarts' })))
    expect(await nodes.ok(['get', 'restarts'], { checkout: release })).toBe('7\n')
    await checkRefusesStores(nodes, 'n2', release)
    await restart('n2', root)
    expect(await client.txn({ checks: [lock.guard] })).toMatchObject({ succeeded: true })
    await checkLevel2Samples(nodes, release, { samples, cursor })
  })
}

for (const old of RELEASES.filter(({ level }) => level === 4)) {
  describeRelease(old, async (nodes, release, restart) => {
    const client = nodes.kv
    const library = await loadClientLibrary(release)
    using oldClient = library.openClient({ endpoints: nodes.endpoints, timeoutMs: 60_000 })
    await nodes.ok(['range', 'split', '--key', 'h'], { checkout: release })
    const cursor = await readCursor(client)
    const samples: string[] = []
    const versions = new Map(nodes.names.map((name) => [name, old.version]))
    await using lock = await client.lock('locks/upgrade', { ttlMs: 120_000 })

    // At level 4, both releases have the same format, so the whole cluster can go back.
    for (const checkout of [root, release]) {
      for (const name of nodes.names) {
        const sample = await restart(name, checkout)
        samples.push(sample)
        await writeLevel2Sample(client, sample)
        versions.set(name, checkout === root ? version : old.version)
        await checkVersions(nodes, versions)
        await checkLevel4Works(client, `${sample}/new`)
        await checkLevel4Works(oldClient, `${sample}/old`)
        // Each command accepts the answers of both releases.
        if ([...versions.values()].includes(old.version)) await checkStaysAtLevel(nodes, 4, [root, release])
        for (const command of [root, release])
          await nodes.ok(['node', 'can-stop', name, '--wait'], { checkout: command })
      }
    }

    expect(await nodes.ok(['get', 'a/level-4/total'], { checkout: release })).toBe(`${samples.length * 2 * 2}\n`)

    for (const name of ['n1', 'n2']) await restart(name, root)
    await expect(upgradeCluster(nodes, ['--level', '5'])).rejects.toThrow('n3 runs an older release')
    await restart('n3', root)
    // A rollback is still possible, so no queue may hold a backlog yet.
    expect(await writeBacklog(nodes.endpoints, 'refused')).toBe(false)

    expect(await upgradeCluster(nodes, [], release)).toMatchObject({ currentLevel: LATEST_LEVEL, done: true })
    await writeBacklog(nodes.endpoints, 'accepted')
    await checkRefusesStores(nodes, 'n2', release)
    await restart('n2', root)
    await assertBacklog(nodes.endpoints, 'accepted')
    await checkRefusesBackups(nodes, release, [], allStores)
    await checkLevel4Works(oldClient, 'raised')
    expect(await client.txn({ checks: [lock.guard] })).toMatchObject({ succeeded: true })
    await checkLevel2Samples(nodes, release, { samples, cursor })
  })

  if (isMixedWith(old))
    (hasRelease(old.commit) ? test : test.skip)(
      `a cluster at level 3 is raised to level 4 under writes while a node runs ${old.version}`,
      () => checkMixedClusterRaisesLevel(old),
      600_000,
    )
}

for (const old of RELEASES.filter(({ level }) => level === 5)) {
  describeRelease(old, async (nodes, release, restart) => {
    const client = nodes.kv
    const library = await loadClientLibrary(release)
    using oldClient = library.openClient({ endpoints: nodes.endpoints, timeoutMs: 60_000 })
    await nodes.ok(['range', 'split', '--key', 'h'], { checkout: release })
    const cursor = await readCursor(client)
    const samples: string[] = []
    const versions = new Map(nodes.names.map((name) => [name, old.version]))
    await using lock = await client.lock('locks/upgrade', { ttlMs: 120_000 })

    // Both releases have the same level and format, so the whole cluster can go back.
    for (const checkout of [root, release]) {
      for (const name of nodes.names) {
        const sample = await restart(name, checkout)
        samples.push(sample)
        await writeLevel2Sample(client, sample)
        await writeBacklog(nodes.endpoints, sample)
        versions.set(name, checkout === root ? version : old.version)
        await checkVersions(nodes, versions)
        await checkLevel4Works(client, `${sample}/new`)
        await checkLevel4Works(oldClient, `${sample}/old`)
        // Each command accepts the answers of both releases.
        await checkStaysAtLevel(nodes, 5, [root, release])
        for (const command of [root, release])
          await nodes.ok(['node', 'can-stop', name, '--wait'], { checkout: command })
      }
    }

    for (const name of nodes.names) await restart(name, root)
    for (const sample of samples) await assertBacklog(nodes.endpoints, sample)
    expect(await nodes.ok(['get', 'a/level-4/total'], { checkout: release })).toBe(`${samples.length * 2 * 2}\n`)
    expect(await client.txn({ checks: [lock.guard] })).toMatchObject({ succeeded: true })
    await checkLevel2Samples(nodes, release, { samples, cursor })
  })
}

if (isMixedWith(releaseOf('0.1.1')))
  (hasRelease(releaseOf('0.1.1').commit) ? describe : describe.skip)('new clusters and 0.1.1', testNewClusters)

function testNewClusters(): void {
  let release: string
  beforeAll(async () => {
    release = await buildRelease(releaseOf('0.1.1').commit)
  }, 600_000)

  test('one initial node of that release makes the cluster start at level 2', async () => {
    await using nodes = await TestCluster.reserve()
    for (const name of nodes.names) nodes.startNode(name, { env: allStores, checkout: name === 'n3' ? release : root })
    await nodes.ready()
    await nodes.replicated()
    await nodes.kv.put('k', 'v', { ttlMs: 60_000 })
    // The dry run reports a service as unavailable while the balancer transfers its leader.
    const status = await until('every range has a leader', () => upgradeCluster(nodes, ['--dry-run']))
    expect(status).toMatchObject({ currentLevel: 2, targetLevel: 2, done: true })
  }, 120_000)

  test('a node of that release joins a new cluster without effect, and its command refuses the backups', async () => {
    await using nodes = await TestCluster.reserve({ nodes: 2 })
    const [endpoints, env] = [['--endpoints', nodes.endpoints[0]!], { BASE_KV_BOOTSTRAP_EXPECT: '0' }]
    nodes.startNode('n1', { env: { BASE_KV_BOOTSTRAP_EXPECT: '1', BASE_KV_CLUSTER_SEEDS: nodes.endpoints[0]! } })
    await nodes.ready('n1')
    nodes.startNode('n2', { env, checkout: release })
    const why = `node n2 receives no replicas: its release does not support feature level ${LATEST_LEVEL}`
    await until('status says why', async () =>
      (await nodes.run(['status', ...endpoints], { inProcess: true })).stdout.includes(why),
    )
    expect(await nodes.ok(['status', ...endpoints], { checkout: release })).toContain(why)
    await nodes.ok(['put', 'k', 'v', '--endpoints', nodes.endpoints[1]!], { checkout: release })
    expect(await upgradeCluster(nodes, ['--endpoints', nodes.endpoints.toReversed().join()])).toMatchObject({
      currentLevel: LATEST_LEVEL,
      outdatedNodes: ['n2'],
    })
    expect(JSON.parse(await nodes.ok(['status', ...endpoints])).members).toMatchObject([
      { name: 'n1', state: 'up' },
      { name: 'n2', state: 'up', replicas: 0 },
    ])

    await checkRefusesBackups(nodes, release, endpoints)
  }, 120_000)
}

/** No new cluster of these two releases starts at level 3, so the first node takes its data from an archive. */
async function checkMixedClusterRaisesLevel(old: Release): Promise<void> {
  const release = await buildRelease(old.commit)
  await using nodes = await TestCluster.reserve({ ...fixtureCluster, nodes: 3, env: { BASE_KV_BOOTSTRAP_EXPECT: '0' } })
  const { env } = unpackLevel2('0.3.0/format-4', nodes)
  for (const name of nodes.names) nodes.startNode(name, { env, checkout: name === 'n1' ? release : root })
  await nodes.ready()
  await until('every range has three voters', async () =>
    (await nodes.ranges()).every(({ voters }) => voters.length === 3),
  )
  await nodes.replicated()

  const writers = startWriters(nodes.kv, { count: 4, pauseMs: 10 })
  try {
    await checkLevel4IsRefused(nodes)
    expect(await upgradeCluster(nodes, [])).toMatchObject({ currentLevel: 4, done: true })
    await checkLevel4Works(nodes.kv, 'raised')
  } finally {
    await writers.stop()
  }
  // The release opens the stores that today's node has raised.
  await nodes.stop('n2', 'SIGTERM')
  nodes.startNode('n2', { env, checkout: release })
  await nodes.ready()
  await nodes.replicated()
  expect(await writers.missing(nodes.kv)).toEqual([])
  await assertSample(nodes.kv, nodes.endpoints[1]!, 'unflushed')
}

const loadClientLibrary = (release: string): Promise<typeof import('@base-kv/client')> =>
  import(join(release, 'packages/base-kv/client/dist/index.js'))

/** @param versions the version that each node must report, by node name */
async function checkVersions(nodes: TestCluster, versions: ReadonlyMap<string, string>): Promise<void> {
  const reported = JSON.parse(await nodes.ok(['version', '-o', 'json'])) as { nodes: object[] }
  expect(new Set(reported.nodes)).toEqual(new Set([...versions].map(([node, version]) => ({ node, version }))))
}

/** Clients of both releases exclude each other on one lock, a watch misses none of their writes, and increment is refused. */
async function checkMixedLockers(nodes: TestCluster, release: string): Promise<void> {
  const old = await loadClientLibrary(release)
  using oldClient = old.openClient({ endpoints: nodes.endpoints, timeoutMs: 30_000 })
  const client = nodes.kv
  await client.put('mixed/count', '0')
  using watch = client.watch({ key: 'mixed/count' })
  await watch.ready
  const count = async (locker: SnapshotClient): Promise<void> => {
    for (let round = 0; round < 3; round++) {
      await using _lock = await locker.lock('mixed/lock')
      await locker.put('mixed/count', String(Number(Buffer.from((await locker.get('mixed/count'))!)) + 1))
    }
  }
  await Promise.all([oldClient, client, oldClient, client].map(count))
  await client.delete('mixed/count')
  const seen: number[] = []
  for await (const { value } of watch) {
    if (!value) break
    seen.push(Number(Buffer.from(value)))
  }
  expect(seen).toEqual(Array.from({ length: 12 }, (_, index) => index + 1))
  await expect(client.increment('mixed/count')).rejects.toMatchObject({
    code: 'Unimplemented',
    message: expect.stringContaining('cluster upgrade'),
  })
}

/** An old node must not take an increment for a delete, or ignore a span check or a new TTL. Conflicts still resolve. */
async function checkLevel4IsRefused({ kv: client }: TestCluster): Promise<void> {
  await client.put('level-4', '0', { ttlMs: 600_000 })
  const entry = (await client.getEntry('level-4'))!
  for (const call of [
    () => client.batch([{ increment: { key: 'level-4' } }]),
    () => client.txn({ checks: [{ prefix: 'level-4', keys: [] }], writes: [{ delete: { key: 'level-4' } }] }),
    () => client.renew(entry, { ttlMs: 1_000 }),
  ])
    await expect(call()).rejects.toMatchObject({ code: 'Unimplemented' })
  const add = () =>
    client.transact(async (tx) => tx.put('level-4', String(Number(Buffer.from((await tx.get('level-4'))!)) + 1)))
  await Promise.all([add(), add(), add(), add()])
  expect(await client.getText('level-4')).toBe('4')
}

/** Increments and span checks work across ranges, and a renewal changes a TTL. Adds 2 to the key `a/level-4/total`. */
async function checkLevel4Works(client: SnapshotClient, name: string): Promise<void> {
  const prefix = `z/level-4/${name}/`
  // Both transactions insert a key into the span that they count, so one of them has to see the other's key.
  const insert = (key: string) =>
    client.transact(async (tx) => {
      tx.put(prefix + key, String(await tx.count({ prefix })))
      tx.increment('a/level-4/total', 1)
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
  release: string,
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

const upgradeCluster = async (nodes: TestCluster, flags: string[], checkout = root): Promise<unknown> =>
  JSON.parse(await nodes.ok(['cluster', 'upgrade', ...flags], { checkout }))

/** The commands run at once, because each waits five seconds for news that the old nodes have been upgraded. */
async function checkStaysAtLevel(nodes: TestCluster, level: number, checkouts: readonly string[]): Promise<void> {
  for (const status of await Promise.all(checkouts.map((checkout) => upgradeCluster(nodes, [], checkout))))
    expect(status).toMatchObject({ currentLevel: level, done: true })
}

/** Stops the node, and checks that the release exits without changing its stores. */
async function checkRefusesStores(nodes: TestCluster, name: string, release: string): Promise<void> {
  await nodes.stop(name, 'SIGTERM')
  // The lock database is left out: a node opens it before it reads the format.
  const files = (): string[] =>
    globSync(join(nodes.nodeFolder(name), 'data/stores/*/{identity.json,data/*,log*/*}'))
      .sort()
      .map((path) => `${path} ${statSync(path).size} ${statSync(path).mtimeMs}`)
  const before = files()
  expect(before.length).toBeGreaterThan(0)
  expect(await nodes.startNode(name, { env: allStores, checkout: release }).ended).toMatchObject({ code: 78 })
  expect(files()).toEqual(before)
}

/** Both commands back up the cluster, and the release refuses to restore either backup. */
async function checkRefusesBackups(nodes: TestCluster, release: string, flags: string[], env = {}): Promise<void> {
  await using target = await TestCluster.reserve({ nodes: 1 })
  for (const [index, checkout] of [root, release].entries()) {
    const backup = join(nodes.nodeFolder('n1'), `backup${index}`)
    await nodes.ok(['backup', 'create', backup, ...flags], { checkout })
    await nodes.ok(['backup', 'verify', backup])
    expect(
      await runCli(['restore', backup, '--config', target.writeConfig('n1')], { checkout: release, env }),
    ).toMatchObject({
      code: 78,
      stderr: expect.stringContaining('start the newer base-kv'),
    })
    expect(existsSync(join(target.nodeFolder('n1'), 'data/stores'))).toBe(false)
  }
}

/** `upgrade` gets a cluster of three nodes that run the release and are being written to. */
function describeRelease(
  old: Release,
  upgrade: (nodes: TestCluster, release: string, restart: Restart) => Promise<void>,
): void {
  if (!isMixedWith(old)) return
  const { commit } = old
  const isAvailable = hasRelease(commit)
  if (!isAvailable) process.stderr.write(`skipped, rolling upgrade: the git history does not contain ${commit}\n`)

  ;(isAvailable ? describe : describe.skip)(`compatibility with ${old.version}`, () => {
    let release: string
    beforeAll(async () => {
      release = await buildRelease(commit)
    }, 600_000)

    test('a rolling upgrade under writes, with a rollback on the way, loses nothing', async () => {
      await using nodes = await TestCluster.reserve({ failover: true })
      const { kv: client, names, endpoints } = nodes
      for (const name of names) nodes.startNode(name, { env: allStores, checkout: release })
      await nodes.ready()
      await nodes.ok(['range', 'split', '--key', 'writers/2'], { checkout: release })
      const writers = startWriters(client, { count: 4, pauseMs: 10 })
      const samples: string[] = []

      const restart: Restart = async (name, checkout) => {
        await nodes.stop(name, 'SIGTERM')
        nodes.startNode(name, { env: allStores, checkout })
        await nodes.ready()
        await nodes.replicated()
        const sample = `sample${samples.length}`
        samples.push(sample)
        await writeSample(client, endpoints[names.indexOf(name)]!, sample)
        const before = [...writers.acknowledged.values()].join()
        await until('the writers make progress', () => [...writers.acknowledged.values()].join() !== before)
        return sample
      }

      try {
        await upgrade(nodes, release, restart)
      } finally {
        await writers.stop()
      }
      expect(await writers.missing(client)).toEqual([])
      for (const sample of samples) await assertSample(client, endpoints[0]!, sample)
    }, 600_000)
  })
}
