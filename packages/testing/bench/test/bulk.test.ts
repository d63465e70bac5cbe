import { once } from 'node:events'
import { createServer } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { expect, test } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { BulkData } from '../src/bulk/bulk-load.ts'
import { bulkTable } from '../src/bulk/bulk-report.ts'
import { openPlainWriter } from '../src/bulk/plain-writer.ts'
import { parseOptions } from '../src/options.ts'

test('an overwrite gives every key a new value, in another order', () => {
  const data = new BulkData(2, 20_000)
  const [first, second] = [data.pairs(), data.overwrite(1)].map(
    (pairs) => new Map(pairs.map(([key, value]) => [key.toString('hex'), value])),
  )
  expect(first.size).toBe(100)
  expect([...second.keys()]).not.toEqual([...first.keys()])
  expect(new Set(second.keys())).toEqual(new Set(first.keys()))
  expect([...second].filter(([key, value]) => value.equals(first.get(key)))).toEqual([])
})

test('the writer sends a value of 1 MiB, and reports a rejected put', async () => {
  const sizes: number[] = []
  const server = createServer(async (request, response) => {
    sizes.push(v1.PutRequest.decode((await buffer(request)).subarray(5)).value.length)
    response.addTrailers(sizes.length === 1 ? { 'grpc-status': '0' } : { 'grpc-status': '14', 'grpc-message': 'busy' })
    response.end(Buffer.alloc(5))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  using _server = { [Symbol.dispose]: () => void server.close() }
  using writer = openPlainWriter({ side: 'ours', endpoints: [`127.0.0.1:${(server.address() as AddressInfo).port}`] })
  await writer.put(Buffer.from('a'), Buffer.alloc(2 ** 20))
  await expect(writer.put(Buffer.from('b'), Buffer.alloc(1))).rejects.toThrow('busy')
  expect(sizes).toEqual([2 ** 20, 1])
})

test('the table has the measured parts, with ratios to the other systems', () => {
  const size = { valueBytes: 20_000, liveBytes: 1e9 }
  const fills = [
    { role: 'ours', ...size, rebuildSeconds: 10 },
    { role: 'baseline', ...size, rebuildSeconds: 40 },
    { role: 'etcd', ...size },
  ] as const
  expect(bulkTable({ fills }).slice(1)).toEqual([['Rebuild of a wiped node, s', '10.0', '40.0', '-', '0.25', '-']])
})

test('--part chooses among the parts of its suite', () => {
  expect(parseOptions('--suite bulk --part rebuild --part 1m'.split(' '))).toMatchObject({
    bulkParts: ['1m', 'rebuild'],
    sides: ['ours', 'etcd'],
    output: 'bench/bulk.json',
  })
  expect(() => parseOptions('--suite bulk --part idle'.split(' '))).toThrow('allowed: 20k')
})
