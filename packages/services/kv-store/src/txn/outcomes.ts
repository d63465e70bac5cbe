/** What the writes of a transaction leave in their keys. */
import { KvError, showBytesShort } from '@base-kv/base'
import type { RangeReader } from '@base-kv/range'
import { keyBytes } from '@base-kv/storage'
import { type Content, incremented, readCounter } from '../state/counter.ts'
import { startLifetime } from '../state/entry.ts'
import { bothBranches, type Txn, type Write } from './txn.ts'

const withKey = ({ code, message, hint }: KvError, key: string): KvError =>
  new KvError(code, `cannot increment ${showBytesShort(keyBytes(key))}: ${message}`, { hint })

/**
 * One entry per key, because the last write of a key is its only event. Null deletes.
 * @param stored the content of a key before the transaction; asked only for increments
 */
export function contentsAfter(
  writes: readonly Write[],
  stored: (key: string) => Content | null,
  nowMs: number,
): Map<string, Content | null> | KvError {
  const contents = new Map<string, Content | null>()
  for (const write of writes) {
    const { key, value, delta, ttlMs } = write
    const content =
      delta === undefined
        ? value && { value, lifetime: startLifetime(write, nowMs) }
        : incremented(contents.has(key) ? (contents.get(key) ?? null) : stored(key), { delta, ttlMs }, nowMs)
    if (content instanceof KvError) return withKey(content, key)
    contents.set(key, content)
  }
  return contents
}

/**
 * Reads the keys to which `txn` adds. It fails if an increment of either branch would, because a range that prepares
 * does not know the branch yet.
 */
export function readCounters(
  pairs: Pick<RangeReader, 'getStored'>,
  txn: Txn,
): Map<string, Content> | KvError | undefined {
  if (bothBranches(txn).every(({ delta }) => delta === undefined)) return undefined
  const counters = new Map<string, Content>()
  const read = (key: string): Content | null => {
    const content = readCounter(pairs, key)
    if (content) counters.set(key, content)
    return content
  }
  for (const writes of [txn.writes, txn.otherwise]) {
    const contents = contentsAfter(writes, read, 0)
    if (contents instanceof KvError) return contents
  }
  return counters
}
