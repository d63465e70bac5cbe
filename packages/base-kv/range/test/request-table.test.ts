import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import { describe, expect, test } from '@jest/globals'
import { KvError, limits } from '@base-kv/base'
import type { ClientId, RequestId } from '@base-kv/range'
import type { LateValue, RangeData } from '@base-kv/storage'
import * as fc from 'fast-check'
import { RequestTable } from '../src/apply/request-table.ts'

/** The key space `local`, and nothing else. */
class LocalData {
  readonly pairs = new Map<string, Uint8Array>()
  reads = 0
  /** A flush may encode it at any time between two entries. */
  late: LateValue | undefined

  get asRange(): RangeData {
    const key = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1')
    return {
      get: (_: string, at: Uint8Array) => {
        this.reads++
        return this.pairs.get(key(at))
      },
      put: (_: string, at: Uint8Array, value: Uint8Array) => void this.pairs.set(key(at), value),
      putLate: (_: string, at: Uint8Array, value: LateValue) =>
        void this.pairs.set(key(at), (this.late = value).encode()),
      delete: (_: string, at: Uint8Array) => void this.pairs.delete(key(at)),
    } as unknown as RangeData
  }

  get dump(): [string, string][] {
    return [...this.pairs].map(([key, value]): [string, string] => [key, Buffer.from(value).toString('latin1')]).sort()
  }
}

const clientOf = (n: number): ClientId => String.fromCharCode(n).padStart(16, 'c') as ClientId
const requestIdOf = (sequence: number, more: Partial<RequestId> = {}): RequestId => ({
  client: clientOf(1),
  sequence,
  seen: 0,
  isRetry: false,
  ...more,
})
const answerOf = (text: string): Uint8Array => Uint8Array.from(Buffer.from(text))
const text = (answer: Uint8Array | KvError | null): string | null =>
  answer instanceof KvError ? answer.code : answer && Buffer.from(answer).toString()

/** One entry with these writes, as a state machine does it. */
function apply(
  table: RequestTable,
  ids: readonly RequestId[],
  answer = (requestId: RequestId) => `a${requestId.sequence}`,
) {
  const results = ids.map((requestId) => {
    const known = table.judge(requestId)
    if (known) return text(known)
    table.record(requestId, answerOf(answer(requestId)))
    return `new ${answer(requestId)}`
  })
  table.settle()
  return results
}

const retry = (requestId: RequestId): RequestId => ({ ...requestId, isRetry: true })

describe('the request table', () => {
  test('gives the first answer again, also within one entry, after a restart and from a page long closed', () => {
    const data = new LocalData()
    const table = new RequestTable(data.asRange)
    const one = requestIdOf(1)
    expect(apply(table, [one, retry(one)], () => 'first')).toEqual(['new first', 'first'])
    for (let at = 2; at < 2_000; at++) apply(table, [requestIdOf(at, { seen: table.position })])
    expect(data.pairs.size).toBeGreaterThan(5)
    for (const asked of [table, new RequestTable(data.asRange)]) {
      expect(apply(asked, [retry(one), retry(requestIdOf(77)), requestIdOf(1_999)])).toEqual(['first', 'a77', 'a1999'])
    }
    table.rest()
    expect(apply(table, [retry(requestIdOf(1_500))])).toEqual(['a1500'])
  })

  test('after hibernation the first write reads hardly anything, however much is remembered', () => {
    const data = new LocalData()
    const table = new RequestTable(data.asRange)
    for (let at = 1; at <= 20_000; at++) apply(table, [requestIdOf(at, { seen: table.position })])
    expect(data.pairs.size).toBeGreaterThan(50)
    const readsOf = (requestId: RequestId) => {
      table.rest()
      data.reads = 0
      return { results: apply(table, [requestId]), reads: data.reads }
    }
    expect(readsOf(requestIdOf(20_001, { seen: table.position }))).toEqual({ results: ['new a20001'], reads: 1 })
    // The search for a retry goes back only as far as its first attempt can be.
    expect(readsOf(retry(requestIdOf(19_990, { seen: 19_989 }))).reads).toBeLessThan(20)
    expect(readsOf(retry(requestIdOf(5, { seen: 4 }))).results).toEqual(['a5'])
  })

  test('requests of one client come in any order; another client’s with the same number are others', () => {
    const table = new RequestTable(new LocalData().asRange)
    expect(apply(table, [requestIdOf(9), requestIdOf(3), requestIdOf(3, { client: clientOf(2) })])).toEqual([
      'new a9',
      'new a3',
      'new a3',
    ])
    expect(apply(table, [requestIdOf(4), requestIdOf(9)])).toEqual(['new a4', 'a9'])
  })

  test('evicts the oldest, and then distinguishes unknown outcomes from known ones', () => {
    const data = new LocalData()
    const table = new RequestTable(data.asRange, { requestsMax: 1_000, bytesMax: limits.requestTableBytesMax })
    for (let at = 1; at <= 5_000; at++) apply(table, [requestIdOf(at, { seen: table.position })])
    const { position, horizon } = table
    expect(position).toBe(5_000)
    expect(position - horizon).toBeLessThanOrEqual(1_000)
    expect(position - horizon).toBeGreaterThan(500)
    // The outcome of the old retry is unknown; a first attempt was certainly not applied.
    expect(
      apply(table, [retry(requestIdOf(1)), requestIdOf(1), retry(requestIdOf(9_001, { seen: horizon - 1 }))]),
    ).toEqual(['OutcomeUnknown', 'TryLater', 'OutcomeUnknown'])
    // A retry that was never applied, as its position proves.
    expect(apply(table, [retry(requestIdOf(9_002, { seen: horizon }))])).toEqual(['new a9002'])
    // Seen at another range.
    expect(apply(table, [requestIdOf(9_003, { seen: 6_000 })])).toEqual(['TryLater'])
    expect(table.isOld(horizon)).toBe(true)
    expect(table.isOld(position)).toBe(false)
    expect(table.isOld(position + 100)).toBe(true)
    // The horizon outlives a restart.
    expect(text(new RequestTable(data.asRange).judge(retry(requestIdOf(1))))).toBe('OutcomeUnknown')
  })

  test('is bounded by bytes too; an oversized response is not stored, and the retry gets an error', () => {
    const data = new LocalData()
    const table = new RequestTable(data.asRange, { requestsMax: 100_000, bytesMax: 64 * 1024 })
    const long = 'x'.repeat(limits.requestAnswerBytesMax)
    for (let at = 1; at <= 100; at++) apply(table, [requestIdOf(at, { seen: table.position })], () => long)
    const bytes = [...data.pairs.values()].reduce((sum, value) => sum + value.length, 0)
    expect(bytes).toBeLessThan(80 * 1024)
    expect(apply(table, [retry(requestIdOf(100))])).toEqual([long])
    table.record(requestIdOf(101), null)
    table.settle()
    expect(apply(table, [retry(requestIdOf(101))])).toEqual(['OutcomeUnknown'])
  })

  test('gives the same results when copied to the other half of a split', () => {
    const data = new LocalData()
    const table = new RequestTable(data.asRange)
    for (let at = 1; at <= 1_000; at++) apply(table, [requestIdOf(at)])
    const other = new LocalData()
    for (const [key, value] of table.records()) other.asRange.put('local', key, value)
    const half = new RequestTable(other.asRange)
    expect(other.dump).toEqual(data.dump)
    expect(half.position).toBe(1_000)
    expect(apply(half, [requestIdOf(1), requestIdOf(1_001)])).toEqual(['a1', 'new a1001'])
  })

  test('a merge in steps stores nothing early, and then the same bytes as release 0.5.0', () => {
    const bounds = { requestsMax: 2_000, bytesMax: limits.requestTableBytesMax }
    const data = new LocalData()
    const [left, right] = [new RequestTable(data.asRange, bounds), new RequestTable(new LocalData().asRange, bounds)]
    const write = (table: RequestTable, at: number) =>
      apply(table, [requestIdOf(at, { client: clientOf(at % 3), seen: table.position })])
    for (let at = 1; at <= 1_200; at++) write(left, at)
    for (let at = 700; at <= 2_500; at++) write(right, at)
    const stored = () => [left.position, data.dump, data.late?.encode()]
    const before = stored()
    let steps = 0
    for (left.rest(); !left.prepareAbsorb(right.records()); left.rest()) steps++
    expect(steps).toBeGreaterThan(50)
    expect(stored()).toEqual(before)
    left.absorb(right.records())
    left.settle()
    expect(createHash('sha256').update(JSON.stringify(data.dump)).digest('base64')).toBe(
      'K46MJ7gmDlf9Oa2axsTezJ4HE4OJ+xNSfm29e4Y7LDM=',
    )
    expect(apply(left, [retry(requestIdOf(1_101, { client: clientOf(0), seen: 1_100 }))])).toEqual(['a1101'])
  })

  test('a merge remembers what both did, and the larger position and horizon count', () => {
    const bounds = { requestsMax: 1_000, bytesMax: limits.requestTableBytesMax }
    const left = new RequestTable(new LocalData().asRange, bounds)
    const right = new RequestTable(new LocalData().asRange, bounds)
    apply(left, [requestIdOf(1), requestIdOf(2)])
    for (let at = 1; at <= 3_000; at++) apply(right, [requestIdOf(at, { client: clientOf(2), seen: right.position })])
    const { horizon } = right
    left.absorb(right.records())
    left.settle()
    expect(left.position).toBe(3_000)
    expect(left.horizon).toBeGreaterThanOrEqual(horizon)
    const newest = requestIdOf(3_000, { client: clientOf(2), seen: 2_999 })
    expect(apply(left, [retry(newest)])).toEqual(['a3000'])
    // What was forgotten before the merge is not applied again after it.
    expect(apply(left, [retry(requestIdOf(1, { client: clientOf(2), seen: 0 }))])).toEqual(['OutcomeUnknown'])
    expect(apply(left, [requestIdOf(7, { seen: left.position })])).toEqual(['new a7'])
  })

  describe('from feature level 5', () => {
    const WINDOW = 2_000
    /** Eviction drops whole pages. */
    const PAGE = 300
    const bounds = { requestsMax: WINDOW, bytesMax: limits.requestTableBytesMax }
    class Side {
      data = new LocalData()
      table = new RequestTable(this.data.asRange, bounds)

      write(client: number, count: number, first = 1): this {
        for (let at = first; at < first + count; at++)
          apply(this.table, [requestIdOf(at, { client: clientOf(client), seen: this.table.position })])
        return this
      }

      /** Also the other half of a split. */
      restarted(): Side {
        const copy = new Side()
        for (const [key, value] of this.data.pairs) copy.data.pairs.set(key, value)
        copy.table = new RequestTable(copy.data.asRange, bounds)
        return copy
      }

      absorb(right: Side): this {
        this.table.absorb(right.table.records(), true)
        this.table.settle()
        return this
      }

      /** The requests that a search with an idempotency key would not find. */
      lacks(client: number, first: number, last: number): number[] {
        const sequences = Array.from({ length: last - first + 1 }, (_, at) => first + at)
        return sequences.filter(
          (at) => text(this.table.judge(retry(requestIdOf(at, { client: clientOf(client) })))) !== `a${at}`,
        )
      }
    }

    test.each([
      [5_000, 5_000],
      [5_000, 10],
      [10, 5_000],
      [1_500, 9_000],
    ])('a merge of %i and %i writes keeps each for as long as its range would have', (left, right) => {
      let merged = new Side().write(1, left).absorb(new Side().write(2, right))
      for (let later = 0; later < WINDOW - PAGE; later += 400) {
        const kept = WINDOW - PAGE - later
        expect(merged.lacks(1, Math.max(1, left - kept), left)).toEqual([])
        expect(merged.lacks(2, Math.max(1, right - kept), right)).toEqual([])
        const other = merged.restarted().write(3, 400, later + 1)
        expect(merged.write(3, 400, later + 1).data.dump).toEqual(other.data.dump)
        merged = other
      }
      merged.write(4, WINDOW)
      expect(merged.data.pairs.size).toBeLessThanOrEqual(new Side().write(4, 2 * WINDOW).data.pairs.size + 1)
    })

    test('a write from before a split stays for as long as the less busy half would have kept it', () => {
      const left = new Side().write(1, 1_000)
      const right = left.restarted()
      left
        .write(2, WINDOW - 500)
        .absorb(right)
        .write(3, WINDOW - 1_000)
      expect(left.lacks(1, PAGE, 1_000)).toEqual([])
    })

    test.each(['left', 'right'])('merges into the %s range keep four tables, and the latest writes of both', (side) => {
      const full = new Side().write(1, 2 * WINDOW).data.pairs.size
      let merged = new Side().write(1, WINDOW - PAGE)
      for (let client = 2; client <= 8; client++) {
        const next = new Side().write(client, WINDOW - PAGE)
        merged.write(100 + client, 100)
        merged = side === 'left' ? merged.absorb(next) : next.absorb(merged)
        for (let one = client <= 4 ? 1 : client; one <= client; one++)
          expect(merged.lacks(one, 1, WINDOW - PAGE)).toEqual([])
        expect(merged.lacks(100 + client, 1, 100)).toEqual([])
        expect(merged.data.pairs.size).toBeLessThanOrEqual(4 * full + 8)
      }
      // What it has forgotten is not applied again.
      for (let client = 1; client <= 8; client++)
        expect(merged.table.judge(retry(requestIdOf(1, { client: clientOf(client) })))).not.toBeNull()
    })
  })

  test('a format that is not known is refused', () => {
    const data = new LocalData()
    apply(new RequestTable(data.asRange), [requestIdOf(1)])
    for (const value of data.pairs.values()) value[0] = 9
    expect(() => new RequestTable(data.asRange)).toThrow('format 9')
  })
})

/** A client's write with retries, which arrive in any order at either half of a split. */
const write = fc.record({
  client: fc.integer({ min: 1, max: 3 }),
  sequence: fc.integer({ min: 1, max: 40 }),
  // How much older than the truth the position is that it takes along; negative: seen at another range.
  lag: fc.integer({ min: -5, max: 30 }),
  // A copy of the first attempt that was long on its way.
  isStray: fc.boolean(),
})

test('no write is applied twice, whatever its copies do, and all replicas remember the same', async () => {
  const answer = () => 'x'.repeat(1_000)
  let forgot = false
  await fc.assert(
    fc.property(
      fc.array(fc.array(write, { minLength: 1, maxLength: 6 }), { maxLength: 120 }),
      fc.array(fc.constantFrom('goes on', 'rests', 'restarts'), { maxLength: 120 }),
      (entries, turns) => {
        // Answers so long that a page holds four.
        const bounds = { requestsMax: 12, bytesMax: 64 * 1024 }
        const [data, otherData] = [new LocalData(), new LocalData()]
        const table = new RequestTable(data.asRange, bounds)
        let other = new RequestTable(otherData.asRange, bounds)
        const applied = new Set<string>()
        // A write keeps what its client had seen when it was sent first.
        const seenOf = new Map<string, number>()
        entries.forEach((writes, at) => {
          const ids = writes.map(({ client, sequence, lag, isStray }) => {
            const name = `${client}/${sequence}`
            const seen = seenOf.get(name) ?? Math.max(0, table.position - lag)
            const isRetry = seenOf.has(name) && !isStray
            seenOf.set(name, seen)
            return { client: clientOf(client), sequence, seen, isRetry }
          })
          const results = apply(table, ids, answer)
          results.forEach((one, i) => {
            if (!one?.startsWith('new')) return
            const { client, sequence } = writes[i]!
            assert(!applied.has(`${client}/${sequence}`), 'a write was applied twice')
            applied.add(`${client}/${sequence}`)
          })
          if (turns[at] === 'restarts') other = new RequestTable(otherData.asRange, bounds)
          else if (turns[at] === 'rests') other.rest()
          assert.deepEqual(apply(other, ids, answer), results)
          forgot ||= table.horizon > 0
        })
        expect(otherData.dump).toEqual(data.dump)
      },
    ),
    { numRuns: 300 },
  )
  expect(forgot).toBe(true)
})

test('replicas that hibernate at different times agree, even about a misbehaving client', async () => {
  const requestId = fc.record({ sequence: fc.integer({ min: 1, max: 60 }), seen: fc.integer({ min: 0, max: 200 }) })
  await fc.assert(
    fc.property(
      fc.array(fc.record({ requestId, isRetry: fc.boolean(), rests: fc.boolean() }), {
        minLength: 100,
        maxLength: 250,
      }),
      (writes) => {
        // More pages than are read back at once.
        const bounds = { requestsMax: 160, bytesMax: 256 * 1024 }
        const [data, otherData] = [new LocalData(), new LocalData()]
        const [table, other] = [new RequestTable(data.asRange, bounds), new RequestTable(otherData.asRange, bounds)]
        for (const [at, { requestId, isRetry, rests }] of writes.entries()) {
          if (rests) other.rest()
          const one = requestIdOf(requestId.sequence, { seen: Math.min(requestId.seen, table.position), isRetry })
          const answer = () => `${at}`.padEnd(1_000, 'x')
          assert.deepEqual(apply(other, [one], answer), apply(table, [one], answer))
        }
        expect(otherData.dump).toEqual(data.dump)
      },
    ),
    // To make so long a failure shorter would take minutes.
    { numRuns: 100, endOnFailure: true },
  )
})
