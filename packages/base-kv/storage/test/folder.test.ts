/** The identity and lock of a store directory. */
import { execFile } from 'node:child_process'
import { mkdir, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from '@jest/globals'
import { startLoad } from './load-check.ts'
import { newReplica, open, R1, temporaryFolder } from './fixtures.ts'

test('a store keeps its identity', async () => {
  await using folder = await temporaryFolder()
  const first = await open(folder.path)
  await first.close()
  const second = await open(folder.path)
  expect(second.identity).toEqual(first.identity)
  expect(second.identity).toMatchObject({ cluster: 'test' })
  await second.close()
})

test('a store keeps format 6, which 0.8.0 opens, until it enables feature level 6', async () => {
  await using folder = await temporaryFolder()
  const first = await open(folder.path)
  expect(first.identity).toMatchObject({ formatVersion: 6, level: 5 })
  await first.enableLevel(6)
  await first.close()
  const second = await open(folder.path)
  expect(second.identity).toMatchObject({ formatVersion: 7, level: 6 })
  await second.resetLevel()
  expect(second.identity).toMatchObject({ formatVersion: 6, level: 5 })
  await second.close()
})

test('a folder of another cluster or of a newer build is refused', async () => {
  await using folder = await temporaryFolder()
  await open(folder.path).then((storage) => storage.close())
  await expect(open(folder.path, { cluster: 'other' })).rejects.toMatchObject({
    code: 'BadConfig',
    message: expect.stringContaining('"test"'),
  })
  const file = join(folder.path, 'identity.json')
  await writeFile(file, (await readFile(file, 'utf8')).replace(/"formatVersion": \d/, '"formatVersion": 99'))
  await expect(open(folder.path)).rejects.toMatchObject({
    code: 'BadConfig',
    message: expect.stringContaining('version 99'),
  })
})

test.each(['garbage', 'MANIFEST-999999\n'])(
  'a lock database whose CURRENT is %j is recreated, and still locks',
  async (content) => {
    await using folder = await temporaryFolder()
    await open(folder.path).then((storage) => storage.close())
    await writeFile(join(folder.path, 'lock', 'CURRENT'), content)
    const storage = await open(folder.path)
    await expect(open(folder.path)).rejects.toMatchObject({ code: 'BadConfig' })
    await storage.close()
  },
)

test('ranges without an identity are not taken for a new store', async () => {
  await using folder = await temporaryFolder()
  const storage = await open(folder.path)
  await storage.createReplica(R1, newReplica())
  await storage.close()
  await rm(join(folder.path, 'identity.json'))
  await expect(open(folder.path)).rejects.toMatchObject({ code: 'Corrupt' })
})

test('a folder that a live process has is refused, naming the folder and the process; it is free once that is dead', async () => {
  await using folder = await temporaryFolder()
  const directory = join(folder.path, 'node')
  const load = startLoad(directory, { entry: 0, flushed: 0, votes: new Map() })
  load.go()
  await load.line((line) => line === 'entry 5')
  await expect(open(directory)).rejects.toMatchObject({
    code: 'BadConfig',
    message: `data directory ${directory} is locked by process ${load.child.pid}`,
  })
  load.child.kill('SIGKILL')
  await load.ended
  const storage = await open(directory)
  await expect(open(directory)).rejects.toMatchObject({ code: 'BadConfig' })
  await storage.close()
})

test.each(['log', 'log-mirror', 'data'])('a power cut while database %s is created is harmless', async (name) => {
  await using folder = await temporaryFolder()
  await mkdir(join(folder.path, name))
  await writeFile(join(folder.path, name, 'MANIFEST-000001'), '')
  await writeFile(join(folder.path, name, 'CURRENT'), 'MANIFEST-000001\n')
  const storage = await open(folder.path)
  await storage.createReplica(R1, newReplica())
  await storage.close()
  const reopened = await open(folder.path)
  expect(reopened.found).toMatchObject([{ state: 'ok' }])
  await reopened.close()
})

test('a refused second open in the same process leaves the directory locked', async () => {
  await using folder = await temporaryFolder()
  const directory = join(folder.path, 'store')
  const storage = await open(directory)
  await symlink(directory, join(folder.path, 'alias'))
  for (const path of [directory, join(folder.path, 'alias')])
    await expect(open(path)).rejects.toMatchObject({ code: 'BadConfig' })
  const script = 'await new (await import("level")).Level(process.argv[1]).open()'
  const other = promisify(execFile)(process.execPath, ['--input-type=module', '-e', script, join(directory, 'lock')])
  await expect(other).rejects.toMatchObject({ stderr: expect.stringContaining('LEVEL_LOCKED') })
  await storage.close()
})
