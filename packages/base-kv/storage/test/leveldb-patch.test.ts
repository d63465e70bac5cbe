/** What the patch changes in LevelDB. verified-reads.test.ts covers the checksums, and compaction-debt.test.ts the threads. */
import { execFileSync, spawnSync } from 'node:child_process'
import { cp, readFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from '@jest/globals'
import { isLinuxFor } from '@base-kv/test-kit'
import { LevelDatabase } from '../src/level/level-database.ts'
import { classicLevelMain } from '../src/level/patched/binary.ts'
import { applyPatch } from '../src/level/patched/patch.ts'
import { bytes, childEnv, temporaryFolder } from './fixtures.ts'

const KEYS = 200
const key = (n: number) => bytes(`key ${String(n).padStart(3, '0')}`)

/** Puts the even keys into one table and the odd keys into another above it. @returns whether `read` compacts the upper one */
async function compacts(thread: 'log' | 'data', read: (database: LevelDatabase) => Promise<void> | void) {
  await using folder = await temporaryFolder()
  const options = { thread, writeBufferBytes: 8 << 20, cacheBytes: 8 << 20, compression: false }
  const database = await LevelDatabase.open({ ...options, directory: join(folder.path, 'read') })
  const other = await LevelDatabase.open({ ...options, directory: join(folder.path, 'other') })
  try {
    for (const first of [0, 1]) {
      const batch = database.batch()
      for (let n = first; n < KEYS; n += 2) batch.put(key(n), new Uint8Array(10_000))
      await batch.write({ sync: false })
      await database.flushMemtable()
    }
    const tables = () => [1, 2].map((level) => Number(database.property(`num-files-at-level${level}`)))
    expect(tables()).toEqual([1, 1])
    await read(database)
    // The databases share a thread, so this waits for any compaction that the reads have scheduled.
    await other.flushMemtable()
    return tables()[0] === 0
  } finally {
    await Promise.all([database.close(), other.close()])
  }
}

const THREADS = ['log', 'data'] as const

test.each(THREADS)('gets trigger no compaction (%s)', async (thread) => {
  const compacted = await compacts(thread, (database) => {
    for (let i = 0; i < 1_000; i++) database.get(key(100))
  })
  expect(compacted).toBe(false)
})

const onLinux = isLinuxFor('unmapped tables', '/proc') ? test : test.skip

onLinux.each(THREADS)('tables are read without being mapped (%s)', async (thread) => {
  await compacts(thread, async (database) => {
    expect(database.get(key(100))).toHaveLength(10_000)
    expect(await readFile('/proc/self/maps', 'latin1')).not.toMatch(/\/read\/\d+\.ldb$/m)
  })
})

/** The deletion of an existing table announces itself with a file, and never ends. */
const HANGING_UNLINK = `
#include <fcntl.h>
#include <string.h>
#include <unistd.h>
extern "C" int unlink(const char* path) {
  if (!strstr(path, ".ldb") || access(path, F_OK) != 0) return unlinkat(AT_FDCWD, path, 0);
  creat("deleting", 0600);
  for (;;) pause();
}`

/** LevelDB syncs files with `fdatasync`, and only directories with `fsync`. */
const PRINTING_FSYNC = `
#include <unistd.h>
extern "C" int fsync(int) { return write(1, "fsync\\n", 6) < 0; }`

const withPreload = isLinuxFor('replaced system calls', 'LD_PRELOAD') ? test : test.skip

/** Runs a script with the C library's functions replaced by those of `source`. */
async function runPreloaded(script: URL, source: string) {
  await using folder = await temporaryFolder()
  const library = join(folder.path, 'preload.so')
  execFileSync('c++', ['-shared', '-fPIC', '-x', 'c++', '-o', library, '-'], { input: source })
  const { stdout, stderr } = spawnSync(process.execPath, [fileURLToPath(script), folder.path], {
    cwd: folder.path,
    env: { ...childEnv, LD_PRELOAD: library },
    encoding: 'utf8',
    timeout: 30_000,
  })
  return { stdout, stderr }
}

withPreload('a get does not wait while a compaction deletes its input', async () => {
  expect(await runPreloaded(new URL('slow-deletion-process.ts', import.meta.url), HANGING_UNLINK)).toMatchObject({
    stdout: 'new',
  })
})

withPreload('the first sync of a write-ahead log also syncs its directory', async () => {
  expect(await runPreloaded(new URL('new-log-process.ts', import.meta.url), PRINTING_FSYNC)).toMatchObject({
    stdout: expect.stringContaining('first\nfsync\nsecond\nend\n'),
  })
})

test.each(THREADS)('iterators trigger a compaction (%s)', async (thread) => {
  const all = {
    start: key(0),
    end: key(KEYS),
    limit: KEYS,
    reverse: false,
    keysOnly: true,
    fillCache: true,
    isFirst: false,
  }
  const compacted = await compacts(thread, async (database) => {
    // LevelDB samples about one key per MiB, and compacts after 100 samples.
    for (let i = 0; i < 100; i++) await database.readRun(all)
  })
  expect(compacted).toBe(true)
})

test('the patch applies to the installed sources, and refuses others', async () => {
  await using copy = await temporaryFolder()
  for (const name of ['binding.cc', 'deps/leveldb'])
    await cp(join(dirname(classicLevelMain()), name), join(copy.path, name), { recursive: true })
  await applyPatch(copy.path)
  await expect(applyPatch(copy.path)).rejects.toThrow('the patch does not apply')
})

test('the pairs of a page share one buffer, and keep their lengths', async () => {
  await using folder = await temporaryFolder()
  const options = { writeBufferBytes: 8 << 20, cacheBytes: 8 << 20, compression: false }
  const database = await LevelDatabase.open({ ...options, directory: folder.path })
  const written = [0, 1, 255, 256, 70_000, 0].map((length, n) => [Buffer.from(key(n)), Buffer.alloc(length, n)])
  const batch = database.batch()
  for (const [one, value] of written) batch.put(one, value)
  await batch.write({ sync: false })
  const slice = { start: key(0), end: key(9), reverse: false, keysOnly: false, fillCache: true, isFirst: false }
  const { pairs } = await database.readRun({ ...slice, limit: 10 })
  await database.close()
  expect(pairs.map((pair) => pair.map((part) => Buffer.from(part)))).toEqual(written)
  expect(new Set(pairs.map(([{ buffer }]) => buffer)).size).toBe(1)
})
