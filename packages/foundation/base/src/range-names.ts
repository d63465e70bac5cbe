/** The short form of a range ID, which people read and type. Logs, JSON fields and the wire keep the full ID. */
import { KvError } from './errors.ts'
import { parseRangeId } from './ids.ts'

const SHORT_DIGITS = 8

/**
 * Returns `r` and the last digits of the ID, so that a search for these digits finds the range in a log. The first range of a
 * service is `r0`. Text that is not a range ID is returned unchanged.
 */
export function shortRangeId(id: string): string {
  const parts = parseRangeId(id)
  return parts ? `r${String(parts.id).slice(-SHORT_DIGITS)}` : id
}

export const isShortRangeId = (text: string): boolean => /^r\d+$/.test(text)

/** Names the ranges of one service uniquely: two that share a short ID keep their full IDs. */
export function rangeNamer(ids: Iterable<string>): (id: string) => string {
  const counts = new Map<string, number>()
  for (const short of Array.from(new Set(ids), shortRangeId)) counts.set(short, (counts.get(short) ?? 0) + 1)
  return (id) => {
    const short = shortRangeId(id)
    return (counts.get(short) ?? 0) > 1 ? id : short
  }
}

/**
 * Finds the range that a user named by its full or short ID.
 * @returns the full ID, or undefined if it is not among `ids`
 * @throws KvError BadRequest if several ranges share the short ID
 */
export function findRangeId<Id extends string>(name: string, ids: Iterable<Id>): Id | undefined {
  const matches = [...new Set(ids)].filter((id) => id === name || shortRangeId(id) === name)
  if (matches.length <= 1) return matches[0]
  throw new KvError('BadRequest', `${matches.length} ranges have the short ID ${name}`, {
    hint: `use one of the full IDs: ${matches.join(', ')}`,
  })
}
