/** `base-kv cluster upgrade` in a cluster with a fault: it upgrades, or changes nothing and names a step that works. */
import { describe, expect } from '@jest/globals'
import { LATEST_LEVEL, SERVING_LEVEL } from '@base-kv/landscape'
import { type ClusterNode, noBalancers, type NodeCluster, sleep, test, text } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { levelsOf, ok, reaches, replaceRelease, run, startAtLevel } from './upgrade-cluster.ts'

const SEE_STATUS = '`base-kv status` shows how to recover'

/** The command, with `node` as the first or the last endpoint. */
function upgradeVia(c: NodeCluster, node: ClusterNode, position: string): string {
  const nodes = position === 'first' ? [node, ...c.others(node)] : [...c.others(node), node]
  return `cluster upgrade --endpoints ${nodes.map(({ address }) => address).join()}`
}

async function expectRefusal(c: NodeCluster, line: string, step: string): Promise<void> {
  expect(await run(c, `${line} --dry-run`)).toMatchObject({ code: 1, stdout: expect.stringContaining(step) })
  const { code, stderr } = await run(c, line)
  expect([code === 0, stderr]).toEqual([false, expect.stringContaining(step)])
  expect(levelsOf(c)).toEqual([SERVING_LEVEL])
}

/** Runs the preview of a recovery that `status` suggests, and returns all that it prints. */
async function previewFromStatus(c: NodeCluster): Promise<string> {
  const [, line] = /`base-kv (cluster recover [^`]*--dry-run[^`]*)`/.exec((await run(c, 'status')).stdout)!
  const { stdout, stderr } = await run(c, line!)
  return stdout + stderr
}

async function expectUpgrade(c: NodeCluster, line = 'cluster upgrade'): Promise<void> {
  expect(await ok(c, line)).toContain(`the cluster is at feature level ${LATEST_LEVEL}`)
  await reaches(c, LATEST_LEVEL)
}

/** The serving level, with kv.store on n1 to n3 and retain.store on n4 only. */
async function startWithRetainOnN4(): Promise<{ c: NodeCluster; n4: ClusterNode }> {
  // The checkers would take the first store of n4 for one of kv.store.
  const c = await startAtLevel(SERVING_LEVEL, 3, { mayDiverge: true })
  const n4 = c.add()
  n4.settings = { stores: ['retain.store'], 'bootstrap.expect': 1 }
  await n4.start()
  await until('retain.store serves', () => n4.store.epoch?.confirmed)
  await sleep(5_000)
  return { c, n4 }
}

describe.each(['first', 'last'])('with the affected node as the %s endpoint', (position) => {
  test('a dead node must be started or decommissioned', async () => {
    const c = await startAtLevel(SERVING_LEVEL, 3)
    const n3 = c.named('n3')
    n3.crash()
    await sleep(10_000)
    await expectRefusal(c, upgradeVia(c, n3, position), 'start or reconnect n3')
    await c.add().start()
    await sleep(3_000)
    await ok(c, 'node decommission n3')
    await expectUpgrade(c, upgradeVia(c, n3, position))
  })

  test.each(['partitioned', 'paused'])('a %s node must be reconnected', async (fault) => {
    const c = await startAtLevel(SERVING_LEVEL, 3)
    const n3 = c.named('n3')
    if (fault === 'paused') n3.pause()
    else c.isolate(n3)
    await sleep(15_000)
    await expectRefusal(c, upgradeVia(c, n3, position), 'start or reconnect n3')
    if (fault === 'paused') n3.resume()
    else c.heal()
    await sleep(10_000)
    await expectUpgrade(c, upgradeVia(c, n3, position))
  })

  test('a partitioned node without replicas follows when it returns', async () => {
    const c = await startAtLevel(SERVING_LEVEL, 3, { settings: noBalancers })
    const n4 = await c.add().start()
    await sleep(3_000)
    c.isolate(n4)
    await sleep(15_000)
    await ok(c, upgradeVia(c, n4, position))
    expect(n4.store.level).toBe(SERVING_LEVEL)
    c.heal()
    await reaches(c, LATEST_LEVEL)
  })

  test.each(['low', 'critical'] as const)('a %s disk on the leader does not block it', async (space) => {
    const c = await startAtLevel(SERVING_LEVEL, 3, { settings: noBalancers })
    const leader = await c.leader()
    leader.disk.fill(space)
    await sleep(3_000)
    await expectUpgrade(c, upgradeVia(c, leader, position))
  })

  test('a corrupt replica does not block it', async () => {
    const c = await startAtLevel(SERVING_LEVEL, 3)
    const n3 = c.named('n3')
    await n3.stop()
    n3.disk.corruptLog()
    await n3.start()
    await expectUpgrade(c, upgradeVia(c, n3, position))
    expect(text(await c.client.get('a'))).toBe('old')
  })

  test('a lost range in the only service must be re-created', async () => {
    const c = await startAtLevel(SERVING_LEVEL, 3, { settings: noBalancers })
    const n3 = c.named('n3')
    await c.client.split({ key: 'm' })
    await c.client.changeReplicas({ rangeId: (await c.leaderOf('x')).range.id, voters: ['n3'] })
    await c.client.changeReplicas({ rangeId: (await c.leaderOf('a')).range.id, voters: ['n1', 'n2'] })
    await until('the other replicas are gone', () => c.others(n3).every((node) => !node.rangeAt('x')))
    n3.crash()
    c.giveUp('x')
    await sleep(10_000)
    await expectRefusal(c, upgradeVia(c, n3, position), SEE_STATUS)
    expect(await previewFromStatus(c)).toContain('--recreate kv.store')
    await ok(c, 'cluster recover --lost n3 --recreate kv.store --accept-data-loss')
    await expectUpgrade(c, upgradeVia(c, n3, position))
  })

  test('a lost service does not block the others', async () => {
    const { c, n4 } = await startWithRetainOnN4()
    n4.crash()
    await sleep(15_000)
    expect(await run(c, upgradeVia(c, n4, position))).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('cluster recover --retire retain.store'),
    })
    await reaches(c, LATEST_LEVEL)
    await ok(c, 'cluster recover --retire retain.store --accept-data-loss')
    await sleep(3_000)
    expect(await run(c, 'cluster upgrade')).toMatchObject({ code: 0, stderr: '' })
  })

  test('lost keys in one service do not block the others, and are re-created at the new level', async () => {
    const { c, n4 } = await startWithRetainOnN4()
    const n5 = c.add()
    n5.settings = { stores: ['retain.store'], 'bootstrap.expect': 0 }
    n4.crash()
    await n5.start()
    await sleep(15_000)
    const line = upgradeVia(c, n5, position)
    expect((await run(c, `${line} --dry-run`)).stdout).toContain(
      `ready to upgrade kv.store to feature level ${LATEST_LEVEL}`,
    )
    const { code, stdout } = await run(c, line)
    expect([code, stdout]).toEqual([1, expect.stringContaining(`upgraded kv.store to feature level ${LATEST_LEVEL}`)])
    expect(stdout).toContain(SEE_STATUS)
    expect(await previewFromStatus(c)).toContain('--recreate retain.store')
    await reaches(c, LATEST_LEVEL)
    await ok(c, 'cluster recover --lost n4 --recreate retain.store --accept-data-loss')
    await expectUpgrade(c, line)
  })
})

test('a service whose only node is down follows when that node returns', async () => {
  const { c, n4 } = await startWithRetainOnN4()
  n4.crash()
  await sleep(15_000)
  await ok(c, 'cluster upgrade')
  await n4.start()
  await reaches(c, LATEST_LEVEL)
})

test('a corrupt majority must be recovered', async () => {
  const c = await startAtLevel(SERVING_LEVEL, 3)
  const corrupt = c.nodes.slice(1)
  for (const node of corrupt) await node.stop()
  for (const node of corrupt) node.disk.corruptLog()
  for (const node of corrupt) await node.start()
  await sleep(5_000)
  await expectRefusal(c, 'cluster upgrade', SEE_STATUS)
  await ok(c, 'cluster recover --accept-data-loss')
  await expectUpgrade(c)
})

test.each([0, 15_000])('a node that was partitioned %i ms ago starts no upgrade by itself', async (ms) => {
  const { c, n4 } = await startWithRetainOnN4()
  if (ms > 0) await replaceRelease(c, [c.named('n3')], SERVING_LEVEL)
  c.isolate(n4)
  await sleep(ms)
  const { status, text: body } = await n4.admin.request('/cluster/upgrade', { method: 'PUT' })
  expect([status, body]).toEqual([503, expect.stringContaining('reaches only 1 of 4 nodes')])
  expect(levelsOf(c)).toEqual([SERVING_LEVEL])
})

describe.each(['the contacted node', 'every node'])('a power failure of %s', (victims) => {
  test.each([0, 2, 5, 10, 30])('%i ms after the first store has enabled the level', async (ms) => {
    const c = await startAtLevel(SERVING_LEVEL, 3, { settings: noBalancers })
    const n1 = c.named('n1')
    for (const key of ['g', 'm']) await c.client.split({ key })
    await sleep(3_000)
    const command = run(c, 'cluster upgrade --timeout 20s')
    while (n1.disk.level < LATEST_LEVEL) await sleep(0.2)
    await sleep(ms)
    const crashed = victims === 'every node' ? c.nodes : [n1]
    for (const node of crashed) node.crash()
    const { code, stderr } = await command
    if (code !== 0) expect(stderr).toContain('run this command again')
    await Promise.all(crashed.map((node) => node.start()))
    // Without another command.
    await reaches(c, LATEST_LEVEL)
    expect(text(await c.client.get('a'))).toBe('old')
  })
})
