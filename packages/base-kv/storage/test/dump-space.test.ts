import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { replicaId } from '@base-kv/base'
import { Quarantine } from '../src/quarantine.ts'
import { deps, newReplica, open, R1, temporaryFolder } from './fixtures.ts'

test.each([
  [1_000_000, 0],
  [3_000_000, 1],
])('a dump of compressed data keeps within %d spare bytes', async (spare, files) => {
  await using folder = await temporaryFolder()
  const storage = await open(folder.path)
  await storage.createReplica(R1, newReplica())
  const data = storage.data.range(R1)
  for (let i = 0; i < 1_000; i++) data.put('user', `k${i}`, Buffer.alloc(1_000))
  data.setApplied(data.record.applied)
  await storage.data.flushNow()
  await storage.compact()
  await new Quarantine(folder.path, { ...deps, spareBytes: () => spare }).keep(data, replicaId(1))
  await storage.close()
  expect(await readdir(join(folder.path, 'aside'))).toHaveLength(files)
})
