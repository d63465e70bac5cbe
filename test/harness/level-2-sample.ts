/** Data that needs feature level 2, and the record of it that the fixtures from format 2 on carry. */
import type { SnapshotClient } from '@base-kv/client/internal'
import { until } from '@base-kv/test-kit'
import type { TestCluster } from './cluster.ts'

export const LONG_TTL_MS = 30 * 86_400_000
const SHORT_TTL_MS = 10 * 60_000
/** A fixture is opened with the clock this long after it was written: after the short TTL, before any pin expires. */
export const OPENED_AFTER_MS = 3_600_000

export const SPLIT_KEYS = ['h', 't']
/** Crosses a range boundary. */
const WATCHED = { start: 'g', end: 'i' }

/** A write that a transaction had prepared but not yet applied or discarded. */
export interface PendingWrite {
  readonly key: string
  readonly value: string
  readonly committed: boolean
}

interface Change {
  readonly type: string
  readonly key: string
  readonly value?: string
  readonly revision?: number
}

interface Contents {
  readonly entries: readonly object[]
  readonly pins: readonly object[]
}

/** `expected.json` in a fixture: what the release itself read from it. */
export interface Expected {
  readonly writtenAtMs: number
  readonly pendingWrites: readonly PendingWrite[]
  /** A cursor for `WATCHED` from before the first write. */
  readonly cursor: string
  readonly contents: Contents
  /** Absent in a backup, which keeps no history. */
  readonly changes?: readonly Change[]
}

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString()

/** Writes TTLs, a lease and watched changes. Samples with different names do not overlap. */
export async function writeLevel2Sample(kv: SnapshotClient, name: string): Promise<void> {
  const writeLeased = async (): Promise<void> => {
    const key = `c/lease/${name}`
    const { revision } = await kv.txn({ writes: [{ put: { key, value: name, ttlMs: LONG_TTL_MS } }] })
    await kv.put(`x/leased/${name}`, name, { lease: { key, revision } })
  }
  const writeWatched = async (): Promise<void> => {
    const keys = [`g/deleted/${name}`, `h/kept/${name}`] as const
    await kv.batch(keys.map((key) => ({ put: { key, value: 'first' } })))
    await Promise.all([kv.delete(keys[0]), kv.put(keys[1], 'second')])
  }
  await Promise.all([kv.put(`h/overdue/${name}`, name, { ttlMs: SHORT_TTL_MS }), writeLeased(), writeWatched()])
}

/** Reads all keys and pins, once the overdue keys have expired. */
export async function readContents(nodes: TestCluster, checkout?: string): Promise<Contents> {
  const { kv } = nodes
  await until('the overdue keys expire', async () => (await kv.count({ prefix: 'h/overdue/' })) === 0, 120_000)
  const entries: object[] = []
  for await (const { key, value, revision, ttlMs, lease } of kv.scan({ metadata: true })) {
    entries.push({
      key: text(key),
      value: text(value),
      revision,
      hasTtl: ttlMs !== undefined,
      lease: lease ? { key: text(lease.key), revision: lease.revision } : null,
    })
  }
  type Pin = { kind: string; boundary: { startKey: string | null }; node: string | null; expiresAt: string | null }
  const listed = JSON.parse(
    await nodes.ok(['balancer', 'pins', '-o', 'json'], checkout ? { checkout } : { inProcess: true }),
  ) as Pin[]
  const pins = listed.map(({ kind, boundary, node, expiresAt }) => ({ kind, at: boundary.startKey, node, expiresAt }))
  return { entries, pins }
}

/** Registers a feed for `WATCHED`. @returns its current cursor */
export async function readCursor(kv: SnapshotClient): Promise<string> {
  for await (const { cursor, caughtUp } of kv.watch(WATCHED).pages()) if (caughtUp) return cursor
  throw new Error('the watch ended')
}

/** The changes of `WATCHED` since the cursor, in order per key. */
export async function readChanges(kv: SnapshotClient, cursor: string): Promise<Change[]> {
  const changes: Change[] = []
  for await (const { events, caughtUp } of kv.watch(WATCHED, { cursor }).pages()) {
    for (const { type, key, value, revision, expired } of events) {
      // Keys expire after the fixture is opened, so those revisions vary.
      if (expired) changes.push({ type: 'expire', key: text(key) })
      else changes.push({ type, key: text(key), revision, ...(value && { value: text(value) }) })
    }
    if (caughtUp) break
  }
  return changes.sort((a, b) => Buffer.compare(Buffer.from(a.key), Buffer.from(b.key)))
}
