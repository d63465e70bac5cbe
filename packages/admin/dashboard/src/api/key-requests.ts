/** The key routes. Keys and values are in the API's notation, and travel in the query so that any key is reachable. */
import { DELIMITER } from '../browser/key-names.ts'
import { bytesOf } from '../browser/value-text.ts'
import { keyBytes } from '../keys.ts'
import { READ_TIMEOUT_MS, request } from './request.ts'

const PAGE_ROWS = 50
const TTL_MIN_MS = 1_000
/** Longer than the node's own retries of a write. */
const WRITE_TIMEOUT_MS = 30_000

export interface Entry {
  readonly key: string
  readonly value?: string
  /** The size of the value, if it was measured. */
  readonly bytes?: number | undefined
  readonly revision: number
  /** The time left. */
  readonly ttlMs?: number
  readonly lease?: { readonly key: string; readonly revision: number }
}

export type Lifetime = Pick<Entry, 'ttlMs' | 'lease'>

/** It has totals if it was measured. The flags mark them as lower bounds. */
export interface Folder {
  readonly prefix: string
  readonly keys?: number
  readonly moreKeys?: boolean
  readonly bytes?: number | undefined
  readonly moreBytes?: boolean
}

type Row = Entry | Folder

export const isFolder = (row: Row): row is Folder => 'prefix' in row

export const nameOf = (row: Row): string => (isFolder(row) ? row.prefix : row.key)

export interface KeyPage {
  /** In key order. */
  readonly rows: readonly Row[]
  /** The first key or folder of the next page; empty on the last. */
  readonly next: string
}

/** Omits empty parameters. */
export const keyPath = (path: string, query: Record<string, string>): string =>
  `${path}?${new URLSearchParams(Object.entries(query).filter(([, value]) => value))}`

type Query = Record<string, string>

const list = (query: Query): Promise<{ items: Entry[]; folders?: Folder[]; cursor: string | null }> =>
  request('GET', keyPath('kv', query), { timeoutMs: READ_TIMEOUT_MS })

async function listLevel(query: Query): Promise<{ rows: Row[]; hasMore: boolean }> {
  const { items, folders = [], cursor } = await list({ ...query, delimiter: DELIMITER, keys_only: '1' })
  const sorted = [...folders, ...items]
    .map((row) => ({ row, order: keyBytes(nameOf(row)) ?? '' }))
    .sort((a, b) => (a.order < b.order ? -1 : 1))
  return { rows: sorted.map(({ row }) => row), hasMore: cursor !== null }
}

export async function readPage(prefix: string, start: string, query: Query = {}): Promise<KeyPage> {
  const { rows, hasMore } = await listLevel({ ...query, prefix, start, limit: String(PAGE_ROWS + 1) })
  const next = hasMore || rows.length > PAGE_ROWS ? rows.pop() : undefined
  return { rows, next: next ? nameOf(next) : '' }
}

/** The first key or folder of the page that ends before `end`; empty for the first page. */
export async function previousStart(prefix: string, end: string): Promise<string> {
  const { rows, hasMore } = await listLevel({ prefix, end, limit: String(PAGE_ROWS), reverse: '1' })
  return hasMore && rows[0] ? nameOf(rows[0]) : ''
}

/**
 * Lists the key, because `GET /kv/KEY` does not report a lease. Null if it is absent.
 *
 * @param known an earlier result, whose value is not read again while its revision is current
 */
export async function readEntry(key: string, known?: Entry | null): Promise<Entry | null> {
  const end = `hex:${bytesOf(key).toHex()}00`
  const read = async (query: Query) => (await list({ ...query, start: key, end, limit: '1' })).items[0] ?? null
  if (!known) return read({})
  const current = await read({ keys_only: '1' })
  return current?.revision === known.revision ? { ...current, value: known.value ?? '' } : read({})
}

const conditionOn = (expected: Entry | null): Record<string, string> =>
  expected === null ? { 'if-none-match': '*' } : { 'if-match': `"${expected.revision}"` }

/**
 * @param expected null if the key must be absent
 * @throws ApiError 412 if it is not as expected
 */
export async function writeEntry(
  key: string,
  value: Uint8Array<ArrayBuffer>,
  { expected, lifetime: { ttlMs, lease } }: { expected: Entry | null; lifetime: Lifetime },
): Promise<void> {
  const lifetime: Record<string, string> = lease
    ? { lease: lease.key, lease_revision: String(lease.revision) }
    : { ttl_ms: ttlMs === undefined ? '' : String(Math.max(TTL_MIN_MS, Math.round(ttlMs))) }
  await request('PUT', keyPath('kv/', { key, ...lifetime }), {
    body: value,
    headers: conditionOn(expected),
    timeoutMs: WRITE_TIMEOUT_MS,
  })
}

/** @throws ApiError 412 if the key has changed */
export async function deleteEntry(entry: Entry): Promise<void> {
  await request('DELETE', keyPath('kv/', { key: entry.key }), {
    headers: conditionOn(entry),
    timeoutMs: WRITE_TIMEOUT_MS,
  })
}
