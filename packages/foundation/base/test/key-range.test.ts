import { describe, expect, test } from '@jest/globals'
import * as fc from 'fast-check'
import {
  type Boundary,
  compareKeys,
  contains,
  covers,
  intersect,
  lastKeyBefore,
  limits,
  prefixEnd,
} from '@base-kv/base'

const key = fc.uint8Array({ maxLength: 4 })
const boundary = fc
  .tuple(fc.option(key), fc.option(key))
  .filter(([start, end]) => start === null || end === null || compareKeys(start, end) < 0)
  .map(([start, end]): Boundary => ({ start, end }))

describe('key ranges', () => {
  test('the order of keys is the order of their bytes', async () => {
    await fc.assert(
      fc.property(key, key, (a, b) => {
        expect(Math.sign(compareKeys(a, b))).toBe(Math.sign(Buffer.compare(a, b)))
      }),
    )
  })

  test('a key is in the intersection exactly if it is in both boundaries', async () => {
    await fc.assert(
      fc.property(boundary, boundary, key, (a, b, k) => {
        const both = intersect(a, b)
        expect(both !== undefined && contains(both, k)).toBe(contains(a, k) && contains(b, k))
      }),
    )
  })

  test('a boundary that covers another contains its keys', async () => {
    await fc.assert(
      fc.property(boundary, boundary, key, (a, b, k) => {
        if (covers(a, b) && contains(b, k)) expect(contains(a, k)).toBe(true)
      }),
    )
  })

  test('prefixEnd bounds exactly the keys with the prefix', async () => {
    await fc.assert(
      fc.property(key, key, (prefix, k) => {
        const starts = Buffer.from(k).subarray(0, prefix.length).equals(Buffer.from(prefix))
        expect(contains({ start: prefix, end: prefixEnd(prefix) }, k)).toBe(starts)
      }),
    )
    expect(prefixEnd(new Uint8Array([0xff, 0xff]))).toBeNull()
    const buffer = Buffer.from('ab')
    expect(prefixEnd(buffer)).toEqual(new Uint8Array(Buffer.from('ac')))
    expect(buffer.toString()).toBe('ab')
  })

  test('no key lies between lastKeyBefore(end) and end', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ minLength: 1, maxLength: 4 }), key, (end, k) => {
        const last = lastKeyBefore(end)
        expect(compareKeys(last, end)).toBeLessThan(0)
        expect(compareKeys(k, end) < 0).toBe(compareKeys(k, last) <= 0)
      }),
    )
    expect(lastKeyBefore(null)).toEqual(new Uint8Array(limits.keyBytesMax).fill(0xff))
    expect(lastKeyBefore(new Uint8Array())).toEqual(new Uint8Array())
  })
})
