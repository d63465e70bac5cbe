/** What `status`, `range`, `balancer` and `load` tell a person, while programs get the same values as before. */
import { expect, jest } from '@jest/globals'
import { KvError } from '@base-kv/base'
import type { SnapshotClient } from '@base-kv/client/internal'
import { noBalancers, type NodeCluster, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { defaultSnapshotPace } from '../../../base-kv/store/src/snapshot/snapshot-pace.ts'
import { ok, run, start, useCluster } from './simulated-cli.ts'

await import('../src/commands/node-list.ts')
const { untilReady } = await import('../src/cluster/readiness.ts')

async function onTerminal(c: NodeCluster, line: string): Promise<string> {
  const { result } = start(c, line)
  Object.assign(process.stdout, { isTTY: true, columns: 80 })
  return (await result).stdout
}

const unwrapped = (text: string): string => text.replaceAll(/\s+/g, ' ')

test('status names the nodes that are low on disk, and the service of its tables', async () => {
  const c = await startNodes(3, { settings: { stores: ['kv.store', 'retain.store'] } })
  await sleep(10_000)
  for (const name of ['n2', 'n3']) c.named(name).disk.fill('low')
  await sleep(10_000)
  const status = await onTerminal(c, 'status')
  expect(status).toMatch(/node n2 is low on disk space\n.*node n3 is low on disk space/)
  expect(unwrapped(status)).toContain('(and more ranges of retain.store; see -o wide)')
  expect(status).toContain('Nodes and ranges of kv.store')
  expect(status.split('\n').filter((line) => line.length > 80 || line.split('`').length % 2 === 0)).toEqual([])
  for (const text of [status, await onTerminal(c, 'node list')]) expect(text).toMatch(/^n2 .* up, low disk /m)
  expect(await ok(c, 'node list -o raw')).not.toContain('low disk')
})

test('with several ranges, every node has a count of leaders and no applied index', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  await ok(c, 'range split --key m')
  await ok(c, 'range replicas --key a --voters n1')
  await sleep(30_000)
  const status = await ok(c, 'status -o table')
  expect(status).toMatch(/^n2 .* leads [01] of 1 /m)
  expect(status).not.toMatch(/^NODE.*APPLIED/m)
  expect(JSON.parse(await ok(c, 'status')).nodes[1].role).toMatch(/^(Leader|Follower)$/)
})

test('tables show rules with units that `rules set` accepts', async () => {
  const c = await startNodes(1)
  const rules = 'maxSizeToMerge=3MiB coldForMs=90s'
  expect(await ok(c, `balancer rules set range-merge ${rules} -o table`)).toContain(rules)
  await sleep(3_000)
  for (const verb of ['list', 'state']) expect(await ok(c, `balancer ${verb} -o table`)).toContain(rules)
  expect(await ok(c, 'balancer rules get range-merge -o table')).toMatch(/coldForMs +90s/)
  expect(await ok(c, 'balancer state -o raw')).toContain('maxSizeToMerge=3145728 coldForMs=90000')
  expect(await ok(c, 'balancer rules set range-merge maxSizeToMerge=1025 -o table')).toContain('=1025\n')
})

test('the log names a removed node', async () => {
  const c = await startNodes(3)
  const n4 = await c.add().start()
  await sleep(70_000)
  await ok(c, 'node decommission n1')
  await sleep(30_000)
  await c.add().start()
  await sleep(70_000)
  await ok(c, 'node decommission n4')
  await sleep(30_000)
  n4.crash()
  await sleep(120_000)
  const log = await ok(c, 'balancer log -o table')
  expect(log).toMatch(/replicas of r0: \S*n4/)
  expect(log).not.toMatch(/[ ,][\da-f]{8}\b/)
})

test('a log without moves says so', async () => {
  const c = await startNodes(1)
  await sleep(30_000)
  expect(await onTerminal(c, 'balancer log')).toMatch(/^no recent moves\n\(-o wide adds \d+ idle/)
})

test('a split shows the boundaries and explains the version', async () => {
  const c = await startNodes(1, { settings: noBalancers })
  const split = await onTerminal(c, 'range split --key m')
  expect(split).toMatch(/^RANGE +START +END +VER .*\nr0 +\(first\) +m +\d+-\d+ .*\nr\d+ +m +\(last\) .*\n\(VER /)
})

test('a move that meets a newer version of its range is skipped, and still a failure in JSON', async () => {
  const c = await startNodes(1)
  for (let i = 0; i < 50; i++) await c.client.put(`k${i}`, Buffer.alloc(1_000))
  const { range } = await c.leaderOf('')
  jest.spyOn(range.admin, 'split').mockImplementationOnce(async () => {
    throw new KvError('BadVersion', 'range r0 is now at version 3-4')
  })
  await ok(c, 'balancer rules set range-split maxSizePerRange=40KiB')
  await sleep(90_000)
  for (const log of [await onTerminal(c, 'balancer log'), await ok(c, 'balancer log -o wide')]) {
    expect(log).toMatch(/ skipped +split /)
    expect(log).not.toContain('failed')
  }
  expect(JSON.parse(await ok(c, 'balancer log'))).toContainEqual(expect.objectContaining({ what: 'failed' }))
})

test('a transfer that another one has overtaken is skipped', async () => {
  const c = await startNodes(3)
  for (const key of 'cfilo') await c.client.split({ key })
  await sleep(60_000)
  // A drained node hands its ranges over itself, while its balancer decides the same.
  for (const { name } of c.nodes) {
    await ok(c, `node drain ${name}`)
    await ok(c, `node undrain ${name}`)
    await sleep(60_000)
  }
  const log = await ok(c, 'balancer log -o wide')
  expect(log).toMatch(/ skipped +leader /)
  expect(log).not.toContain('failed')
})

test('why says how far a node is from a split for load', async () => {
  const c = await startNodes(3)
  await sleep(30_000)
  for (let i = 0; i < 150; i++) await Promise.all([c.client.get(`k${i}`), sleep(100)])
  expect(await ok(c, 'balancer why -o table')).toMatch(/the total load of n\d is [\d.]+% of what a split requires/)
})

test('load shows the errors of each interval, and counts each error code', async () => {
  const c = await startNodes(1, { settings: noBalancers })
  const { result } = start(c, 'load --rate 10 --duration 12s --reads 100 -o table')
  await sleep(1_000)
  using get = jest.spyOn(Object.getPrototypeOf(c.client) as SnapshotClient, 'get')
  for (const code of ['TryLater', 'TryLater', 'Unreachable'] as const)
    get.mockRejectedValueOnce(new KvError(code, 'no'))
  const { stderr } = await result
  expect(stderr).toMatch(/NEW ERRORS.*\n5 +\d+ +3 .*\n10 +\d+ +0 /)
  expect(stderr).toContain('2 TRY_LATER, 1 UNREACHABLE')
})

test('a transfer to an unknown node lists the nodes', async () => {
  const { stderr } = await run(await startNodes(1), 'range transfer --range r0 --to n9')
  expect(stderr).toContain('no store "n9"; choose a node of this service: n1 (')
})

test('a node that has restarted twice gives its share of the replicas to a new node at once', async () => {
  const c = await startNodes(3)
  for (let restarts = 0; restarts < 2; restarts++) {
    await sleep(20_000)
    c.named('n1').crash()
    await sleep(10_000)
    await c.named('n1').start()
  }
  for (const key of 'fmt') await ok(c, `range split --key ${key}`)
  await c.add().start()
  await sleep(100_000)
  expect(JSON.parse(await ok(c, 'node list'))).toMatchObject(c.nodes.map(() => ({ replicas: 3 })))
})

test('cluster up counts no ranges while it waits for nodes', async () => {
  const c = await startNodes(1)
  useCluster(c)
  const lines: string[] = []
  const endpoints = [c.named('n1').address, 'n2:1']
  await expect(untilReady({ endpoints, check() {}, say: (line) => lines.push(line) })).rejects.toThrow('not ready')
  expect(lines).toEqual(['1 of 2 nodes reachable …\n'])
})

test('cluster up does not wait for a long copy to a new node', async () => {
  const c = await startNodes(1)
  for (let at = 0; at < 8; at++) await c.client.put(`k${at}`, Buffer.alloc(1_000_000))
  const pace = jest.replaceProperty(defaultSnapshotPace, 'bytesPerSecondMax', 100_000)
  try {
    await Promise.all([c.add().start(), c.add().start()])
    await sleep(10_000)
    useCluster(c)
    const { ranges } = await untilReady({ endpoints: c.nodes.map(({ address }) => address), check() {} })
    expect(ranges[0]!.learners).not.toHaveLength(0)
  } finally {
    pace.restore()
  }
})

test('load accepts a percent sign', async () => {
  const c = await startNodes(1)
  expect(await ok(c, 'load --rate 10 --duration 2s --reads 100%')).toMatch(/"writes": ?0\b/)
  for (const text of ['101%', '%']) expect(await run(c, `load --reads ${text}`)).toMatchObject({ code: 2 })
})
