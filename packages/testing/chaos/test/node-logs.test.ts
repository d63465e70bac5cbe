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

test('a corrupted node may report its checksum failure, but the other replicas may not differ', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'base-kv-'))
  try {
    const diverged = (...digests: string[]): string => JSON.stringify({ msg: 'replicas have diverged', digests })
    const [zeros, failure] = [
      '0'.repeat(16),
      '{"msg":"stored data is corrupt","error":"block at 0 fails its checksum"}',
    ]
    const logs = {
      n1: [failure, '{"msg":"fatal error; exiting"}'],
      n2: [failure],
      n3: [diverged('a', 'a', zeros), diverged('a', 'b', zeros), diverged('a', 'b')],
    }
    for (const [name, lines] of Object.entries(logs)) {
      mkdirSync(join(folder, name))
      writeFileSync(join(folder, name, 'node.log'), lines.join('\n'))
    }
    expect(await problemsInLogs(folder, nodes, new Set(['n1']))).toEqual([
      `n1: ${logs.n1[1]}`,
      `n2: ${failure}`,
      ...logs.n3.slice(1).map((line) => `n3: ${line}`),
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
