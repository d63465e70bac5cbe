/** A disk of 1 TB has less than 5% free. Only `statfs` is imitated, with the large `bsize` of Docker Desktop's bind mounts. */
import { spawnSync } from 'node:child_process'
import { appendFileSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { root, runCli } from '../harness/cli.ts'
import { type Environment, TestCluster } from '../harness/cluster.ts'
import { preload } from '../harness/preload.ts'

const GB = 1e9

/** Also removes the percentage that the harness gives every node. */
const diskWith = (freeBytes: number): Environment => ({
  BASE_KV_STORAGE_DISK_FREE_PERCENT_MIN: '',
  NODE_OPTIONS: preload(`import promises from 'node:fs/promises'
    import { syncBuiltinESMExports } from 'node:module'
    promises.statfs = async () => ({ bsize: 256_000, frsize: 1000, blocks: 1e9, bavail: ${freeBytes / 1000} })
    syncBuiltinESMExports()`),
})

async function expectNoSpace(cluster: TestCluster): Promise<void> {
  await cluster.health('n1', /low on disk space/)
  const { code, stderr } = await cluster.run(['put', 'key', 'value'])
  expect([code, stderr]).toEqual([1, expect.stringMatching(/NO_SPACE.*storage\.diskFreePercentMin/s)])
}

test('a production node refuses writes, and takes them once the setting that it names is lowered', async () => {
  await using cluster = await TestCluster.reserve({ nodes: 1, env: diskWith(45 * GB) })
  cluster.startNode('n1')
  await expectNoSpace(cluster)
  await cluster.stop('n1')

  cluster.startNode('n1', { settings: { storage: { diskFreePercentMin: 4 } } })
  await cluster.ready()
  await cluster.ok(['put', 'key', 'value'])
  expect(await cluster.kv.getText('key')).toBe('value')
})

test('without a percentage, a node still refuses writes before its disk is full', async () => {
  await using cluster = await TestCluster.reserve({ nodes: 1, env: diskWith(0.2 * GB) })
  cluster.startNode('n1', { settings: { storage: { diskFreePercentMin: 0 } } })
  await expectNoSpace(cluster)
})

test('a local cluster takes writes, and its balancers give replicas to new nodes', async () => {
  await using cluster = await TestCluster.reserve({ env: diskWith(45 * GB) })
  await cluster.ok(['cluster', 'up', '--detach', '--nodes', '1', '--base-port', `${cluster.basePort}`])
  await cluster.ok(['put', 'key', 'value'])
  expect(await cluster.kv.getText('key')).toBe('value')
  await cluster.ok(['cluster', 'add'])
  await cluster.ok(['cluster', 'add'])
  await until('the range has three voters', async () => (await cluster.range()).voters.length === 3)
})

test("a local cluster keeps the percentage in a node's file", async () => {
  await using cluster = await TestCluster.up({ nodes: 1, env: diskWith(45 * GB) })
  await cluster.stop('n1')
  appendFileSync(join(cluster.nodeFolder('n1'), 'node.yaml'), 'storage: { diskFreePercentMin: 5 }\n')
  await cluster.ok(['cluster', 'start', 'n1'])
  await expectNoSpace(cluster)
})

test('the tour passes', async () => {
  const { code, stdout, stderr } = await runCli(['tour', '--rounds', '1'], { env: diskWith(45 * GB) })
  expect(code === 0 ? '' : stdout + stderr).toBe('')
})

test('the nodes of the Compose file keep no percentage free', () => {
  const [shared] = /^x-environment:.*?\n\n/ms.exec(readFileSync(join(root, 'docker-compose.yml'), 'utf8')) ?? []
  expect(shared).toContain("BASE_KV_STORAGE_DISK_FREE_PERCENT_MIN: '0'")
})

test.each([
  [45 * GB, /^value\n$/],
  [0.2 * GB, /^NoSpace: .*256 MiB.*TMPDIR/],
])('with %d bytes free, a program with a test node prints %s', (freeBytes, expected) => {
  const program = `import { openClient } from 'base-kv/client'
    import { startTestNode } from 'base-kv/testing'
    try {
      await using node = await startTestNode()
      using client = openClient({ endpoints: node.endpoints })
      await client.put('key', 'value')
      console.log(await client.getText('key'))
    } catch ({ code, message, hint }) {
      console.log(code + ': ' + message + '; ' + hint)
    }`
  const env = { ...process.env, ...diskWith(freeBytes) }
  const { stdout, stderr } = spawnSync(process.execPath, ['-e', program], { cwd: root, env, encoding: 'utf8' })
  expect(stdout + stderr).toMatch(expected)
})
