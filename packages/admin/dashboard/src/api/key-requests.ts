/** The key routes. Keys and values are in the API's notation, and travel in the query so that any key is reachable. */
import { bytesOf, hexOf } from '../browser/value-text.ts'
import { ApiError, READ_TIMEOUT_MS, request } from './request.ts'

const PAGE_KEYS = 50
const TTL_MIN_MS = 1_000

export interface Entry {
  readonly key: string
  readonly value?: string
  /** Absent at feature level 1. */
  readonly revision?: number
  /** The time left. */
  readonly ttlMs?: number
  readonly lease?: { readonly key: string; readonly revision: number }
}

export type Lifetime = Pick<Entry, 'ttlMs' | 'lease'>

export interface KeyPage {
  readonly items: readonly Entry[]
  /** The first key of the next page; empty on the last. */
  readonly next: string
}

/** Omits empty parameters. */
export const keyPath = (path: string, query: Record<string, string>): string =>
  `${path}?${new URLSearchParams(Object.entries(query).filter(([, value]) => value))}`

const list = (query: Record<string, string>): Promise<{ items: Entry[]; cursor: string | null }> =>
  request('GET', keyPath('kv', query), { timeoutMs: READ_TIMEOUT_MS })

export async function readPage(prefix: string, start: string): Promise<KeyPage> {
  const { items, cursor } = await list({ prefix, start, limit: String(PAGE_KEYS + 1), keys_only: '1' })
  const next = cursor !== null || items.length > PAGE_KEYS ? (items.pop()?.key ?? '') : ''
  return { items, next }
}

/** The first key of the page that ends before `end`; empty for the first page. */
export async function previousStart(prefix: string, end: string): Promise<string> {
  const { items, cursor } = await list({ prefix, end, limit: String(PAGE_KEYS), keys_only: '1', reverse: '1' })
  return cursor === null ? '' : (items.at(-1)?.key ?? '')
}

/** Lists the key, because `GET /kv/KEY` does not report a lease. Null if it is absent. */
export async function readEntry(key: string): Promise<Entry | null> {
  const end = key.startsWith('base64:') ? `base64:${btoa(`${atob(key.slice(7))}\0`)}` : `hex:${hexOf(bytesOf(key))}00`
  return (await list({ start: key, end, limit: '1' })).items[0] ?? null
}

function conditionOn(expected: Entry | null): Record<string, string> {
  if (expected === null) return { 'if-none-match': '*' }
  if (expected.revision !== undefined) return { 'if-match': `"${expected.revision}"` }
  throw new ApiError(0, { detail: 'this key has no revision to check', hint: 'run `base-kv cluster upgrade`' })
}

/** @param expected null if the key must be absent @throws ApiError 412 if it is not as expected */
export async function writeEntry(
  key: string,
  value: Uint8Array<ArrayBuffer>,
  { expected, lifetime: { ttlMs, lease } }: { expected: Entry | null; lifetime: Lifetime },
): Promise<void> {
  const lifetime: Record<string, string> = lease
    ? { lease: lease.key, lease_revision: String(lease.revision) }
    : { ttl_ms: ttlMs === undefined ? '' : String(Math.max(TTL_MIN_MS, Math.round(ttlMs))) }
  await request('PUT', keyPath('kv/', { key, ...lifetime }), { body: value, headers: conditionOn(expected) })
}

/** @throws ApiError 412 if the key has changed */
export async function deleteEntry(entry: Entry): Promise<void> {
  await request('DELETE', keyPath('kv/', { key: entry.key }), { headers: conditionOn(entry) })
}
