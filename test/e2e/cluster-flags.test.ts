/** The `cluster` commands fail when they cannot do what was asked, and then lose nothing. */
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { allStores, TestCluster } from '../harness/cluster.ts'

async function expectRefusal(cluster: TestCluster, line: string, code: number, text: string) {
  expect(await cluster.run(['cluster', ...line.split(' ')])).toMatchObject({
    code,
    stderr: expect.stringContaining(text),
  })
}

test('cluster up accepts only the flags that it can honour', async () => {
  await using cluster = await TestCluster.up({ nodes: 1, ranges: 2 })
  await cluster.ok(['put', 'key', 'kept'])
  expect(await cluster.ok(['cluster', 'up', '--detach', '--no-mqtt', ...cluster.upFlags(2)])).toContain(
    'already running',
  )
  for (const flag of ['--fresh', '--nodes 2', `--base-port ${cluster.basePort + 1}`, '--ranges 3'])
    await expectRefusal(cluster, `up --detach ${flag}`, 78, `cannot apply ${flag}`)
  await expectRefusal(cluster, `up --no-mqtt --mqtt-port ${cluster.basePort}`, 2, '--no-mqtt')

  await cluster.ok(['cluster', 'down'])
  // The base port is held by its reservation.
  await expectRefusal(cluster, `up --detach --fresh --nodes 1 --base-port ${cluster.basePort - 1}`, 78, 'in use')
  expect(await cluster.ok(['cluster', 'up', '--detach', ...cluster.upFlags(3)])).toContain('there are 4 ranges')
  expect(await cluster.ok(['get', 'key'])).toBe('kept\n')
})

test('cluster up starts the stopped nodes and resumes the paused ones', async () => {
  await using cluster = await TestCluster.up({ nodes: 2, ranges: 2 })
  await cluster.ok(['put', 'key', 'kept'])
  await cluster.ok(['cluster', 'kill', 'n1'])
  await cluster.ok(['cluster', 'pause', 'n2'])
  expect(await cluster.ok(['cluster', 'up', '--detach', ...cluster.upFlags(2)])).toContain('resuming n2; starting n1')
  expect(await cluster.ok(['get', 'key'])).toBe('kept\n')
})

test('cluster up leaves a lost node down until it is wiped, even if no survivor is running', async () => {
  await using cluster = await TestCluster.up({ nodes: 2 })
  await cluster.ok(['cluster', 'kill', 'n2'])
  await cluster.ok(['cluster', 'recover', '--lost', 'n2', '--accept-data-loss'])
  await cluster.ok(['node', 'decommission', 'n2'])
  for (const fault of [null, 'pause', 'kill']) {
    if (fault) await cluster.ok(['cluster', fault, 'n1'])
    if (fault) await expectRefusal(cluster, 'start n2', 78, 'declared lost')
    const output = await cluster.ok(['cluster', 'up', '--detach'])
    expect(output).toMatch(/^n2 .* stopped /m)
    expect(output).toContain('lost, so it stays down')
    await cluster.ok(['put', 'key', 'value'])
  }
  expect(await cluster.ok(['cluster', 'status', '--output', 'table'])).toContain('cluster wipe n2')
  await cluster.ok(['cluster', 'wipe', 'n2'])
  expect(await cluster.ok(['cluster', 'up', '--detach'])).toContain('starting n2')
})

test('a lost node that holds the only replica of some keys starts, but not without the survivor', async () => {
  await using cluster = await TestCluster.up({ nodes: 2, env: allStores })
  await cluster.ok(['balancer', 'disable', 'replica-count', '--service', 'kv.store'])
  await cluster.ok(['range', 'replicas', '--voters', 'n2'])
  await until('n1 has deleted its replica', async () => (await cluster.range()).replicas.length === 1)
  await cluster.ok(['put', 'key', 'kept'])
  await cluster.ok(['cluster', 'kill', 'n2'])
  const recover = ['cluster', 'recover', '--lost', 'n2', '--accept-data-loss', '--output', 'table']
  expect(await cluster.run(recover)).toMatchObject({ code: 69, stdout: expect.stringContaining('Keep the data of n2') })
  const { stdout } = await cluster.run(['cluster', 'status', '--output', 'table'])
  expect(stdout).toMatch(/may hold keys that were not recovered.*cluster start n2/)
  await cluster.ok(['cluster', 'down'])
  await expectRefusal(cluster, 'start n2', 78, 'declared lost')
  expect(await cluster.ok(['cluster', 'up', '--detach'])).toContain('starting 2 nodes')
  expect(await cluster.ok(['get', 'key'])).toBe('kept\n')
})

test('start, resume and wipe do not pass over paused nodes', async () => {
  await using cluster = await TestCluster.up({ nodes: 2 })
  for (const name of cluster.names) await cluster.ok(['cluster', 'pause', name])
  await expectRefusal(cluster, 'start n1', 2, 'cluster resume n1')
  await expectRefusal(cluster, 'resume leader', 2, 'n1, n2')
  await cluster.ok(['cluster', 'kill', 'n2'])
  await expectRefusal(cluster, 'wipe n2', 69, '--force')
})
