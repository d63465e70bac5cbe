/** Reads one page of a listing that groups keys into folders. It seeks past each folder, whatever its size. */
import { type Boundary, intersect, keyAfter, prefixEnd } from '@base-kv/base'
import type { KeyValue, ScanRange } from '@base-kv/client/internal'
import { PAGE_BYTES, type PageRequest } from './key-page.ts'

/** Yields pages of keys, none of them empty. */
export type Scanner = (range: ScanRange) => AsyncIterable<readonly KeyValue[]>

/** A key belongs to a folder if it has the delimiter after the prefix. */
export interface Grouping {
  readonly prefixBytes: number
  readonly delimiter: Uint8Array
}

export interface FolderPage {
  readonly items: readonly KeyValue[]
  /** The prefix of each folder, which ends with the delimiter. */
  readonly folders: readonly Uint8Array[]
  /** The next page starts after this key or folder; null after the last page. */
  readonly last: Uint8Array | null
}

const FIRST_READ_KEYS = 16
/** A page ends after this many reads, which are sequential. */
const READS_MAX = 256

export const boundsOf = ({ start, end }: Boundary): ScanRange => ({ ...(start && { start }), ...(end && { end }) })

function folderOf(key: Uint8Array, { prefixBytes, delimiter }: Grouping): Uint8Array | undefined {
  const at = Buffer.from(key.buffer, key.byteOffset, key.length).indexOf(delimiter, prefixBytes)
  return at < 0 ? undefined : key.subarray(0, at + delimiter.length)
}

/** The part of the span that is listed after a key, or after its folder. Null if there is none. */
function spanAfter(span: Boundary, key: Uint8Array, grouping: Grouping, reverse: boolean): Boundary | null {
  const folder = folderOf(key, grouping)
  if (reverse) return intersect(span, { start: null, end: folder ?? key }) ?? null
  const start = folder ? prefixEnd(folder) : keyAfter(key)
  return start && (intersect(span, { start, end: null }) ?? null)
}

/**
 * @param after the `last` of the previous page
 * @throws KvError
 */
export async function readFolderPage(
  scan: Scanner,
  { span, limit, keysOnly, reverse }: PageRequest,
  grouping: Grouping,
  after?: Uint8Array,
): Promise<FolderPage> {
  const items: KeyValue[] = []
  const folders: Uint8Array[] = []
  const rows = (): number => items.length + folders.length
  let last = after ?? null
  let readKeys = FIRST_READ_KEYS
  for (let reads = 0, bytes = 0; reads < READS_MAX && bytes < PAGE_BYTES; reads++) {
    const rest = last ? spanAfter(span, last, grouping, reverse) : span
    const rowsBefore = rows()
    const range = { limit: Math.min(readKeys, limit + 1 - rowsBefore), keysOnly, reverse, metadata: true }
    const found = rest ? await firstOf(scan({ ...boundsOf(rest), ...range })) : []
    if (found.length === 0) return { items, folders, last: null }
    for (const item of found) {
      bytes += item.key.length + item.value.length
      const folder = folderOf(item.key, grouping)
      if (folder && last && Buffer.compare(folder, last) === 0) continue
      if (rows() === limit) return { items, folders, last }
      if (folder) folders.push(folder)
      else items.push(item)
      last = folder ?? item.key
    }
    // Reads grow among plain keys and small folders, and shrink among large folders.
    readKeys = 2 * (rows() - rowsBefore)
  }
  return { items, folders, last }
}

async function firstOf(pages: AsyncIterable<readonly KeyValue[]>): Promise<readonly KeyValue[]> {
  for await (const page of pages) return page
  return []
}
