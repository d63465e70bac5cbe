/** A store whose Raft log is a journal gets a LevelDB log at its next start. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { killPoints, rangeId, replicaId } from '@base-kv/base'
import type { FoundRange } from '../src/index.ts'
import { recordCorruption } from '../src/verify-files.ts'
import { append, bytes, childEnv, entry, hard, newReplica, open, R1, SELF, temporaryFolder, text } from './fixtures.ts'
import { unpackJournal } from './journal-archive.ts'

const logFolders = (directory: string): string[] =>
  readdirSync(directory)
    .filter((name) => name.startsWith('log'))
    .toSorted()

const readAll = (paths: readonly string[]): Buffer[] => paths.map((path) => readFileSync(path))

async function replicasIn(directory: string): Promise<readonly FoundRange[]> {
  const storage = await open(directory)
  await storage.close()
  return storage.found
}

function startProcess(args: readonly string[], flags: readonly string[] = []): SpawnSyncReturns<string> {
  const script = join(import.meta.dirname, 'start-process.ts')
  const all = ['--no-warnings', '--conditions=source', ...flags, script, ...args]
  return spawnSync(process.execPath, all, { env: childEnv, encoding: 'utf8' })
}

test.each(['intact', 'torn'] as const)('the %s journal keeps its votes, entries and tombstones', async (name) => {
  await using folder = await temporaryFolder()
  const { directory, expected } = unpackJournal(name, folder.path)
  const storage = await open(directory)
  expect(storage.found).toMatchObject(expected().found)
  expect(storage.log.tombstone(rangeId(1n, 3n))).toBe(3)
  expect(text(storage.data.range(R1).get('user', bytes('key')))).toBe('value 80')
  const next = storage.log.lastIndex(R1) + 1
  await append(storage, R1, entry(next, 5, 'after the import'))
  await storage.close()
  expect(logFolders(directory)).toEqual(['log', 'log-mirror'])
  expect(JSON.parse(readFileSync(join(directory, 'identity.json'), 'utf8'))).toMatchObject({
    logEngine: 'leveldb',
    formatVersion: 6,
    level: 5,
  })
  expect(await replicasIn(directory)).toMatchObject([{ state: 'ok', lastIndex: next }, { state: 'ok' }])
})

test('the mirror has the imported votes', async () => {
  await using folder = await temporaryFolder()
  const { directory } = unpackJournal('intact', folder.path)
  await replicasIn(directory)
  rmSync(join(directory, 'log'), { recursive: true })
  expect((await replicasIn(directory))[0]).toMatchObject({ state: 'damaged', hardState: hard(5, SELF) })
})

test('a corrupt entry condemns the existing replicas, but not their replacements', async () => {
  await using folder = await temporaryFolder()
  const { directory, expected } = unpackJournal('corrupt', folder.path)
  const storage = await open(directory)
  expect(storage.found).toMatchObject(expected().found)
  for (const { reason } of storage.found) expect(reason).toContain('entries fail their checksum')
  await storage.destroyReplica(R1, replicaId(3))
  await storage.createReplica(R1, newReplica(8))
  await storage.close()
  expect(logFolders(directory)).toEqual(['log', 'log-mirror', 'log.damaged'])
  expect(await replicasIn(directory)).toMatchObject([{ replica: 8, state: 'ok' }, { state: 'damaged' }])
})

test('a corrupt journal does not cancel the quarantine of corrupt data', async () => {
  await using folder = await temporaryFolder()
  const { directory } = unpackJournal('corrupt', folder.path)
  await recordCorruption(directory, ['a table is corrupt'], ['data'])
  await replicasIn(directory)
  expect(readdirSync(directory)).toContain('data.damaged')
})

test('a journal that has lost its last batches condemns the replicas', async () => {
  await using folder = await temporaryFolder()
  const { directory, files } = unpackJournal('intact', folder.path)
  const whole = readFileSync(files[0]!)
  rmSync(files[1]!)
  writeFileSync(files[0]!, whole.subarray(0, whole.indexOf('bkvj', 4)))
  expect(await replicasIn(directory)).toMatchObject([{ state: 'damaged' }, { state: 'damaged' }])
})

test.each(killPoints.filter((point) => point.startsWith('journal.')))(
  'the start after a kill at %s completes the import',
  async (point) => {
    await using folder = await temporaryFolder()
    for (const name of ['intact', 'corrupt'] as const) {
      const { directory, files, expected } = unpackJournal(name, folder.path)
      const stored = [...files, join(directory, 'identity.json')]
      const before = readAll(stored)
      expect(startProcess([directory, point])).toMatchObject({ signal: 'SIGKILL' })
      if (point.startsWith('journal.cop')) expect(readAll(stored)).toEqual(before)
      expect(await replicasIn(directory)).toMatchObject(expected().found)
      expect(files.filter((path) => existsSync(path))).toEqual([])
      expect(existsSync(join(directory, 'log', 'import'))).toBe(false)
      if (name === 'corrupt') expect(readdirSync(join(directory, 'log.damaged'))).toHaveLength(files.length)
      else expect(logFolders(directory)).toEqual(['log', 'log-mirror'])
    }
  },
  60_000,
)

test('a journal that may have lost a vote is refused by every start, and is not changed', async () => {
  await using folder = await temporaryFolder()
  const { directory, files } = unpackJournal('intact', folder.path)
  const content = readFileSync(files.at(-1)!)
  content[content.indexOf('mnumber') + 10]! ^= 4
  writeFileSync(files.at(-1)!, content)
  const before = readAll(files)
  for (let start = 0; start < 2; start++)
    await expect(open(directory)).rejects.toMatchObject({ code: 'Corrupt', hint: expect.stringContaining('move') })
  expect(readAll(files)).toEqual(before)
})

test('a store whose journal is missing is refused', async () => {
  await using folder = await temporaryFolder()
  const { directory } = unpackJournal('intact', folder.path)
  rmSync(join(directory, 'log'), { recursive: true })
  await expect(open(directory)).rejects.toMatchObject({ code: 'Corrupt', message: expect.stringContaining('is gone') })
})

test('an import without room for the copy is refused, and succeeds once there is room', async () => {
  await using folder = await temporaryFolder()
  const { directory, expected } = unpackJournal('intact', folder.path)
  const smallDisk = `import { promises } from 'node:fs'
    import { syncBuiltinESMExports } from 'node:module'
    promises.statfs = async () => ({ frsize: 4096, blocks: 4096, bavail: 1024 })
    syncBuiltinESMExports()`
  const { stderr } = startProcess([directory], [`--import=data:text/javascript,${encodeURIComponent(smallDisk)}`])
  expect(stderr).toContain('needs 9 MiB, and 4 MiB are free')
  expect(await replicasIn(directory)).toMatchObject(expected().found)
})

test('the journal of an interrupted first start is removed', async () => {
  await using folder = await temporaryFolder()
  const { directory, files } = unpackJournal('first-start', folder.path)
  const storage = await open(directory)
  await storage.createReplica(R1, newReplica())
  await storage.close()
  expect(existsSync(files[0]!)).toBe(false)
  expect(await replicasIn(directory)).toMatchObject([{ state: 'ok' }])
})

test('a journal with replicas is kept until its identity is restored', async () => {
  await using folder = await temporaryFolder()
  const { directory, expected } = unpackJournal('intact', folder.path)
  const [identity, away] = [join(directory, 'identity.json'), join(folder.path, 'identity.json')]
  renameSync(identity, away)
  await expect(open(directory)).rejects.toMatchObject({ message: 'a store has ranges but no identity.json' })
  renameSync(away, identity)
  expect(await replicasIn(directory)).toMatchObject(expected().found)
})
