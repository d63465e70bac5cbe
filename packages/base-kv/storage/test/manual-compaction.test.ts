import { randomBytes } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { openLevelDatabase } from '../src/level-engine.ts'
import { bytes, temporaryFolder, text } from './fixtures.ts'

test('a memtable may be flushed between the input tables of a manual compaction', async () => {
  await using folder = await temporaryFolder()
  const sizes = { writeBufferBytes: 64 << 20, cacheBytes: 0 }
  const engine = await openLevelDatabase({ directory: folder.path, compression: false, ...sizes })
  const flushTable = async (prefix: string, count: number, value: Uint8Array) => {
    const batch = engine.batch()
    for (let i = 0; i < count; i++) batch.put(bytes(`${prefix}${i}`), value)
    await batch.write({ sync: false })
    await engine.flushMemtable()
  }
  // Levels 1 and 2 each get a table at both ends, and nothing between them.
  for (const count of [500, 1]) {
    await flushTable('a', 1, bytes('v'))
    await flushTable('z', count, randomBytes(64 * 1024))
  }
  const compaction = { isDone: false }
  const done = engine.compactRange(bytes('a'), bytes('zz')).then(() => (compaction.isDone = true))
  let flushes = 0
  do await flushTable(`m${1000 + flushes++}-`, 1, bytes('between'))
  while (!compaction.isDone)
  await done
  for (let i = 0; i < flushes; i++) expect(text(engine.get(bytes(`m${1000 + i}-0`)))).toBe('between')
  await engine.close()
})

test('a manual compaction ends although memtables fill faster than it empties level 0', async () => {
  await using folder = await temporaryFolder()
  const sizes = { writeBufferBytes: 64 << 10, cacheBytes: 0 }
  const engine = await openLevelDatabase({ directory: folder.path, compression: false, ...sizes })
  const value = randomBytes(16 << 10)
  const write = async (number: number, count: number) => {
    const batch = engine.batch()
    for (let i = 0; i < count; i++) batch.put(bytes(`k${i}-${number}`), value)
    batch.put(bytes('state'), bytes(`${number}`))
    await batch.write({ sync: false })
  }
  // These reach levels 2, 1 and 0.
  let written = 0
  for (const count of [1, 500, 1]) {
    await write(written++, count)
    await engine.flushMemtable()
  }
  const compaction = { isDone: false }
  const done = engine.compactRange(bytes('k1'), bytes('k2')).then(() => (compaction.isDone = true))
  while (!compaction.isDone && written < 500) await write(written++, 4)
  await done
  for (let number = 0; number < written; number++) expect(engine.get(bytes(`k0-${number}`))).toHaveLength(value.length)
  await engine.close()
  const log = await readFile(join(folder.path, 'LOG'), 'latin1')
  // There are at most two passes, and a last line says that nothing is left.
  expect([1, 2, 3]).toContain(log.match(/Manual compaction at level-0 from (?!'\\x00')/g)?.length)
})
