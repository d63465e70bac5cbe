/** Compacts two tables in the directory that its argument names, and prints a value that it gets while LevelDB deletes one of them. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { LevelDatabase } from '../src/level/level-database.ts'

const directory = process.argv[2]!
const key = Buffer.from('key')
const database = await LevelDatabase.open({ directory, writeBufferBytes: 1 << 20, cacheBytes: 0, compression: false })
for (const value of ['old', 'new']) {
  const batch = database.batch()
  batch.put(key, Buffer.from(value))
  await batch.write({ sync: false })
  await database.flushMemtable()
}
void database.compactRange(key, key)
while (!existsSync(join(directory, 'deleting'))) await sleep(5)
// An ordinary exit would wait for the compaction.
process.stdout.write(database.get(key)!, () => process.kill(process.pid, 'SIGKILL'))
