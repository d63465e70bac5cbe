/** The space of deleted data returns to the file system. */
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { expect, jest, test } from '@jest/globals'
import { replicaId } from '@base-kv/base'
import { until } from '@base-kv/test-kit'
import type { Storage } from '../src/index.ts'
import { LevelEngine } from '../src/level-engine.ts'
import { thresholdsOf } from '../src/level/space-reclaimer.ts'
import { liveTables } from '../src/raw/check-database.ts'
import { append, bytes, deps, entry, newReplica, open, pairsOf, point, R1, R2, temporaryFolder } from './fixtures.ts'

const KEYS = 200
const VALUE_BYTES = 16 * 1024
const TOTAL = KEYS * VALUE_BYTES
const MANUAL = { reclaimCheckMs: 3_600_000 }
const EAGER = { reclaimCheckMs: 5, scrubPauseMs: 5 }

async function tableBytes(directory: string, database = 'data'): Promise<number> {
  return [...(await liveTables(join(directory, database))).values()].reduce((sum, { size }) => sum + size, 0)
}

async function change(storage: Storage, value: (i: number) => Uint8Array | null, count = KEYS): Promise<void> {
  const data = storage.data.range(R1)
  for (let i = 0; i < count; i++) {
    const next = value(i)
    if (next === null) data.delete('user', `k${1000 + i}`)
    else data.put('user', `k${1000 + i}`, next)
  }
  data.setApplied(data.record.applied)
  await storage.data.flushNow()
}

async function filled(directory: string, options: Parameters<typeof open>[1]): Promise<Storage> {
  const storage = await open(directory, options)
  await storage.createReplica(R1, newReplica())
  await change(storage, () => randomBytes(VALUE_BYTES))
  await storage.compact(R1)
  expect(await tableBytes(directory)).toBeGreaterThan(TOTAL)
  return storage
}

const shrinks = (directory: string, database?: string) =>
  until('the tables shrink', async () => (await tableBytes(directory, database)) < TOTAL / 10)

test('values from before level 6 are reclaimed when references replace them', async () => {
  await using folder = await temporaryFolder()
  const storage = await filled(folder.path, EAGER)
  await storage.enableLevel(6)
  await change(storage, () => randomBytes(VALUE_BYTES))
  await shrinks(folder.path)
  expect(await pairsOf(storage)).toHaveLength(KEYS)
  await storage.close()
})

test('deleted values are reclaimed, and an older read view still has them', async () => {
  await using folder = await temporaryFolder()
  const storage = await filled(folder.path, EAGER)
  const view = storage.data.range(R1).readView()
  await change(storage, (i) => (i === 7 ? bytes('kept') : null))
  await shrinks(folder.path)
  expect(await pairsOf(view)).toHaveLength(KEYS)
  await view.close()
  expect(await pairsOf(storage)).toEqual(['k1007=kept'])
  await storage.close()
})

test('deletes from before a restart are reclaimed, and a key written again survives', async () => {
  await using folder = await temporaryFolder()
  let storage = await filled(folder.path, MANUAL)
  await change(storage, () => null)
  await change(storage, () => bytes('back'), 1)
  await storage.close()
  storage = await open(folder.path, EAGER)
  await shrinks(folder.path)
  expect(await pairsOf(storage)).toEqual(['k1000=back'])
  await storage.close()
})

test('continuous deletes are reclaimed only once they are large, unless the disk is low', () => {
  const mibAt = (idle: number, age: number, isDiskLow = false) =>
    thresholdsOf({ idle, age }, { idleChecks: 1, checksMax: 12 }, isDiskLow).bytes / 2 ** 20
  expect([mibAt(1, 11), mibAt(1, 12), mibAt(2, 2), mibAt(1, 1, true)]).toEqual([Infinity, 32, 1, 1 / 16])
})

test('on a low disk a few deletes are enough', async () => {
  await using folder = await temporaryFolder()
  const storage = await filled(folder.path, { ...EAGER, diskFreeBytesMin: Number.MAX_SAFE_INTEGER })
  await change(storage, () => null, 10)
  await until(async () => (await tableBytes(folder.path)) < TOTAL - 5 * VALUE_BYTES)
  expect(await pairsOf(storage)).toHaveLength(KEYS - 10)
  await storage.close()
})

test('a process that was suspended during a compaction does not rest for a multiple of that time', async () => {
  await using folder = await temporaryFolder()
  const storage = await filled(folder.path, EAGER)
  const after = jest.spyOn(deps.timers, 'after')
  const { rewriteRange } = LevelEngine.prototype
  jest.spyOn(LevelEngine.prototype, 'rewriteRange').mockImplementation(function (this: LevelEngine, ...args) {
    jest.spyOn(deps.clock, 'monotonicMs').mockImplementation(() => performance.now() + 3_600_000)
    return rewriteRange.apply(this, args)
  })
  try {
    await change(storage, () => null)
    // Other timers are recorded too. The rest is either the bounded one or a multiple of the suspension.
    const isRest = (delayMs: number) => delayMs === 5_000 || delayMs > 3_600_000
    const restMs = await until('the reclaimer rests', () => after.mock.calls.map(([delayMs]) => delayMs).find(isRest))
    expect(restMs).toBe(5_000)
  } finally {
    jest.restoreAllMocks()
    await storage.close()
  }
})

test('a destroyed replica frees its space', async () => {
  await using folder = await temporaryFolder()
  const storage = await filled(folder.path, MANUAL)
  await storage.destroyReplica(R1, replicaId(1))
  await shrinks(folder.path)
  await storage.close()
})

test('a requested compaction frees overwritten values, even if both versions are in the deepest level', async () => {
  await using folder = await temporaryFolder()
  const storage = await open(folder.path, MANUAL)
  await storage.createReplica(R1, newReplica())
  await change(storage, () => randomBytes(VALUE_BYTES))
  await change(storage, () => bytes('small'))
  const { bytesBefore, bytesAfter } = await storage.compact(R1)
  expect(bytesBefore).toBeGreaterThan(0.9 * TOTAL)
  expect(bytesAfter).toBeLessThan(TOTAL / 10)
  expect(await pairsOf(storage)).toHaveLength(KEYS)
  await expect(storage.compact(R2)).rejects.toMatchObject({ code: 'NotFound' })
  await storage.close()
})

test('a requested compaction reports its progress until it ends', async () => {
  await using folder = await temporaryFolder()
  const storage = await filled(folder.path, MANUAL)
  const reported: (number | undefined)[] = []
  // The size is measured before the first step and after the last.
  using _sizes = jest.spyOn(LevelEngine.prototype, 'approximateSize').mockImplementation(async () => {
    return reported.push(storage.compactedBytes())
  })
  await storage.compact()
  expect(reported[0]).toBe(0)
  expect(reported.at(-1)).toBeGreaterThan(TOTAL)
  expect(storage.compactedBytes()).toBe(0)
  await storage.close()
})

test('an idle LevelDB log frees its compacted entries, over several batches', async () => {
  await using folder = await temporaryFolder()
  let storage = await open(folder.path)
  await storage.createReplica(R1, newReplica())
  await append(
    storage,
    R1,
    ...Array.from({ length: 4000 }, (_, i) => ({ ...entry(i + 2, 1, ''), data: randomBytes(1024) })),
  )
  await storage.close()
  storage = await open(folder.path, EAGER)
  expect(await tableBytes(folder.path, 'log')).toBeGreaterThan(TOTAL)
  storage.log.compact(R1, point(4000, 1))
  // A remainder below the 1 MiB threshold may stay.
  await until(async () => (await tableBytes(folder.path, 'log')) < TOTAL / 2)
  await storage.close()
})
