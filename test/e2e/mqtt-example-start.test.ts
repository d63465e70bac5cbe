import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { createServer } from 'node:net'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { freeBasePort, freePorts, until } from '@base-kv/test-kit'
import { ownEnvironment, root } from '../harness/cli.ts'
import { allStores, runs } from '../harness/cluster.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

test('the MQTT example fails and stops its nodes if the port of a broker is in use', async () => {
  using folder = temporaryFolder()
  const [first, , third] = await freePorts(3)
  await using other = createServer()
  await once(other.listen(third, '127.0.0.1'), 'listening')
  const args = ['--data', folder.path, '--base-port', String(await freeBasePort(3)), '--port', String(first)]
  const example = spawn(process.execPath, [join(root, 'examples/mqtt-cluster/cluster.mjs'), ...args], {
    env: { ...process.env, ...ownEnvironment(), ...allStores },
  })
  const closed = once(example, 'close')
  let output = ''
  for (const stream of [example.stdout, example.stderr]) stream.on('data', (text) => (output += text))
  const listsBrokers = () => existsSync(join(folder.path, 'brokers.json'))
  try {
    const pids = await until('the nodes run', () => {
      const { nodes } = JSON.parse(readFileSync(join(folder.path, 'cluster.json'), 'utf8'))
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
