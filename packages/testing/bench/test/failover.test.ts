import { once } from 'node:events'
import { createServer } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from '@jest/globals'
import { SerialPuts } from '../src/failover-clients.ts'
import { type FailoverResults, failoverTable, longestGapMs } from '../src/failover-suite.ts'
import { parseOptions } from '../src/options.ts'
import { until } from '../src/until.ts'

test('the outage is the longest gap that ends after the fault', () => {
  expect(longestGapMs([0, 90, 95, 140, 145], 100)).toBe(45)
  expect(longestGapMs([0, 90, 95, 105, 400, 405], 100)).toBe(295)
  expect(longestGapMs([130], 100)).toBe(30)
})

test('the table compares medians with etcd', () => {
  const outages = { Killed: { etcd: [1_000, 1_200, 2_000], ours: [900, 30, 40] } }
  const serialOutages = { Killed: { etcd: [7_000], ours: [2_000] } }
  expect(failoverTable({ outages, serialOutages } as unknown as FailoverResults).slice(1)).toEqual([
    ['Killed: new puts', '1,200 (1,000 to 2,000)', '40 (30 to 900)', '30'],
    ['Killed: one put at a time', '7,000 (7,000 to 7,000)', '2,000 (2,000 to 2,000)', '3.5'],
  ])
})

test('the row of the library has no figure for etcd', () => {
  const outages = { Frozen: { etcd: [1_000], ours: [700] } }
  const results = { outages, serialOutages: outages, libraryOutages: { Frozen: { ours: [800] } } }
  expect(failoverTable(results as unknown as FailoverResults).at(-1)).toEqual([
    'Frozen: one put at a time, with the library',
    '',
    '800 (800 to 800)',
    '',
  ])
})

test('the serial client waits for each answer, and goes on after a failed put', async () => {
  const seen = { calls: 0, inFlight: 0, inFlightMax: 0 }
  const server = createServer(async (request, response) => {
    request.resume()
    const call = ++seen.calls
    seen.inFlightMax = Math.max(seen.inFlightMax, ++seen.inFlight)
    await sleep(20)
    seen.inFlight--
    if (call === 2) response.writeHead(200, { 'grpc-status': '14' }).end()
    else if (call < 4) response.end(Buffer.alloc(5))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  try {
    using puts = new SerialPuts({ side: 'ours' }, `127.0.0.1:${(server.address() as AddressInfo).port}`, 0)
    await until('the fourth put', 30_000, async () => seen.calls >= 4 || undefined)
    expect(puts.acknowledged).toHaveLength(2)
    expect(puts.hasServedSince(puts.acknowledged[0]!)).toBe(true)
    expect(puts.hasServedSince(puts.acknowledged[1]!)).toBe(false)
    expect(seen.inFlightMax).toBe(1)
  } finally {
    server.close()
  }
})

test('the suite measures etcd, one range and four ranges', () => {
  const expected = { sides: ['ours', 'etcd'], rangeCounts: [1, 4], output: 'bench/failover.json' }
  expect(parseOptions(['--suite', 'failover'])).toMatchObject(expected)
})
