import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, expect, test } from '@jest/globals'
import { endpoints } from '../src/endpoints.ts'
import { keyRoutes } from '../src/keys/add-key-routes.ts'
import { startTestServer } from './test-server.ts'

interface Document {
  paths: Record<string, Record<string, { operationId: string; parameters: { name: string }[] }>>
  components: { schemas: object }
}

const server = await startTestServer()
const document = (await (await fetch(`http://${server.address}/openapi.json`)).json()) as Document
const folder = mkdtempSync(join(tmpdir(), 'base-kv-openapi-'))
afterAll(async () => {
  await server.close()
  rmSync(folder, { recursive: true })
})

test('every route is documented under a unique operation ID', () => {
  const ids = Object.values(document.paths).flatMap((methods) => Object.values(methods).map((one) => one.operationId))
  expect(ids.sort()).toEqual(
    [...new Set([...[...endpoints, ...keyRoutes].map((one) => one.operationId), 'getOpenApi'])].sort(),
  )
})

test('a generated client compiles, with named and typed requests and responses', () => {
  const run = (tool: string, ...args: string[]) => {
    const path = fileURLToPath(new URL(`../../../../node_modules/.bin/${tool}`, import.meta.url))
    const { status, stdout, stderr } = spawnSync(path, args, { cwd: folder, encoding: 'utf8' })
    expect(status === 0 ? 'ok' : `${tool}: ${stdout}${stderr}`).toBe('ok')
  }
  writeFileSync(join(folder, 'openapi.json'), JSON.stringify(document))
  writeFileSync(
    join(folder, 'app.ts'),
    `import { DefaultService as api, type RangeReplica, type SplitResult } from './client/index'
    const split: SplitResult = await api.splitRange({ storeName: 'kv.store', requestBody: { key: 'm' } })
    const ranges: RangeReplica[] = await api.listRanges({ storeName: split.storeName, storeId: 'id' })
    export const start: string | null = ranges[0].boundary.startKey
    export const { succeeded } = await api.runTransaction({ requestBody: { checks: [{ key: 'a', revision: 0 }] } })
    await api.putKey({ key: 'a', requestBody: new Blob(['v']), ifNoneMatch: '*' })
    // @ts-expect-error the key is required
    await api.splitRange({ requestBody: {} })
    // @ts-expect-error the store ID is required
    await api.listRanges({ storeName: 'kv.store' })`,
  )
  run('openapi', '--input', './openapi.json', '--output', 'client', '--useOptions')
  run('tsc', '--noEmit', '--strict', '--skipLibCheck', '--target', 'es2022', '--module', 'preserve', 'app.ts')
}, 120_000)
