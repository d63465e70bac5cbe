import { expect, test } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import * as fc from 'fast-check'
import { applyDelta, DeltaEncoder } from '../src/keys/byte-delta.ts'
import { type CursorBases, cursorOf, EventIds } from '../src/keys/event-ids.ts'

test('a delta gives back its target', async () => {
  const pieces = fc.array(fc.uint8Array({ max: 3, maxLength: 40 }), { minLength: 1, maxLength: 20 })
  await fc.assert(
    fc.property(pieces, fc.array(fc.nat()), fc.array(fc.nat()), (all, inBase, inTarget) => {
      const join = (picks: number[]) => Buffer.concat(picks.map((pick) => all[pick % all.length]!))
      const [base, target] = [join(inBase), join(inTarget)]
      expect(applyDelta(base, new DeltaEncoder(base).encode(target, Infinity)!, Infinity)).toEqual(target)
    }),
  )
})

test.each([[[0, 0, 9]], [[0, -1, 1]], [[1, 0, 1]], [[0, 0]], [[0, 0, 8, 0, -8, 8]]])(
  'the delta %j is refused',
  (steps) => {
    expect(applyDelta(Buffer.alloc(8), { steps, literals: Buffer.alloc(0) }, 12)).toBeNull()
  },
)

function setUp() {
  const kept: Uint8Array[] = []
  const state = { nowMs: 0, canKeep: true }
  const bases: CursorBases = {
    keep: async (cursor) => (state.canKeep ? Buffer.from(String(kept.push(cursor) - 1)) : null),
    find: async (hash) => kept[Number(Buffer.from(hash).toString())] ?? null,
  }
  const ids = new EventIds({ bases, clock: { monotonicMs: () => state.nowMs, wallMs: () => 0 } })
  return { kept, state, bases, ids, idOf: async (cursor: string) => (await ids.forPage(cursor))(cursor) }
}

const keyOf = (index: number) => Buffer.from(`orders/${(index * 2_654_435_761).toString(36).repeat(4)}`)
function cursorAt(counters: readonly number[]): string {
  const marks = counters.map((counter, index) => ({ span: { start: keyOf(index), end: keyOf(index + 1) }, counter }))
  return Buffer.from(v1.WatchCursor.encode({ epoch: 'e', marks }).finish()).toString('base64url')
}

test('IDs stay short while all of 500 ranges advance, and few bases are stored', async () => {
  const { kept, bases, idOf } = setUp()
  const counters = Array.from({ length: 500 }, () => 100)
  for (let page = 0; page < 500; page++) {
    counters[(page * 37) % counters.length]! += page % 50
    const cursor = cursorAt(counters)
    const id = await idOf(cursor)
    expect(id.length).toBeLessThan(750)
    expect(await cursorOf(id, bases)).toBe(cursor)
  }
  expect(kept.length).toBeLessThan(25)
})

test('a short cursor is its own ID, and so is a long one while no base can be stored', async () => {
  const { state, idOf } = setUp()
  const [short, long] = [cursorAt([1, 2]), cursorAt(Array.from({ length: 50 }, () => 1))]
  expect(await idOf(short)).toBe(short)
  state.canKeep = false
  expect(await idOf(long)).toBe(long)
  Object.assign(state, { canKeep: true, nowMs: 2_000 })
  expect(await idOf(long)).toMatch(/^ref\./)
})

test('a base in use is stored again, and a lost one gives HistoryLost', async () => {
  const { kept, state, bases, idOf } = setUp()
  const cursor = cursorAt(Array.from({ length: 50 }, () => 1))
  const id = await idOf(cursor)
  state.nowMs = 15_000
  await idOf(cursor)
  expect(kept).toHaveLength(2)
  kept.length = 0
  await expect(cursorOf(id, bases)).rejects.toMatchObject({ code: 'HistoryLost' })
  for (const bad of ['ref.', 'ref.!', id.slice(0, -2)])
    await expect(cursorOf(bad, bases)).rejects.toMatchObject({ code: 'BadRequest' })
})
