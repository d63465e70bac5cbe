import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from '@jest/globals'
import { withFolderLock } from '../src/cluster/cluster-folder.ts'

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
