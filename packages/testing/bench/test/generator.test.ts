import { once } from 'node:events'
import { createServer } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { expect, test } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { zipfian } from '../src/load/data-set.ts'
import { fill, runLoad } from '../src/load/generator.ts'

/** Records the batches it accepts, and fails every third call. */
async function serve() {
  const seen = { calls: 0, keys: [] as string[], values: new Set<string>() }
  const server = createServer(async (request, response) => {
    const { ops } = v1.BatchRequest.decode((await buffer(request)).subarray(5))
    if (++seen.calls % 3 === 0) return void response.writeHead(200, { 'grpc-status': '14' }).end()
    for (const { put } of ops) {
      seen.keys.push(String(put!.key))
      seen.values.add(Buffer.from(put!.value!).toString('hex'))
    }
    response.end(Buffer.alloc(5))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const target = { side: 'ours' as const, endpoints: [`127.0.0.1:${(server.address() as AddressInfo).port}`] }
  return { seen, target, [Symbol.dispose]: () => void server.close() }
}

test('the generator sends distinct values, and counts a failed call as an error', async () => {
  using server = await serve()
  const { acknowledged, failed } = await runLoad(server.target, { kind: 'batch', keys: 100, inFlight: 8, seconds: 0.5 })
  expect(failed).toBeGreaterThan(0)
  expect(acknowledged + failed).toBe(server.seen.calls)
  expect(server.seen.values.size).toBe(64 * acknowledged)
})

test('the initial data contains every key once, although calls fail', async () => {
  using server = await serve()
  await fill(server.target, 0, 1_000)
  expect(server.seen.keys.sort().map(Number)).toEqual(Array.from({ length: 1_000 }, (_, i) => i))
})

test('the most popular of 1,000 Zipfian keys gets about an eighth of the requests', () => {
  const samples = Array.from({ length: 20_000 }, zipfian(1_000))
  expect(samples.filter((index) => index === 0).length / samples.length).toBeCloseTo(0.13, 1)
  expect(new Set(samples).size).toBeGreaterThan(900)
})
