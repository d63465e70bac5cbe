/** What differs on macOS and Windows, emulated on the system that runs the tests. */
import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { binaryName, binarySuffix } from '../../packages/base-kv/storage/src/level/patched/binary.ts'
import { root } from '../harness/cli.ts'
import { runs, TestCluster } from '../harness/cluster.ts'
import { NATIVE_FOLDER } from '../harness/installation.ts'
import { preload } from '../harness/preload.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const node = (...args: string[]) => spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' })

test('without /proc, a local cluster can be paused, resumed and stopped', async () => {
  const NODE_OPTIONS = preload(`import fs from 'node:fs'
    const { readFileSync } = fs
    fs.readFileSync = (path, options) => readFileSync(String(path).startsWith('/proc/') ? '/absent' : path, options)`)
  await using cluster = await TestCluster.up({ nodes: 1, env: { NODE_OPTIONS, BASE_KV_SUPERVISOR: '' } })
  const { pid } = cluster.node('n1')
  try {
    await cluster.ok(['cluster', 'pause', 'n1'])
    await cluster.ok(['cluster', 'resume', 'n1'])
    await cluster.kv.put('key', 'value')
  } finally {
    // The harness reads /proc, so it does not recognise the start time that `ps` gave this node.
    await cluster.ok(['cluster', 'down'])
  }
  expect(runs(pid)).toBe(false)
})

test('on macOS, a node reads its tables after a crash', async () => {
  // LevelDB finds this system's binary under the name of the macOS one.
  using cache = temporaryFolder()
  const imitation = `base-kv/leveldb/darwin-${process.arch}${binarySuffix()}`
  cpSync(join(NATIVE_FOLDER, binaryName()), join(cache.path, imitation))
  const NODE_OPTIONS = preload(`import fs from 'node:fs'
    import { syncBuiltinESMExports } from 'node:module'
    Object.defineProperty(process, 'platform', { value: 'darwin' })
    const { accessSync } = fs
    // Keeps the imitation out of the clone.
    fs.accessSync = (path, mode) => accessSync(String(path).endsWith('/native') ? '/absent' : path, mode)
    syncBuiltinESMExports()`)
  const env = { NODE_OPTIONS, XDG_CACHE_HOME: cache.path }
  await using cluster = await TestCluster.start({ nodes: 1, env })
  // Enough blocks that LevelDB compresses the index of the table.
  const keys = Array.from({ length: 200 }, (_, i) => `${i}/${'key'.repeat(20)}`)
  const value = 'value'.repeat(1000)
  await Promise.all(keys.map((key) => cluster.kv.put(key, value)))
  await cluster.kv.compact()
  await cluster.stop('n1', 'SIGKILL')
  cluster.startNode('n1')
  await cluster.ready()
  expect(await cluster.ok(['get', keys[7]!])).toBe(`${value}\n`)
})

test('the launcher ignores .DS_Store files among the packages', () => {
  using folder = temporaryFolder()
  mkdirSync(join(folder.path, 'app'))
  writeFileSync(join(folder.path, '.DS_Store'), '')
  const script = `require('./scripts/launch/subfolders.mjs').subfolders(process.argv[1]).join()`
  expect(node('-p', script, folder.path).stdout).toBe('app\n')
})

test.each(['bin/base-kv.mjs', 'scripts/launch.mjs'])('on native Windows, %s points to WSL and Docker', (script) => {
  const windows = preload(`Object.defineProperty(process, 'platform', { value: 'win32' })`)
  expect(node(windows, script)).toMatchObject({ status: 1, stderr: expect.stringContaining('WSL 2 or Docker') })
})
