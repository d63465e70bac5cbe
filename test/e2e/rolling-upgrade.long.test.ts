import { execFileSync } from 'node:child_process'
import { globSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { ChildNodes } from '../harness/child-nodes.ts'
import { root } from '../harness/cli.ts'
import { allStores } from '../harness/cluster.ts'
import { buildRelease, hasRelease, RELEASE } from '../harness/released.ts'
import { assertSample, writeSample } from '../harness/sample-data.ts'
import { startWriters } from '../harness/writers.ts'

if (!hasRelease()) process.stderr.write(`skipped, rolling upgrade: the git history does not contain ${RELEASE}\n`)

;(hasRelease() ? describe : describe.skip)(`compatibility with ${RELEASE}`, () => {
  let release: string
  beforeAll(async () => {
    release = await buildRelease()
  }, 600_000)

  test('every export of every package still resolves', () => {
    const entryPoints = globSync('packages/*/*/dist/index.js', { cwd: release })
    expect(entryPoints.length).toBeGreaterThan(30)
    const pairs = entryPoints.map((path) => [join(release, path), join(root, path)])
    const script = `for (const paths of ${JSON.stringify(pairs)}) {
      const [released, current] = await Promise.all(paths.map((path) => import(path)))
      for (const name in released) if (!(name in current)) console.log(paths[1], name)
    }`
    expect(execFileSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' })).toBe('')
  })

  test('a rolling upgrade under writes, with a rollback on the way, loses nothing', async () => {
    await using nodes = await ChildNodes.configure(3)
    const { client, names, endpoints } = nodes
    for (const name of names) nodes.start(name, allStores, release)
    for (const name of names) await nodes.ready(name)
    await nodes.ok(['range', 'split', '--key', 'writers/2'], release)
    const writers = startWriters(client, { count: 4, pauseMs: 10 })
    const samples: string[] = []

    const restart = async (name: string, checkout: string) => {
      await nodes.stop(name, 'SIGTERM')
      nodes.start(name, allStores, checkout)
      for (const other of names) await nodes.ready(other)
      await nodes.whole()
      samples.push(`sample${samples.length}`)
      await writeSample(client, endpoints[names.indexOf(name)]!, samples.at(-1)!)
      const before = [...writers.acknowledged.values()].join()
      await until('the writers make progress', () => [...writers.acknowledged.values()].join() !== before)
    }

    try {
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
      expect(await nodes.ok(['get', 'k'], release)).toBe('v\n')
      await nodes.stop('n2', 'SIGTERM')
      expect(await nodes.start('n2', allStores, release).ended).toMatchObject({ code: 78 })
      await restart('n2', root)
    } finally {
      await writers.stop()
    }
    expect(await writers.missing(client)).toEqual([])
    for (const sample of samples) await assertSample(client, endpoints[0]!, sample)
  }, 300_000)
})
