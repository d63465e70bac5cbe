/** Measures the keys and folders of a page. A range keeps no totals by prefix, so this reads them, up to a bound. */
import { type Boundary, intersect, keyAfter, prefixEnd } from '@base-kv/base'
import { boundsOf, type FolderPage, type Scanner } from './folder-page.ts'

/** A page that is measured has at most this many keys and folders. */
export const MEASURED_ROWS_MAX = 100

const MIB = 1024 * 1024
const FOLDER_KEYS_MAX = 1_000
const FOLDER_BYTES = MIB
/** The folders of a page share these equally. */
const ALL_FOLDERS_KEYS = 20_000
const ALL_FOLDERS_BYTES = 8 * MIB
/** One large value can exceed a share. After this many bytes, no further value of the page is read. */
const PAGE_VALUE_BYTES = 16 * MIB

export interface Totals {
  readonly keys: number
  /** Whether `keys` is only a lower bound. */
  readonly moreKeys: boolean
  /** The size of the values. */
  readonly bytes: number
  /** Whether `bytes` is only a lower bound. */
  readonly moreBytes: boolean
}

export interface PageSizes {
  /** The size of each value; undefined if it was not read. */
  readonly items: readonly (number | undefined)[]
  readonly folders: readonly Totals[]
}

/**
 * @param span only its keys count, because the caller may read no others
 * @throws KvError
 */
export async function measurePage(scan: Scanner, page: FolderPage, span: Boundary): Promise<PageSizes> {
  const keysMax = Math.min(FOLDER_KEYS_MAX, Math.floor(ALL_FOLDERS_KEYS / page.folders.length))
  const bytesMax = Math.min(FOLDER_BYTES, ALL_FOLDERS_BYTES / page.folders.length)
  let bytesLeft = PAGE_VALUE_BYTES

  const folders: Totals[] = []
  for (const prefix of page.folders) {
    const whole = intersect(span, { start: prefix, end: prefixEnd(prefix) }) ?? null
    const sized = await tally(scan, whole, { keysMax, bytesMax: Math.min(bytesMax, bytesLeft), keysOnly: false })
    // Keys are cheaper than values, so the count goes on where the size stops.
    const counted = await tally(scan, sized.rest, { keysMax: keysMax - sized.keys, bytesMax, keysOnly: true })
    bytesLeft -= sized.bytes
    folders.push({
      keys: sized.keys + counted.keys,
      moreKeys: counted.rest !== null,
      bytes: sized.bytes,
      moreBytes: counted.rest !== null || counted.keys > 0,
    })
  }

  const items: (number | undefined)[] = []
  for (const { key } of page.items) {
    const only = { start: key, end: keyAfter(key) }
    const { keys, bytes } = await tally(scan, only, { keysMax: 1, bytesMax: bytesLeft, keysOnly: false })
    bytesLeft -= bytes
    items.push(keys > 0 ? bytes : undefined)
  }
  return { items, folders }
}

/** @returns the number of keys read, the size of their values, and the part of the span that may have more */
async function tally(
  scan: Scanner,
  span: Boundary | null,
  { keysMax, bytesMax, keysOnly }: { keysMax: number; bytesMax: number; keysOnly: boolean },
): Promise<{ keys: number; bytes: number; rest: Boundary | null }> {
  let keys = 0
  let bytes = 0
  let keyBytes = 0
  if (!span || bytesMax <= 0) return { keys, bytes, rest: span }
  for await (const page of scan({ ...boundsOf(span), limit: keysMax + 1, keysOnly })) {
    for (const { key, value } of page) {
      if (keys === keysMax || bytes + keyBytes >= bytesMax) return { keys, bytes, rest: { ...span, start: key } }
      keys++
      bytes += value.length
      keyBytes += key.length
    }
  }
  return { keys, bytes, rest: null }
}
