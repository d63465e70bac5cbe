import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { type LevelEngine, openLevelDatabase } from '../src/level-engine.ts'
import { MemoryBudget } from '../src/memory-budget.ts'

const MIB = 1024 * 1024

test('the busiest store keeps a large memtable until another store becomes busier', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'base-kv-budget-'))
  const budget = new MemoryBudget(40 * MIB)
  const options = { writeBufferBytes: budget.shares.memtableBytes, cacheBytes: 0, compression: false, budget }
  const first = await openLevelDatabase({ ...options, directory: join(folder, 'first') })
  const second = await openLevelDatabase({ ...options, directory: join(folder, 'second') })
  const write = async (engine: LevelEngine, mebibytes: number) => {
    for (let i = 0; i < mebibytes; i++) {
      const batch = engine.batch()
      batch.put(randomBytes(8), randomBytes(MIB))
      await batch.write({ sync: false })
    }
  }
  try {
    await write(first, 7)
    await write(second, 1)
    expect(first.memoryBytes).toBeGreaterThan(7 * MIB)
    await write(second, 6)
    await until('the first memtable is flushed', () => first.memoryBytes < MIB)
    expect(second.memoryBytes).toBeGreaterThan(7 * MIB)
  } finally {
    await Promise.all([first.close(), second.close()])
    rmSync(folder, { recursive: true })
  }
})

test.each([
  { storageMib: 36, nodeMib: 256, tables: 128 },
  { storageMib: 320, nodeMib: 4_096, tables: 2_048 },
  { storageMib: 16, nodeMib: 4_096, tables: 2_048 },
  { storageMib: 320, nodeMib: 1_000_000, tables: 50_000 },
  { storageMib: 320, nodeMib: 512, tables: 1_000 },
  { storageMib: 4_096, nodeMib: 0, tables: 1_000 },
  { storageMib: 36, nodeMib: 0, tables: 115 },
])(
  'a store keeps $tables tables open with $storageMib MiB on a node of $nodeMib MiB',
  ({ storageMib, nodeMib, tables }) => {
    expect(new MemoryBudget(storageMib * MIB, nodeMib * MIB).openTablesMax).toBe(tables)
  },
)
