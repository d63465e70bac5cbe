/** What the writes of a transaction leave in their keys. */
import { KvError, showBytesShort } from '@base-kv/base'
import type { RangeReader } from '@base-kv/range'
import { keyBytes } from '@base-kv/storage'
import { EMPTY } from '../kv-commands.ts'
import { type Content, incremented, readContent } from '../state/counter.ts'
import { startLifetime } from '../state/entry.ts'
import { bothBranches, readsKey, type Txn, type Write } from './txn.ts'

const withKey = ({ code, message, hint }: KvError, key: string): KvError =>
  new KvError(code, `cannot increment ${showBytesShort(keyBytes(key))}: ${message}`, { hint })

/**
 * One entry per key, because the last write of a key is its only event. Null deletes.
 * @param stored the content of a key before the transaction; asked only for increments and puts that keep a TTL
 */
export function contentsAfter(
  writes: readonly Write[],
  stored: (key: string) => Content | null,
  nowMs: number,
): Map<string, Content | null> | KvError {
  const contents = new Map<string, Content | null>()
  const before = (key: string): Content | null => (contents.has(key) ? (contents.get(key) ?? null) : stored(key))
  for (const write of writes) {
    const { key, value, delta, ttlMs, keepsTtl } = write
    const content =
      delta === undefined
        ? value && { value, lifetime: keepsTtl ? (before(key)?.lifetime ?? null) : startLifetime(write, nowMs) }
        : incremented(before(key), { delta, ttlMs }, nowMs)
    if (content instanceof KvError) return withKey(content, key)
    contents.set(key, content)
  }
  return contents
}

/**
 * Reads the keys to which `txn` adds, and the lifetimes that it keeps. It fails if an increment of either branch would,
 * because a range that prepares does not know the branch yet.
 */
export function readContents(
  pairs: Pick<RangeReader, 'getStored'>,
  txn: Txn,
): Map<string, Content> | KvError | undefined {
  if (!bothBranches(txn).some(readsKey)) return undefined
  const counters = new Set(bothBranches(txn).flatMap(({ key, delta }) => (delta === undefined ? [] : key)))
  const stored = new Map<string, Content>()
  const read = (key: string): Content | null => {
    const content = readContent(pairs, key)
    // An intent stores the result, so a value that is only replaced stays out of it.
    if (content) stored.set(key, counters.has(key) ? content : { ...content, value: EMPTY })
    return content
  }
  for (const writes of [txn.writes, txn.otherwise]) {
    const contents = contentsAfter(writes, read, 0)
    if (contents instanceof KvError) return contents
  }
  return stored
}
