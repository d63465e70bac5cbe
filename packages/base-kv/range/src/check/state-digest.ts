/** One digest for all that a replica has applied: the same on each that has applied as much. */
import { createHash } from 'node:crypto'
import { HAS_META, metaBytes, type Pace, type Pair, type RangeView, writeMeta } from '@base-kv/storage'

/**
 * SHA-256 in hex over the replicated state, the user's keys and the range's own records. `pace` is awaited before each page
 * of so many bytes is taken in. @throws KvError Corrupt, and what `pace` throws
 */
export async function digestOf(view: RangeView, pace: Pace): Promise<string> {
  const hash = createHash('sha256')
  hash.update(view.record.state)
  for (const space of ['user', 'local'] as const) {
    await using iterator = view.scan(space, { start: null, end: null })
    hash.update(space)
    for (let page = await iterator.next(); page.length > 0; page = await iterator.next()) {
      const bytes = packed(page)
      await pace(bytes.length)
      hash.update(bytes)
    }
  }
  return hash.digest('hex')
}

/** Of each pair both lengths first: no two lists of pairs look the same. */
function packed(pairs: readonly Pair[]): Buffer {
  let length = 0
  for (const [key, value, meta] of pairs) length += 8 + key.length + value.length + metaBytes(meta)
  const out = Buffer.allocUnsafe(length)
  let at = 0
  for (const [key, value, meta] of pairs) {
    at = out.writeUInt32LE(key.length, at)
    at = out.writeUInt32LE(value.length + (meta ? HAS_META + metaBytes(meta) : 0), at)
    out.set(key, at)
    out.set(value, at + key.length)
    at += key.length + value.length
    if (meta) at = writeMeta(out, at, meta)
  }
  return out
}
