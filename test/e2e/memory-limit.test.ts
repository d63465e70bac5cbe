/** Nodes and brokers find the memory limit of their cgroup. */
import { execFileSync } from 'node:child_process'
import { expect, test } from '@jest/globals'
import { root } from '../harness/cli.ts'
import { TestCluster } from '../harness/cluster.ts'
import { canLimitMemory, MemoryCgroup } from '../harness/memory-cgroup.ts'
import { preload } from '../harness/preload.ts'

const MIB = 1024 * 1024
const withCgroup = canLimitMemory() ? test : test.skip

withCgroup('a node refuses to start below the least limit that works', async () => {
  using group = new MemoryCgroup(192 * MIB)
  await using cluster = await TestCluster.reserve({ nodes: 1 })
  const { code, stderr } = await cluster.startNode('n1', group.options).ended
  expect(stderr).toContain('the memory limit is 192 MiB, and a node needs at least 256 MiB')
  expect(code).toBe(78)
})

withCgroup('node check shows the settings that follow from the limit', async () => {
  using group = new MemoryCgroup(256 * MIB)
  await using cluster = await TestCluster.reserve({ nodes: 1 })
  const output = await cluster.ok(['node', 'check', '--config', cluster.writeConfig('n1'), '-o', 'json'], group.options)
  expect(JSON.parse(output)).toMatchObject({
    settings: { 'limits.memoryBytes': 256 * MIB, 'storage.memoryBytes': 36 * MIB },
  })
})

test("the limit of a parent cgroup bounds a node's clients and a broker's messages", () => {
  const files = { '/proc/self/cgroup': '0::/pod/container', '/sys/fs/cgroup/pod/memory.max': String(512 * MIB) }
  const imitation = preload(`import fs from 'node:fs'
    import { syncBuiltinESMExports } from 'node:module'
    const [{ readFileSync }, files] = [fs, ${JSON.stringify(files)}]
    fs.readFileSync = (path, options) => files[path] ?? readFileSync(path, options)
    syncBuiltinESMExports()`)
  const program = `import { processLimits } from './packages/app/process/dist/index.js'
    import { MessageMemory } from './packages/mqtt/mqtt-engine/dist/delivery/message-memory.js'
    const budgets = [new MessageMemory(), new MessageMemory(${512 * MIB})]
    console.log(JSON.stringify([processLimits().memoryBytes, ...budgets.map((budget) => budget.prefetchBytes)]))`
  const output = execFileSync(process.execPath, [imitation, '-e', program], { cwd: root, encoding: 'utf8' })
  const [nodeBytes, brokerBytes, expectedBrokerBytes] = JSON.parse(output) as number[]
  expect([nodeBytes, brokerBytes]).toEqual([512 * MIB, expectedBrokerBytes])
})
