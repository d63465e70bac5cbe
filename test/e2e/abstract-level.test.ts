/** The abstract-level adapter on a real cluster: the official suite, and base-kv's own behaviour. */
import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { BaseKvLevel } from '@base-kv/abstract-level'
import { limits } from '@base-kv/base'
import type { SnapshotClient } from '@base-kv/client/internal'
import { root } from '../harness/cli.ts'
import { still, TestCluster } from '../harness/cluster.ts'
import { runOfficialSuite } from '../harness/official-suite.ts'

let cluster: TestCluster
let client: SnapshotClient
beforeAll(async () => {
  cluster = await TestCluster.start({ nodes: 1, env: still })
  client = cluster.kv
})
afterAll(() => cluster?.close())

test('the official suite passes', async () => {
  const file = 'packages/adapters/abstract-level/test/official-suite.ts'
  const { passed, failed } = await runOfficialSuite(file, cluster.environment)
  expect(failed).toEqual([])
  expect(passed).toBeGreaterThan(1_300)
}, 300_000)

test('any number of keys is read at once', async () => {
  const level = new BaseKvLevel('many/', client)
  await level.put('7', 'seven')
  const keys = Array.from({ length: 20_000 }, (_, i) => String(i))
  const values = await level.getMany(keys)
  expect(values).toHaveLength(keys.length)
  expect(values.flatMap((value, at) => (value === undefined ? [] : [`${at} ${value}`]))).toEqual(['7 seven'])
  await level.close()
})

describe('on several ranges', () => {
  const letters = ['a', 'b', 'y', 'z']
  const puts = letters.map((key) => ({ type: 'put' as const, key, value: key.toUpperCase() }))
  const acrossRanges = async (prefix: string) => {
    await client.split({ key: `${prefix}m` })
    return new BaseKvLevel(prefix, client)
  }

  test('a batch spans ranges, atomically or not', async () => {
    const level = await acrossRanges('batch/')
    await level.batch(puts.map((put) => ({ ...put, value: 'first' })))
    expect(await level.keys().all()).toEqual(letters)
    await level.batch([{ type: 'put', key: 'z', value: 'old' }, ...puts], { atomic: false })
    expect(await level.getMany(letters)).toEqual(['A', 'B', 'Y', 'Z'])
  })

  test('iterators cross all ranges in both directions, and clear empties them', async () => {
    const level = await acrossRanges('iterators/')
    await level.batch(puts)
    expect(await level.keys().all()).toEqual(letters)
    expect(await level.keys({ reverse: true, limit: 3 }).all()).toEqual(['z', 'y', 'b'])
    await level.clear({ gt: 'a', lt: 'z' })
    expect(await level.iterator().all()).toEqual([
      ['a', 'A'],
      ['z', 'Z'],
    ])
  })
})

test('an oversized request is rejected with the limit, and an empty key is valid only with a prefix', async () => {
  const level = new BaseKvLevel('limits/', client)
  const whole = new BaseKvLevel('', client)
  const refused = (message: RegExp) => ({ code: 'BadRequest', message: expect.stringMatching(message) })
  await expect(level.put('k'.repeat(limits.keyBytesMax), 'v')).rejects.toMatchObject(refused(/key of 16391 .* 16384/))
  await expect(level.put('k', 'v'.repeat(limits.valueBytesMax + 1))).rejects.toMatchObject(refused(/value.* 1048576/))
  await expect(whole.put('', 'v')).rejects.toMatchObject(refused(/the key is empty/))
  const tooMany = Array.from({ length: limits.batchOpsMax + 1 }, (_, i) => ({ type: 'del' as const, key: String(i) }))
  await expect(level.batch(tooMany)).rejects.toMatchObject({ hint: expect.stringContaining('{ atomic: false }') })
  await level.batch(tooMany, { atomic: false })
  await level.put('', 'v')
  expect(await whole.get('limits/')).toBe('v')
})

test('the example of the README runs as it stands', async () => {
  const cwd = `${root}packages/adapters/abstract-level`
  const readme = await readFile(`${cwd}/README.md`, 'utf8')
  const example = /```js\n(.*?)```/s.exec(readme)?.[1] ?? ''
  const code = example
    .replace(/\['127\.0\.0\.1:7701'.*?\]/, JSON.stringify(cluster.endpoints))
    .replace("'base-kv/", "'@base-kv/")
  const args = ['--no-warnings', '--conditions=source', '--input-type=module', '-e', code]
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd, timeout: 100_000 })
  expect(stdout).toBe("{ colour: 'red' }\n[ 'pear', 'apple' ]\n[ '!orders!1' ]\n")
})
