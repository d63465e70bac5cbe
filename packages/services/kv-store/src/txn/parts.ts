/** Divides a transaction among the ranges that hold its keys. */
import { clip, END, firstIndex } from '../spans.ts'
import { anchorsOf, type Check, type Txn, type Write } from './txn.ts'

/** The operations of a transaction on consecutive keys, in their original order. */
export interface Part extends Txn {
  /** The smallest key. */
  readonly start: string
}

/**
 * @param rangeEnd where the range of a key is believed to end. It is called once per part, and may be wrong.
 * @returns non-empty parts in key order
 */
export function divideTxn(txn: Txn, rangeEnd: (key: string) => string): Part[] {
  const parts: (Part & { checks: Check[]; writes: Write[]; otherwise: Write[]; gets: string[] })[] = []
  let end = ''
  const addPart = (start: string): void => {
    const believed = rangeEnd(start)
    end = believed > start ? believed : END
    parts.push({ start, checks: [], spans: clip(txn.spans, { start, end }), writes: [], otherwise: [], gets: [] })
  }
  const isEndInSpan = (): boolean => txn.spans.some((span) => span.start < end && end < span.end)
  for (const key of anchorsOf(txn).sort()) {
    if (key >= end) addPart(key)
    while (isEndInSpan()) addPart(end)
  }
  for (const check of txn.checks) parts[partIndex(parts, check.key)]?.checks.push(check)
  for (const write of txn.writes) parts[partIndex(parts, write.key)]?.writes.push(write)
  for (const write of txn.otherwise) parts[partIndex(parts, write.key)]?.otherwise.push(write)
  for (const key of txn.gets) parts[partIndex(parts, key)]?.gets.push(key)
  return parts
}

/** The index of the part that has `key`, which must be a key of the transaction. */
export const partIndex = (parts: readonly Part[], key: string): number =>
  firstIndex(parts, ({ start }) => start > key) - 1
