/** How the Raft log and its mirror survive corruption. */
import { readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { replicaId } from '@base-kv/base'
import { append, entry, hard, newReplica, open, R1, R2, SELF, temporaryFolder } from './fixtures.ts'

/** A LevelDB log with a table and a write-ahead log; the vote and the tombstone are only in the latter. */
async function prepare(directory: string): Promise<void> {
  let storage = await open(directory)
  for (const range of [R1, R2]) await storage.createReplica(range, newReplica(3))
  await append(storage, R1, entry(2, 1, 'a'))
  await storage.close()
  storage = await open(directory)
  storage.log.append(R1, { hardState: hard(4, SELF) }, () => {})
  await storage.destroyReplica(R2, replicaId(3))
  await append(storage, R1, entry(3, 4, 'b'))
  await storage.close()
}

async function flip(database: string, pattern: RegExp): Promise<void> {
  const path = join(
    database,
    (await readdir(database)).find((name) => pattern.test(name))!,
  )
  const content = await readFile(path)
  content[12]! ^= 4
  await writeFile(path, content)
}

test.each([/\.ldb$/, /\.log$/, /^MANIFEST/, /^CURRENT/])(
  'a log with a corrupt %s is rebuilt with its replica IDs',
  async (file) => {
    await using folder = await temporaryFolder()
    await prepare(folder.path)
    await flip(join(folder.path, 'log'), file)
    let storage = await open(folder.path)
    expect(storage.found).toMatchObject([{ range: R1, replica: 3, state: 'damaged', hardState: hard(4, SELF) }])
    expect(storage.log.tombstone(R2)).toBe(3)
    expect(await readdir(folder.path)).toContain('log.damaged')
    await storage.destroyReplica(R1, replicaId(3))
    await storage.createReplica(R1, newReplica(8))
    await append(storage, R1, entry(2, 1, 'later'))
    await storage.close()
    storage = await open(folder.path)
    expect(storage.found).toMatchObject([{ replica: 8, state: 'ok', lastIndex: 2 }])
    await storage.close()
  },
)

test('a corrupt mirror is rebuilt from the log', async () => {
  await using folder = await temporaryFolder()
  await prepare(folder.path)
  await flip(join(folder.path, 'log-mirror'), /\.log$/)
  let storage = await open(folder.path)
  await storage.close()
  expect(storage.found).toMatchObject([{ state: 'ok', lastIndex: 3 }])
  await rm(join(folder.path, 'log'), { recursive: true })
  storage = await open(folder.path)
  await storage.close()
  expect(storage.found).toMatchObject([{ state: 'damaged', hardState: hard(4, SELF) }])
})

test('a store whose log and mirror are both corrupt refuses every start', async () => {
  await using folder = await temporaryFolder()
  await prepare(folder.path)
  for (const name of ['log', 'log-mirror']) await flip(join(folder.path, name), /\.log$/)
  for (let start = 0; start < 2; start++) await expect(open(folder.path)).rejects.toMatchObject({ code: 'Corrupt' })
})
