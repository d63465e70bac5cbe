import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http2'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { deflateSync } from 'node:zlib'
import { afterAll, describe, expect, test } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { groupPath } from '../src/cgroups.ts'
import { runDiskLoad } from '../src/disk/disk-load.ts'
import { diskDetailTables, diskRateTable, diskReport } from '../src/disk/disk-report.ts'
import type { DiskResults, DiskRound, DiskSystem } from '../src/disk/disk-suite.ts'
import { limitMemory, outOfMemoryKills } from '../src/disk/memory-groups.ts'
import { valueAt, VersionedPairs } from '../src/disk/versioned-pairs.ts'
import { keyOf } from '../src/fill-load.ts'

describe('the values', () => {
  const key = keyOf(0)

  test('do not compress, even those of keys that are neighbours in a table', () => {
    const neighbours = Array.from({ length: 8 }, (_, at) => keyOf(at).fill(0, 0, 4))
    const block = Buffer.concat(neighbours.map((one) => valueAt(one)))
    expect(deflateSync(block).length).toBeGreaterThan(0.99 * block.length)
  })

  test("are rejected if they are missing, stale, altered or another key's", async () => {
    const pairs = new VersionedPairs(2)
    await pairs.write(0, async () => true)
    pairs.check(0, valueAt(key, 1))
    for (const value of [undefined, valueAt(key, 0), valueAt(key, 1).fill(0, 100, 200), valueAt(keyOf(1), 1)]) {
      expect(() => pairs.check(0, value)).toThrow(/does not hold version 1/)
    }
  })

  test('may be the old or the new one after a failed write', async () => {
    const pairs = new VersionedPairs(1)
    await pairs.write(0, async () => false)
    for (const version of [0, 1]) pairs.check(0, valueAt(key, version))
    expect(() => pairs.check(0, valueAt(key, 2))).toThrow(/does not hold/)
  })
})

describe('the load', () => {
  /** Answers each get with the initial value of its key and acknowledges each write without storing it, or fails every call. */
  async function serve(fails: boolean) {
    const server = createServer(async (request, response) => {
      const message = (await buffer(request).catch(() => Buffer.alloc(5))).subarray(5)
      if (fails) return void response.writeHead(200, { 'grpc-status': '14' }).end()
      const reply = request.url.endsWith('/Get')
        ? v1.GetReply.encode({ value: valueAt(Buffer.from(v1.GetRequest.decode(message).key)), revision: 1 })
        : v1.TxnReply.encode({ succeeded: true })
      response.end(Buffer.concat([Buffer.alloc(5), reply.finish()]))
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const target = { side: 'ours' as const, endpoints: [`127.0.0.1:${(server.address() as AddressInfo).port}`] }
    return { target, [Symbol.dispose]: () => void server.close() }
  }

  test.each(['Half gets, half puts', 'Read-modify-write'] as const)('%s notices a lost write', async (workload) => {
    using server = await serve(false)
    await expect(runDiskLoad(server.target, new VersionedPairs(64), workload, 60)).rejects.toMatchObject({
      code: 'Corrupt',
    })
  })

  test('counts the failed calls of the workload and of the bystander', async () => {
    using server = await serve(true)
    const { load, bystander } = await runDiskLoad(server.target, new VersionedPairs(64), 'Gets', 0.5)
    expect([load.acknowledged, bystander.acknowledged]).toEqual([0, 0])
    expect(Math.min(load.failed, bystander.failed)).toBeGreaterThan(0)
  })
})

describe('a memory cgroup', () => {
  const folder = mkdtempSync(join(tmpdir(), 'base-kv-cgroup-test-'))
  afterAll(() => rmSync(folder, { recursive: true }))

  test.each([
    [
      1,
      'memory.limit_in_bytes',
      'memory.swappiness',
      'memory.oom_control',
      'oom_kill_disable 0\nunder_oom 0\noom_kill 2\n',
    ],
    [2, 'memory.max', 'memory.swap.max', 'memory.events', 'max 9\noom 3\noom_kill 2\noom_group_kill 0\n'],
  ] as const)('of version %i has a limit and no swap, and counts its kills', (version, limit, swap, events, text) => {
    const parent = { version, path: mkdtempSync(join(folder, 'parent-')) }
    const path = groupPath(parent, 'n1')
    mkdirSync(path)
    expect(() => limitMemory(parent, path, 1_000)).toThrow(/ENOENT/)
    for (const name of [limit, swap, events]) writeFileSync(join(path, name), name === events ? text : '')
    limitMemory(parent, path, 1_000)
    expect([limit, swap].map((name) => readFileSync(join(path, name), 'utf8'))).toEqual(['1000', '0'])
    expect(outOfMemoryKills(parent, [{ name: 'n1' }])).toBe(2)
  })
})

describe('the report', () => {
  const gets = (...rates: number[]) =>
    rates.map((perSecond) => ({ workload: 'Gets', perSecond, bystanderMaxMs: perSecond, failedCalls: 1 }) as DiskRound)
  const ours: DiskSystem = { role: 'ours', version: '', rounds: gets(100, 900, 300), outOfMemoryKills: 0 }
  const etcd: DiskSystem = { ...ours, role: 'etcd', rounds: gets(200, 200, 200) }
  const results = (...systems: DiskSystem[]) =>
    ({ systems, rounds: 3, nodes: 1, limitBytes: 1, dataBytes: 4 }) as unknown as DiskResults

  test("has the median rate, the bystander's slowest put of all rounds, and the sum of failed calls", () => {
    expect(diskRateTable(results(ours, etcd))[1]).toEqual(['Gets', '300', '200', '1.5'])
    expect(diskDetailTables(results(ours))[0]?.[1]?.slice(4, 6)).toEqual(['900.0', '3'])
    expect(diskReport(results(ours, etcd))).toContain('Gets: ratio to etcd >= 1: reached')
  })

  test('has no ratio for a system that exited during the workload', () => {
    const killed = { ...etcd, rounds: gets(200), outOfMemoryKills: 1, exit: { during: 'the gets', message: '' } }
    expect(diskRateTable(results(ours, killed))[1]).toEqual(['Gets', '300', 'Exited', '-'])
    expect(diskDetailTables(results(ours, killed))[2]?.slice(-2)).toEqual([
      ['Out-of-memory kills', '0', '1'],
      ['A node exited during', '-', 'the gets'],
    ])
  })

  test('has a warning instead of a verdict if the data is too small', () => {
    expect(diskReport({ ...results(ours, etcd), dataBytes: 3 })).toMatch(/\nwarning: the data is less than 4 times.*$/)
  })
})
