/**
 * A process that writes tables and reads them back: `node unmapped-process.ts DIRECTORY map|keep` prints how many files of
 * tables are mapped into its memory then.
 */
import { readFile } from 'node:fs/promises'
import { keepTablesUnmapped, openLevelEngine } from '../src/internal.ts'
import { bytes } from './fixtures.ts'

const [, , directory, mode] = process.argv as [string, string, string, string]
if (mode === 'keep') {
  const hindrance = await keepTablesUnmapped()
  if (hindrance !== undefined) throw new Error(hindrance)
}
const engine = await openLevelEngine({ directory, writeBufferBytes: 1 << 20, cacheBytes: 1 << 20, compression: false })
const batch = engine.batch()
for (let i = 0; i < 100; i++) batch.put(bytes(`key ${i}`), new Uint8Array(1_000).fill(i))
await batch.write({ sync: false })
await engine.compactRange(bytes('a'), bytes('z'))
for (let i = 0; i < 100; i++) {
  if (engine.get(bytes(`key ${i}`))?.[999] !== i) throw new Error(`key ${i} has another value`)
}
const maps = await readFile('/proc/self/maps', 'latin1')
process.stdout.write(`${maps.split('\n').filter((line) => line.endsWith('.ldb')).length}\n`)
await engine.close()
