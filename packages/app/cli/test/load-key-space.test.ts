/** Where `load` puts its keys in a cluster with many ranges. */
import { expect, jest } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { type NodeCluster, noBalancers, startNodes, test } from '@base-kv/sim/nodes'
import { spreadPrefix } from '../src/load/key-space.ts'
import { ok, preSplit } from './simulated-cli.ts'

const WRITE_ALL = 'load --pattern sequential --keys 120 --rate 200 --duration 1s --reads 0'

async function keysOf(c: NodeCluster): Promise<Buffer[]> {
  const keys = []
  for await (const { key } of c.client.scan({ keysOnly: true })) keys.push(Buffer.from(key))
  return keys
}

const generated = async (c: NodeCluster) => (await keysOf(c)).filter((key) => /load\/\d{9}$/.test(key.toString()))

async function countsByRange(c: NodeCluster): Promise<number[]> {
  const keys = await generated(c)
  return (await c.client.describe()).ranges.map(
    ({ boundary: { start, end } }) =>
      keys.filter((key) => (!start || key.compare(start) >= 0) && (!end || key.compare(end) < 0)).length,
  )
}

test('load reaches every pre-split range in key order, also on a second run, and --clean finds its keys after a merge', async () => {
  const c = await startNodes(1, { settings: noBalancers })
  await preSplit(c, 12)
  for (let run = 0; run < 2; run++) {
    await ok(c, WRITE_ALL)
    expect(await countsByRange(c)).toEqual(Array(12).fill(10))
  }
  expect((await generated(c)).map((key) => Number(key.subarray(-9)))).toEqual([...Array(120).keys()])
  const [, , third, fourth] = (await c.client.describe()).ranges
  await c.client.merge({ leftId: third!.rangeId, rightId: fourth!.rangeId })
  expect(JSON.parse(await ok(c, 'load --clean'))).toEqual({ deleted: 120 })
  expect(await keysOf(c)).toEqual([])
})

test('load keeps out of ranges with other data, even if it looks like its own', async () => {
  const c = await startNodes(1, { settings: noBalancers })
  await preSplit(c, 4)
  const lookalike = Buffer.concat([Buffer.of(0x80, 0), Buffer.from('base-kv-load/000000060')])
  await c.client.put(lookalike, 'mine')
  await ok(c, WRITE_ALL)
  expect(await countsByRange(c)).toEqual([40, 40, 1, 40])
  await ok(c, 'load --clean')
  expect(await keysOf(c)).toEqual([lookalike])
  expect(await c.client.get(lookalike).then((value) => Buffer.from(value!).toString())).toBe('mine')
})

test('a caller that may write only under the prefix stays there', async () => {
  const c = await startNodes(1, { settings: noBalancers })
  await preSplit(c, 4)
  const client = c.openClient()
  jest.spyOn(client, 'delete').mockRejectedValue(new KvError('PermissionDenied', 'no grant'))
  expect((await spreadPrefix(client, 'base-kv-load/')).map(String)).toEqual(['base-kv-load/'])
  expect(await keysOf(c)).toEqual([])
})

test.each([
  ['--prefix is given', `${WRITE_ALL} --prefix base-kv-load/`, Buffer.of(0x80, 0)],
  ['the split keys are text', WRITE_ALL, Buffer.from('u/')],
])('all keys start with the prefix if %s', async (_name, line, key) => {
  const c = await startNodes(1, { settings: noBalancers })
  await c.client.split({ key })
  await ok(c, line)
  expect(await countsByRange(c)).toEqual([120, 0])
  expect(await c.client.count({ prefix: 'base-kv-load/0' })).toBe(120)
})
