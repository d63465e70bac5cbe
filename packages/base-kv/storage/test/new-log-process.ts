/** Writes twice to a new write-ahead log, and prints a line before each write and at the end. */
import { writeSync } from 'node:fs'
import { join } from 'node:path'
import { LevelDatabase } from '../src/level/level-database.ts'

const options = { thread: 'log', writeBufferBytes: 8 << 20, cacheBytes: 8 << 20, compression: false } as const
const database = await LevelDatabase.open({ ...options, directory: join(process.argv[2]!, 'log') })
await database.flushMemtable()
for (const step of ['first', 'second']) {
  writeSync(1, `${step}\n`)
  const batch = database.batch()
  batch.put(Buffer.from(step), Buffer.from(step))
  await batch.write({ sync: true })
}
writeSync(1, 'end\n')
await database.close()
