/** Backups of a cluster with dead, partitioned or full nodes: complete, or explicit about what they lack. */
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect } from '@jest/globals'
import {
  currentSimulation,
  NodeCluster,
  noBalancers,
  sleep,
  splitAt,
  startNodes,
  stopTimeDuringFileIo,
  test,
} from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { createBackup, verifyBackup } from '../src/index.ts'

const quiet = () => {}

function backupsOf(cluster: NodeCluster) {
  stopTimeDuringFileIo()
  const root = mkdtempSync(join(tmpdir(), 'base-kv-backup-'))
  currentSimulation().defer(() => rmSync(root, { recursive: true }))
  let count = 0
  return async (options = {}, onDiverged: (service: string) => void = quiet) => {
    const directory = join(root, String(++count))
    const endpoints = cluster.nodes.map(({ address }) => address)
    const openChannel = (address: string) => cluster.clientDeps.openChannel(address, {})
    const deps = { openChannel, progress: quiet, signal: new AbortController().signal, onDiverged }
    await createBackup({ directory, endpoints, timeoutMs: 10_000, ...options }, deps).catch((thrown) => {
      expect(existsSync(directory)).toBe(false)
      throw thrown
    })
    return verifyBackup(directory, quiet)
  }
}

async function lastBackup({ admin }: NodeCluster['nodes'][number], store: string) {
  const page = (await admin.request('/metrics')).text
  return Number(new RegExp(`^base_kv_last_backup_timestamp_seconds\\{store="${store}"\\} (.*)`, 'm').exec(page)![1])
}

test('a service whose nodes have been down for long fails a backup, unless it is left out on purpose', async () => {
  const cluster = new NodeCluster(1, { mayDiverge: true })
  const [first, second] = [cluster.nodes[0]!, cluster.add()]
  second.settings = { stores: ['retain.store'] }
  await first.start()
  await cluster.client.put('key', 'value')
  await second.start()
  const backUp = backupsOf(cluster)
  await until('both services are in a backup', async () => (await backUp()).ranges.length === 2)
  const completeAt = await lastBackup(first, 'kv.store')
  second.crash()
  await sleep(180_000)

  await expect(backUp()).rejects.toMatchObject({
    message: expect.stringContaining('retain.store'),
    hint: expect.stringContaining('--allow-partial or --service'),
  })
  expect(await lastBackup(first, 'kv.store')).toBe(completeAt)
  await expect(backUp({ services: ['kv'] })).rejects.toMatchObject({ code: 'NotFound' })
  await expect(backUp({ services: ['retain.store'], allowPartial: true })).rejects.toMatchObject({ code: 'TryLater' })
  const chosen = await backUp({ services: ['kv.store'] })
  expect([chosen.omitted, chosen.missing, chosen.ranges.length]).toEqual([['retain.store'], undefined, 1])
  const partial = await backUp({ allowPartial: true })
  expect([partial.omitted, partial.missing]).toEqual([undefined, [{ service: 'retain.store', start: null, end: null }]])
  expect(await lastBackup(first, 'kv.store')).toBeGreaterThan(completeAt + 180)
  await second.start()
  await sleep(5_000)
  expect(await lastBackup(second, 'retain.store')).toBe(completeAt)
})

test('a partial backup names the keys of a lost range, and does not count as the last backup', async () => {
  const cluster = await startNodes(3, { settings: noBalancers })
  for (const key of ['a', 'm', 'z']) await cluster.client.put(key, 'value')
  for (const key of ['h', 'p']) await splitAt(cluster, key)
  await cluster.client.changeReplicas({ rangeId: (await cluster.leaderOf('m')).range.id, voters: ['n1'] })
  cluster.named('n1').crash()
  const backUp = backupsOf(cluster)
  await expect(backUp()).rejects.toMatchObject({ code: 'TryLater' })
  const { missing, ranges } = await backUp({ allowPartial: true })
  expect(missing).toEqual([{ service: 'kv.store', start: btoa('h'), end: btoa('p') }])
  expect(ranges.map(({ keys }) => keys)).toEqual([1, 1])
  expect(await lastBackup(cluster.named('n2'), 'kv.store')).toBe(0)
})

test.each([0, 1, 2])('a backup is complete when endpoint %i is partitioned, even if it may be partial', async (at) => {
  const cluster = await startNodes(3)
  await cluster.client.put('key', 'value')
  cluster.isolate(cluster.nodes[at]!)
  if (at === 0) await sleep(90_000)
  const { missing, ranges } = await backupsOf(cluster)({ allowPartial: true, timeoutMs: 30_000 })
  expect([missing, ranges.map(({ keys }) => keys)]).toEqual([undefined, [1]])
})

test('a backup says which ranges have diverged replicas', async () => {
  const cluster = await startNodes(3, { mayDiverge: true })
  await cluster.client.put('key', 'value')
  const backUp = backupsOf(cluster)
  const diverged: string[] = []
  await backUp({}, (service) => diverged.push(service))
  expect(diverged).toEqual([])
  for (const { name, storage, range } of cluster.nodes) {
    const data = storage.data.range(range.id)
    data.put('user', 'other', Buffer.from(name))
    data.setApplied(data.record.applied)
  }
  const { node, range } = await cluster.leaderOf('key')
  await node.run(async () => range.driver.check.begin())
  await until('the check finds it', () => range.replicasDiffer)
  await backUp({}, (service) => diverged.push(service))
  expect(diverged).toEqual(['kv.store'])
})
