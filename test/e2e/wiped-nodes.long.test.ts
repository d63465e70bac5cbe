/** Real nodes lose their data. packages/app/daemon/test/identity.test.ts has the protocol cases. */
import { existsSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { adminCall } from '../harness/admin-call.ts'
import { type RunningCli, startCli } from '../harness/cli.ts'
import { runs, still, TestCluster } from '../harness/cluster.ts'

test('cluster remove and wipe refuse to break a quorum, and cluster up does not wait for a wiped node', async () => {
  // A balancer would replace the wiped store before `cluster up` can report it.
  await using cluster = await TestCluster.up({ env: still })
  await cluster.ok(['put', 'greeting', 'hello'])
  await cluster.ok(['cluster', 'kill', 'n2'])
  const refused = await cluster.run(['cluster', 'remove', 'n3'])
  expect(refused).toMatchObject({ code: 69, stderr: expect.stringContaining('base-kv cluster start n2') })
  await cluster.ok(['put', 'greeting', 'hello again'])
  expect((await cluster.range()).voters).toHaveLength(3)

  await cluster.ok(['cluster', 'stop', 'n3'])
  const needed = await cluster.run(['cluster', 'wipe', 'n3'])
  expect(needed).toMatchObject({ code: 69, stderr: expect.stringContaining('1 of 3 voters are reachable without n3') })
  await cluster.ok(['cluster', 'down'])
  await cluster.ok(['cluster', 'wipe', 'n2'])
  expect(await cluster.ok(['cluster', 'up', '--detach'])).toMatch(/^some ranges are under-replicated: /m)
  expect(await cluster.ok(['get', 'greeting'])).toBe('hello again\n')
})

test('a wiped seed abandons an unused second cluster, but exits with 78 if that cluster took writes', async () => {
  await using cluster = await TestCluster.up()
  const { admin, pid, rpc } = cluster.node('n1')
  const dataDir = join(cluster.folder, 'n1', 'data')
  const startSeed = () =>
    startCli(['node', 'start', '--config', join(cluster.folder, 'n1', 'node.yaml')], {
      env: { BASE_KV_BOOTSTRAP_EXPECT: '1', BASE_KV_CLUSTER_SEEDS: rpc },
      withinMs: 120_000,
    })
  const signalMembers = (signal: NodeJS.Signals) => ['n2', 'n3'].forEach((name) => cluster.signal(name, signal))
  const ready = () => until('n1 is ready', async () => (await adminCall(admin, '/readyz?strict')).status === 200)
  let seed: RunningCli | undefined
  const killSeed = () => {
    seed?.child.kill('SIGKILL')
    return seed?.ended
  }
  /** The members are paused, so the seed cannot learn of them before it bootstraps. */
  const bootstrapSecondCluster = async () => {
    rmSync(dataDir, { recursive: true })
    signalMembers('SIGSTOP')
    seed = startSeed()
    await ready()
    return seed
  }
  const read = async (endpoint: string) => {
    using client = cluster.client({ endpoints: [endpoint], timeoutMs: 30_000 })
    return Buffer.from((await client.get('kept')) ?? []).toString()
  }

  await cluster.ok(['put', 'kept', 'yes'])
  cluster.signal('n1', 'SIGKILL')
  await until('n1 has ended', () => !runs(pid))
  try {
    await bootstrapSecondCluster()
    signalMembers('SIGCONT')
    await until('n1 has rejoined', async () => (await read(rpc)) === 'yes')
    expect(readdirSync(dataDir).filter((name) => name.startsWith('abandoned-'))).toHaveLength(1)

    await killSeed()
    const { ended } = await bootstrapSecondCluster()
    await cluster.ok(['put', 'stray', 'yes', '--endpoints', rpc])
    signalMembers('SIGCONT')
    expect(await ended).toMatchObject({ code: 78, stdout: expect.stringContaining('set bootstrap.expect to 0') })
    expect(existsSync(join(dataDir, 'stores', 'kv.store'))).toBe(true)
    await until('status says what was lost', async () =>
      (await cluster.run(['status'])).stdout.includes('n1 lost its disk and served a second, empty cluster'),
    )
    seed = startSeed()
    expect(await seed.ended).toMatchObject({ code: 78, stderr: expect.stringContaining('second cluster') })
    expect(await read(cluster.node('n2').rpc)).toBe('yes')
  } finally {
    await killSeed()
  }
})

test('all nodes of a wiped machine stop when a late peer finds their second cluster', async () => {
  await using cluster = await TestCluster.reserve({ nodes: 4 })
  const machine = { node: { processes: 3 }, cluster: { seeds: [] }, bootstrap: { expect: 1 } }
  const seeds = [cluster.rpcAddress('n1')]
  const isReplicated = async (nodes: number) =>
    (await cluster.run(['status', '--endpoints', seeds.join()])).stdout.includes(`healthy: ${nodes} of ${nodes}`)
  cluster.startNode('n1', { settings: machine })
  cluster.startNode('n4', { settings: { cluster: { seeds }, bootstrap: { expect: 0 } } })
  await until('the peer has joined', () => isReplicated(4))
  cluster.signal('n4', 'SIGSTOP')
  await cluster.stop('n1')
  rmSync(cluster.dataDir('n1'), { recursive: true })
  const { ended } = cluster.startNode('n1', { settings: machine })
  await until('the second cluster has three nodes', () => isReplicated(3))
  await cluster.ok(['put', 'stray', 'yes', '--endpoints', seeds.join()])
  cluster.signal('n4', 'SIGCONT')
  expect(await ended).toMatchObject({ code: 78, stdout: expect.stringContaining('this node joined a second cluster') })
  await until('status says what was lost', async () =>
    (await cluster.run(['status'])).stdout.includes('n1 lost its disk and served a second, empty cluster'),
  )
})
