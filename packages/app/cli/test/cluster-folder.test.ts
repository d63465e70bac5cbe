import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { withFolderLock, withoutProcess, writeCluster } from '../src/cluster/cluster-folder.ts'
import { localEndpoints } from '../src/cluster/local-endpoints.ts'
import { portsOfNode } from '../src/cluster/ports.ts'
import { identify } from '../src/cluster/process-identity.ts'

let folder = ''
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'base-kv-folder-'))
})
afterEach(() => rmSync(folder, { recursive: true }))

test('the directory lock is exclusive and leaves no file', async () => {
  const order: string[] = []
  const work = (name: string) => async () => {
    order.push(`${name} begins`)
    await new Promise((resolve) => setImmediate(resolve))
    order.push(`${name} ends`)
  }
  await Promise.all([withFolderLock(folder, work('a')), withFolderLock(folder, work('b'))])
  expect(order).toEqual(['a begins', 'a ends', 'b begins', 'b ends'])
  expect(readdirSync(folder)).toEqual([])
})

test.each(['', '{"pid":1,', '{"pid":999999999,"startTicks":1,"boot":"another"}'])(
  'a lock that belongs to nobody is taken over: %j',
  async (text) => {
    writeFileSync(join(folder, 'cluster.lock'), text)
    expect(await withFolderLock(folder, () => 'done')).toBe('done')
  },
)

test('the default endpoints are those of a local cluster that runs on the default ports', () => {
  const endpointsOf = (basePort: number, owner = identify(process.pid)): string | undefined => {
    const nodes = [withoutProcess(portsOfNode(basePort, 2)), { ...portsOfNode(basePort, 4), ...owner }]
    writeCluster(folder, { basePort, nodes, supervisor: null })
    return localEndpoints(folder)
  }
  expect(localEndpoints(folder)).toBeUndefined()
  expect(endpointsOf(7_700)).toBe('127.0.0.1:7702,127.0.0.1:7704')
  expect(endpointsOf(7_700, withoutProcess({}))).toBeUndefined()
  expect(endpointsOf(9_000)).toBeUndefined()
  writeFileSync(join(folder, 'cluster.json'), '{')
  expect(localEndpoints(folder)).toBeUndefined()
})
