import { randomBytes } from 'node:crypto'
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
