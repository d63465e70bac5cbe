import { afterAll, expect, test } from '@jest/globals'
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { loadNodeConfig } from '@base-kv/daemon'
import { writeNodeConfig } from '../src/cluster/node-config-file.ts'

const folder = mkdtempSync(join(tmpdir(), 'base-kv-config-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const file = join(folder, 'n1', 'node.yaml')
const load = () => loadNodeConfig({ file, env: {} })
const node = { name: 'n1', rpc: '127.0.0.1:7701', admin: '127.0.0.1:8091' }

test('what a user adds to the file of a node stays when the cluster is started again', () => {
  writeNodeConfig(folder, { ...node, seeds: ['127.0.0.1:7701', '127.0.0.1:7702'], expect: 2 })
  expect(load()).toMatchObject({ node: { name: 'n1' }, dataDir: join(folder, 'n1', 'data'), bootstrap: { expect: 2 } })
  appendFileSync(file, '# of my own\nkvStoreConfig:\n  attributes: { zone: west }\n')
  writeNodeConfig(folder, { ...node, rpc: '127.0.0.1:9701', seeds: ['127.0.0.1:9701'], expect: 1 })
  expect(readFileSync(file, 'utf8')).toContain('# of my own')
  expect(load()).toMatchObject({
    cluster: { seeds: ['127.0.0.1:9701'] },
    rpc: { bind: '127.0.0.1:9701' },
    kvStoreConfig: { attributes: { zone: 'west' } },
  })
})

test('a file that cannot be read is left to the node, which says where it is wrong', () => {
  writeFileSync(file, 'node: [')
  writeNodeConfig(folder, { ...node, seeds: [], expect: 1 })
  expect(load).toThrow(/node\.yaml:1:/)
})
