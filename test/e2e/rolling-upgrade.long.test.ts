import { execFileSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { root } from '../harness/cli.ts'
import { allStores, TestCluster } from '../harness/cluster.ts'
import { readChanges, readCursor, writeLevel2Sample } from '../harness/level-2-sample.ts'
import { buildRelease, hasRelease, LEVEL_1_RELEASE, LEVEL_2_RELEASE } from '../harness/released.ts'
import { assertSample, writeSample } from '../harness/sample-data.ts'
import { startWriters } from '../harness/writers.ts'

/** Restarts a node from a checkout and writes a sample through it. @returns the sample's name */
type Restart = (name: string, checkout: string) => Promise<string>

const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string }

describeRelease(LEVEL_1_RELEASE, async (nodes, release, restart) => {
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
  await nodes.stop('n2', 'SIGTERM')
  expect(await nodes.startNode('n2', { env: allStores, checkout: release }).ended).toMatchObject({ code: 78 })
  await restart('n2', root)
})

describeRelease(LEVEL_2_RELEASE, async (nodes, release, restart) => {
  const client = nodes.kv
  // Inside the watched span, so that the sample's batch spans two ranges.
  await nodes.ok(['range', 'split', '--key', 'h'], { checkout: release })
  const cursor = await readCursor(client)
  const samples: string[] = []
  const restartAtLevel2 = async (name: string, checkout: string): Promise<void> => {
    samples.push(await restart(name, checkout))
    await writeLevel2Sample(client, samples.at(-1)!)
  }

  await restartAtLevel2('n1', root)
  await restartAtLevel2('n2', root)
  const reported = JSON.parse(await nodes.ok(['version', '-o', 'json'])) as { nodes: object[] }
  expect(new Set(reported.nodes)).toEqual(
    new Set([
      { node: 'n1', version },
      { node: 'n2', version },
      { node: 'n3', version: '0.1.0' },
    ]),
  )
  await restartAtLevel2('n1', release)
  await restartAtLevel2('n3', root)
  await restartAtLevel2('n1', root)

  // There is no new format or level, so a rollback remains possible.
  await nodes.ok(['cluster', 'upgrade'])
  await restartAtLevel2('n2', release)

  const changes = await readChanges(client, cursor)
  for (const name of samples) {
    const valuesOf = (key: string) => changes.filter((change) => change.key === key).map(({ value }) => value)
    expect(valuesOf(`g/deleted/${name}`)).toEqual(['first', undefined])
    expect(valuesOf(`h/kept/${name}`)).toEqual(['first', 'second'])
    expect(await client.getEntry(`c/lease/${name}`)).toHaveProperty('ttlMs')
    expect(await nodes.ok(['get', `x/leased/${name}`], { checkout: release })).toBe(`${name}\n`)
  }
})

/** `upgrade` gets a cluster of three nodes that run the release and are being written to. */
function describeRelease(
  commit: string,
  upgrade: (nodes: TestCluster, release: string, restart: Restart) => Promise<void>,
): void {
  const isAvailable = hasRelease(commit)
  if (!isAvailable) process.stderr.write(`skipped, rolling upgrade: the git history does not contain ${commit}\n`)

  ;(isAvailable ? describe : describe.skip)(`compatibility with ${commit}`, () => {
    let release: string
    beforeAll(async () => {
      release = await buildRelease(commit)
    }, 600_000)

    test('every export of every package still resolves', () => {
      // The dashboard loads only in a browser.
      const entryPoints = globSync('packages/*/*/dist/index.js', { cwd: release }).filter(
        (path) => !path.includes('/dashboard/'),
      )
      expect(entryPoints.length).toBeGreaterThan(30)
      const pairs = entryPoints.map((path) => [join(release, path), join(root, path)])
      const script = `for (const paths of ${JSON.stringify(pairs)}) {
        const [released, current] = await Promise.all(paths.map((path) => import(path)))
        for (const name in released) if (!(name in current)) console.log(paths[1], name)
      }`
      expect(execFileSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' })).toBe('')
    })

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
    }, 300_000)
  })
}
