/** What a store does with its files. All other store tests run on simulated disks. */
import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from '@jest/globals'
import type { KvError } from '@base-kv/base'
import { bytes, converged, fill, get, lead, put, type StoreNode, test, voters } from '@base-kv/sim/stores'
import { v1 } from '@base-kv/protocol'
import { until } from '@base-kv/test-kit'
import { startOnRealDisks } from './real-disk.ts'

/** Random padding keeps LevelDB from compressing the block, so that the value can be found in the file. */
const incompressible = (value: string) => `${value} ${randomBytes(3_000).toString('base64')}`

const filesIn = (folder: string, extension: string) =>
  readdirSync(folder)
    .filter((name) => name.endsWith(extension))
    .sort()
    .map((name) => join(folder, name))

function flipBit(path: string, at: number) {
  const contents = readFileSync(path)
  contents[at]! ^= 1
  writeFileSync(path, contents)
}

/** Corrupts a value in the oldest table that has it. LevelDB writes tables when it reopens. */
function corruptTable(folder: string, value: string) {
  const path = filesIn(folder, '.ldb').find((table) => readFileSync(table).includes(value))
  if (!path) throw new Error(`no table has ${value}`)
  flipBit(path, readFileSync(path).indexOf(value))
}

async function restart(node: StoreNode, whileDown = () => {}) {
  await node.stop()
  whileDown()
  await node.start()
}

const replaced = (node: StoreNode, replica: number) =>
  until('the replica is replaced', () => node.hasRange && node.range.self.replica > replica)

test('a replica with a flipped bit in its log file is replaced, and then counts for the quorum', async () => {
  const { c, pathOf } = await startOnRealDisks(3)
  await fill(c, 60, 'a')
  await converged(c)
  const [corrupt, other] = c.others(await c.leader()) as [StoreNode, StoreNode]
  const { replica } = corrupt.range.self
  await restart(corrupt, () => {
    const [largest] = filesIn(pathOf(corrupt, 'log'), '.log').sort((a, b) => statSync(b).size - statSync(a).size)
    flipBit(largest!, Math.floor(statSync(largest!).size / 3))
  })
  expect(corrupt.logged('a replica is corrupt')).toBe(true)
  await replaced(corrupt, replica)
  await until('it votes again', async () => voters(await c.leader()).includes(corrupt.id))
  expect(await converged(c)).toHaveLength(60)
  await other.stop()
  await put(c, 'k', 'v')
})

test('a replica with a flipped bit in a table is replaced, even if no read would reach it', async () => {
  const { c, pathOf } = await startOnRealDisks(3, { replicaCheckMs: 100 })
  const corrupt = c.follower(await c.leader())
  await put(c, 'k', incompressible('old-value'))
  await converged(c)
  await restart(corrupt)
  await put(c, 'k', 'new-value')
  await converged(c)
  const { replica } = corrupt.range.self
  await restart(corrupt, () => corruptTable(pathOf(corrupt, 'data'), 'old-value'))
  await replaced(corrupt, replica)
  expect(readdirSync(pathOf(corrupt))).toContain('data.damaged')
  await converged(c)
  expect(await get(c, 'k')).toBe('new-value')
})

async function snapshotOf({ store, range }: StoreNode): Promise<unknown> {
  const request = new v1.PullSnapshotRequest({ replica: range.self.replica, indexMin: 1 })
  return Array.fromAsync(store.sendSnapshot(request, range.id))
}

async function backupOf({ store, range }: StoreNode): Promise<unknown> {
  const backup = store.openBackup()
  await backup.hold(60_000)
  await backup.confirm()
  return Array.fromAsync(backup.read(range.id)).finally(() => backup.close())
}

test.each([
  ['snapshot', snapshotOf],
  ['backup', backupOf],
])('a %s that meets a flipped bit fails, and the store is quarantined and repaired', async (_, copy) => {
  const failures: KvError[] = []
  const storage = { scrubPauseMs: 3_600_000, onPoison: (error: KvError) => void failures.push(error) }
  const { c, pathOf } = await startOnRealDisks(3, { storage })
  const corrupt = c.nodes[0]!
  // The large values give the key a block of its own, which no other read brings into LevelDB's cache.
  for (const key of ['a', 'b', 'hidden', 'z']) await put(c, key, randomBytes(9_000).toString('base64'))
  await converged(c)
  await restart(corrupt)
  await lead(c, 'a', corrupt)
  const { replica } = corrupt.range.self
  const table = filesIn(pathOf(corrupt, 'data'), '.ldb').find((path) => readFileSync(path).includes('hidden\x01'))!
  // This turns the put into a delete, which only the checksum of the block reveals.
  flipBit(table, readFileSync(table).indexOf('hidden\x01') + 'hidden'.length)
  await expect(corrupt.run(() => copy(corrupt))).rejects.toMatchObject({ code: 'Corrupt' })
  await until('the store stops', () => failures.length > 0)
  await restart(corrupt)
  expect(readdirSync(pathOf(corrupt))).toContain('data.damaged')
  await replaced(corrupt, replica)
  expect(await converged(c)).toHaveLength(4)
})

test('the only replica is not served from a corrupt table, and its files are kept', async () => {
  const { c, pathOf } = await startOnRealDisks(1, { replicaCheckMs: 100 })
  const node = c.nodes[0]!
  await put(c, 'corrupt', incompressible('corrupt-value'))
  await put(c, 'intact', '1')
  await restart(node)
  await restart(node, () => corruptTable(pathOf(node, 'data'), 'corrupt-value'))
  expect(node.hasRange).toBe(false)
  expect(node.described?.damage).toContain('fails its checksum')
  expect(readdirSync(pathOf(node))).toContain('data.damaged')
})

test('the data of a diverged replica is quarantined before the replica is replaced', async () => {
  const { c, pathOf } = await startOnRealDisks(3, { replicaCheckMs: 100, mayDiverge: true })
  await fill(c, 20, 'a')
  await converged(c)
  const diverged = c.follower(await c.leader())
  const data = diverged.storage.data.range(diverged.range.id)
  data.delete('user', bytes('a-7'))
  data.setApplied(data.record.applied)
  await replaced(diverged, diverged.range.self.replica)
  const quarantined = readFileSync(filesIn(pathOf(diverged, 'aside'), '.txt')[0]!, 'utf8')
  const has = (key: string) => quarantined.includes(`\nhex:${Buffer.from(key).toString('hex')} `)
  expect([has('a-7'), has('a-8')]).toEqual([false, true])
})
