/** Reads one page of a listing. It can take several reads of several ranges, which a snapshot makes one. */
import { type Boundary, compareKeys, covers, keyAfter, KvError, lastKeyBefore, toKvError } from '@base-kv/base'
import {
  checkScan,
  type Consistency,
  type SnapshotClient,
  type KeyValue,
  type ScanRange,
  snapshotCalls,
} from '@base-kv/client/internal'

export interface PageRequest {
  readonly span: Boundary
  readonly limit: number
  readonly keysOnly: boolean
  readonly reverse: boolean
}

export interface KeyPage {
  readonly items: readonly KeyValue[]
  /** The next page starts after this key; null after the last page. */
  readonly last: Uint8Array | null
}

/** A page stops growing at this size. */
export const PAGE_BYTES = 1024 * 1024
/** Nodes keep room for snapshots of up to this age. */
const PAGE_AGE_MAX_MS = 10_000

const rangeOf = ({ span: { start, end }, limit, keysOnly, reverse }: PageRequest): ScanRange => ({
  ...(start && { start }),
  ...(end && { end }),
  limit: limit + 1,
  keysOnly,
  reverse,
  metadata: true,
})

export const pageOfSnapshot = (client: SnapshotClient, id: string, request: PageRequest): Promise<KeyPage> =>
  collect(snapshotCalls(client).pages(id, checkScan(rangeOf(request))), request.limit)

/**
 * The page shows one instant, unless it is stale.
 * @throws KvError
 */
export async function readPage(
  client: SnapshotClient,
  request: PageRequest,
  consistency: Consistency,
): Promise<KeyPage> {
  const plain = (): Promise<KeyPage> => collect(client.scanPages(rangeOf(request), { consistency }), request.limit)
  const { span, reverse } = request
  const start = span.start ?? new Uint8Array()
  const isEmpty = span.end !== null && compareKeys(start, span.end) >= 0
  if (isEmpty || (consistency !== 'linearizable' && consistency !== 'lease')) return plain()
  const calls = snapshotCalls(client)
  const items = await calls.scanInOneRead(checkScan(rangeOf(request)), consistency)
  if (items) return collect([items], request.limit)
  // A plain scan finds where the page ends, so that the snapshot neither pauses nor needs the ranges after it.
  const first = client.boundaryOf(reverse ? lastKeyBefore(span.end) : start)
  const probe = first && covers(first, span) ? null : await plain()
  const last = probe?.last ?? null
  const needed = !last ? span : reverse ? { ...span, start: last } : { ...span, end: keyAfter(last) }
  let id: string | undefined
  try {
    id = await calls.open(needed, PAGE_AGE_MAX_MS)
    const page = await pageOfSnapshot(client, id, { ...request, span: needed })
    return { items: page.items, last: page.last ?? last }
  } catch (thrown) {
    const cause = toKvError(thrown)
    throw cause.code === 'HistoryLost' ? new KvError('TryLater', cause.message, { cause }) : cause
  } finally {
    if (id !== undefined) calls.close(id).catch(() => {})
  }
}

type Pages = AsyncIterable<readonly KeyValue[]> | Iterable<readonly KeyValue[]>

async function collect(pages: Pages, limit: number): Promise<KeyPage> {
  const items: KeyValue[] = []
  let bytes = 0
  for await (const page of pages) {
    for (const item of page) {
      if (items.length === limit || bytes >= PAGE_BYTES) return { items, last: items.at(-1)?.key ?? null }
      items.push(item)
      bytes += item.key.length + item.value.length
    }
  }
  return { items, last: null }
}
