import { afterAll, expect, test } from '@jest/globals'
import { closeSync, ftruncateSync, mkdtempSync, openSync, readFileSync, rmSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fuzz } from '@base-kv/test-kit'
import { loadNodeConfig } from '../src/config/index.ts'

const folder = mkdtempSync(join(tmpdir(), 'base-kv-config-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const minimal = 'node: { name: n1 }\ndataDir: d\n'
const examples = [...readFileSync('docs/configuration.md', 'utf8').matchAll(/^```yaml\n(.*?)^```/gms)].map(
  ([, text]) => text,
)

test('configuration files: read, or refused with a reason', async () => {
  const file = join(folder, 'node.yaml')
  const written = openSync(file, 'w')
  const take = (bytes: Uint8Array): unknown => {
    ftruncateSync(written, writeSync(written, bytes, 0, bytes.length, 0))
    return loadNodeConfig({ file, env: {} })
  }
  const corpus = [
    minimal,
    `${minimal}raft: &r\n  tickMs: 50\nkvStoreConfig:\n  attributes: { zone: west }\n`,
    ...examples,
  ]
  const { inputs, refused } = await fuzz({
    name: 'configuration files',
    corpus: corpus.map((text) => Buffer.from(text ?? '')),
    take,
    share: 500,
  })
  closeSync(written)
  expect(refused).toBeGreaterThan(inputs / 10)
  expect(refused).toBeLessThan(inputs)
})
