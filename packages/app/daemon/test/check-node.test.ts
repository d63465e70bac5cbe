import { tmpdir } from 'node:os'
import { expect, jest, test } from '@jest/globals'
import * as storage from '@base-kv/storage/internal'

jest.unstable_mockModule('@base-kv/storage/internal', () => ({ ...storage, sharesCompactionThread: () => true }))
const { checkNode } = await import('../src/check-node.ts')
const { loadNodeConfig } = await import('../src/config/index.ts')

test('the check warns if the package manager has merged the two copies of LevelDB', async () => {
  const warnings: string[] = []
  const config = loadNodeConfig({ env: {}, overrides: { 'node.name': 'n1', dataDir: tmpdir() } })
  await checkNode(config, (text) => warnings.push(text))
  expect(warnings).toEqual([expect.stringContaining('pnpm merges')])
})
