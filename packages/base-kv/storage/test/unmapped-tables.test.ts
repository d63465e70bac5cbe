/** The memory of a node must not grow with what it reads: LevelDB would map each table that it reads. */
import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, test } from '@jest/globals'
import { isLinuxFor } from '@base-kv/test-kit/internal'
import { childEnv, temporaryFolder } from './fixtures.ts'

async function mappedTables(mode: 'keep' | 'map'): Promise<number> {
  const script = fileURLToPath(new URL('unmapped-process.ts', import.meta.url))
  const run = promisify(execFile)
  await using folder = await temporaryFolder()
  const { stdout } = await run(process.execPath, ['-C', 'source', script, folder.path, mode], { env: childEnv })
  return Number(stdout)
}

const onLinux = isLinuxFor('unmapped tables', '/proc') ? test : test.skip

onLinux('tables are read without being mapped, once LevelDB was told so', async () => {
  expect(await mappedTables('map')).toBeGreaterThan(0)
  expect(await mappedTables('keep')).toBe(0)
})
