/** Hashes a replica's applied state, which must be equal on all replicas at the same index. */
import { createHash } from 'node:crypto'
import { HAS_META, keySpaces, metaBytes, type Pace, type Pair, type RangeView, writeMeta } from '@base-kv/storage'

/**
 * SHA-256 in hex of the replicated state, and all key spaces. `pace` is awaited with the size of each
 * page.
 * @throws KvError Corrupt, or whatever `pace` throws
 */
export async function digestOf(view: RangeView, pace: Pace): Promise<string> {
  const hash = createHash('sha256')
  hash.update(view.record.state)
  for (const space of keySpaces) {
    await using iterator = view.scan(space, { start: null, end: null })
    // Replicas of release 0.8.0 must agree while this key space is empty.
    if (space !== 'idempotency') hash.update(space)
    for (let page = await iterator.next(); page.length > 0; page = await iterator.next()) {
      const bytes = packed(page)
      await pace(bytes.length)
      hash.update(bytes)
    }
  }
  return hash.digest('hex')
}

/** Prefixes each pair with both lengths, so that the encoding is unambiguous. */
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
