import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { freePorts, until } from '@base-kv/test-kit'
import { root } from '../harness/cli.ts'
import { allStores, runs, TestCluster } from '../harness/cluster.ts'

test('the MQTT example fails and stops its nodes if the port of a broker is in use', async () => {
  await using cluster = await TestCluster.reserve({ env: allStores })
  const [first, , third] = await freePorts(3)
  await using other = createServer()
  await once(other.listen(third, '127.0.0.1'), 'listening')
  const args = ['--data', cluster.folder, '--base-port', String(cluster.basePort), '--port', String(first)]
  const example = spawn(process.execPath, [join(root, 'examples/mqtt-cluster/cluster.mjs'), ...args], {
    env: { ...process.env, ...cluster.environment },
  })
  const closed = once(example, 'close')
  let output = ''
  for (const stream of [example.stdout, example.stderr]) stream.on('data', (text) => (output += text))
  const listsBrokers = () => existsSync(join(cluster.folder, 'brokers.json'))
  try {
    const pids = await until('the nodes run', () => {
      const nodes = cluster.nodes()
      return nodes.length === 3 && nodes.every(({ pid }) => pid && runs(pid)) && nodes.map(({ pid }) => pid)
    })
    await until('the example ends or lists its brokers', () => example.exitCode !== null || listsBrokers())
    expect(listsBrokers()).toBe(false)
    expect(await closed).toEqual([1, null])
    expect(output).toMatch(/b3 cannot listen: .*choose another --port\n[^]*b3 did not start/)
    expect(pids.filter(runs)).toEqual([])
  } finally {
    example.kill('SIGINT')
    await closed
  }
})

test('a broker of the example waits for a cluster that is not reachable yet', async () => {
  await using cluster = await TestCluster.reserve({ nodes: 1, env: allStores })
  const [port] = await freePorts(1)
  const args = ['--port', String(port), '--endpoints', cluster.endpoints.join()]
  const broker = spawn(process.execPath, [join(root, 'examples/mqtt-cluster/broker.mjs'), ...args])
  let output = ''
  for (const stream of [broker.stdout, broker.stderr]) stream.on('data', (text) => (output += text))
  try {
    await until('the first attempt fails', () => output.includes('no node is reachable'))
    cluster.startNode('n1')
    await until('the broker listens or exits', () => output.includes('is listening') || broker.exitCode !== null)
    expect(output).toMatch(/b1 is waiting for the cluster: [^]*b1 is listening/)
  } finally {
    broker.kill('SIGKILL')
  }
})
