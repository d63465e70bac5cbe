import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdtempSync, openSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { usageOf } from '../src/soak/sample.ts'

/** What a soak counts for a process that has opened these files, of which `deleted` are gone by then. */
async function openFilesWith(names, deleted = []) {
  const folder = mkdtempSync(join(tmpdir(), 'base-kv-soak-sample-'))
  const descriptors = names.map((name) => openSync(join(folder, name), 'w'))
  const child = spawn('cat', { stdio: ['pipe', 'pipe', 'ignore', ...descriptors] })
  try {
    // Once it echoes, it has closed the libraries that it loaded.
    child.stdin.write('\n')
    await once(child.stdout, 'data')
    for (const name of deleted) rmSync(join(folder, name))
    return usageOf({ name: 'broker', pid: child.pid }, folder).openFiles
  } finally {
    child.kill()
    for (const descriptor of descriptors) closeSync(descriptor)
    rmSync(folder, { recursive: true })
  }
}

const onLinux = process.platform === 'linux' ? test : test.skip

onLinux.each([
  ['no table or value file, because old values add those for hours', 0, ['000001.ldb', '000002.val'], []],
  ['a table that stays open after it was deleted', 1, ['000001.ldb', '000002.ldb'], ['000001.ldb']],
  ['further descriptors of one table', 2, ['000001.ldb', '000001.ldb', '000001.ldb'], []],
  ['other files', 2, ['000003.log', 'LOCK'], []],
])('the open files include %s (needs Linux)', async (_, count, names, deleted) => {
  expect((await openFilesWith(names, deleted)) - (await openFilesWith([]))).toBe(count)
})
