/** The steps of "Turn TLS on in a running cluster" in docs/security.md, on real nodes. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { TestCluster } from '../harness/cluster.ts'

test('a cluster keeps its data when all nodes restart with TLS, and a node that was missed is unreachable', async () => {
  await using cluster = await TestCluster.start({ failover: true })
  await cluster.kv.put('key', 'before')
  const at = (name: string) => join(cluster.folder, name)
  const cert = (...args: string[]) => cluster.ok(['cert', ...args, '--dir', cluster.folder])
  await cert('ca')
  await Promise.all([cert('node', 'node', '--host', '127.0.0.1'), cert('client', 'admin')])
  const settings = {
    tls: { ca: at('ca.crt'), cert: at('node.crt'), key: at('node.key') },
    cluster: { secret: 'a-secret-that-is-long-enough-for-gossip' },
  }
  await cluster.ok(['node', 'check', '--config', cluster.writeConfig('n1', settings)])

  await Promise.all(cluster.names.map((name) => cluster.stop(name)))
  for (const name of ['n1', 'n2']) cluster.startNode(name, { settings })
  cluster.startNode('n3')
  const [ca, certificate, key] = ['ca.crt', 'admin.crt', 'admin.key'].map((name) => readFileSync(at(name)))
  const tls = { ca: ca!, cert: certificate!, key: key! }
  const client = cluster.client({ tls, timeoutMs: 60_000, unreachablePatienceMs: 60_000 })
  expect(Buffer.from((await client.get('key'))!).toString()).toBe('before')
  await until('n3 is rejected', () => cluster.logText('n1').includes('does not use TLS'))
  const flags = ['--tls-ca', at('ca.crt'), '--tls-cert', at('admin.crt'), '--tls-key', at('admin.key')]
  const status = async () => (await cluster.run(['status', '-o', 'table', ...flags])).stdout
  expect(await status()).toMatch(/node n3 \S+ is unreachable/)
  await expect(cluster.client({ timeoutMs: 2_000 }).get('key')).rejects.toThrow()

  await cluster.stop('n3')
  cluster.startNode('n3', { settings })
  await until('healthy', async () => (await status()).startsWith('healthy: 3 of 3'))
}, 120_000)
