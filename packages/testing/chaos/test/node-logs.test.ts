import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from '@jest/globals'
import { CHECK_PASSED, problemsInLogs, NEVER } from '../src/node-logs.ts'

const nodes = [{ name: 'n1' }, { name: 'n2' }, { name: 'n3' }]

test('forbidden log lines are found, also in a rotated log', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'base-kv-'))
  try {
    for (const { name } of nodes) mkdirSync(join(folder, name))
    writeFileSync(join(folder, 'n1', 'node.log'), '{"msg":"leads"}\n{"msg":"stored data is corrupt"}\n')
    writeFileSync(join(folder, 'n2', 'node.log.1'), '{"msg":"a replica is corrupt and was taken out of service"}\n')
    writeFileSync(join(folder, 'n2', 'node.log'), '{"msg":"fatal error; exiting"}')
    expect(await problemsInLogs(folder, nodes)).toEqual([
      'n1: {"msg":"stored data is corrupt"}',
      'n2: {"msg":"a replica is corrupt and was taken out of service"}',
      'n2: {"msg":"fatal error; exiting"}',
    ])
  } finally {
    rmSync(folder, { recursive: true })
  }
})

test('nodes still log these exact messages', () => {
  const packages = fileURLToPath(new URL('../../../', import.meta.url))
  const sources = globSync('{app,base-kv}/*/src/**/*.ts', { cwd: packages })
  const code = sources.map((path) => readFileSync(join(packages, path), 'utf8')).join('\n')
  expect(NEVER.filter((words) => !code.includes(`.error('${words}`))).toEqual([])
  expect(code.includes(`.info('${CHECK_PASSED}'`)).toBe(true)
})
