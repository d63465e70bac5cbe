/** What feature level 6 added, for the compatibility tests: value files, idempotency records, kept TTLs and span deletes. */
import assert from 'node:assert/strict'
import { createHash } from 'node:crypto'
import type { SnapshotClient } from '@base-kv/client'
import { LONG_TTL_MS } from './level-2-sample.ts'

/** It repeats after 8 KiB, which keeps the archives small. */
const largeText = (seed: string, bytes: number): string =>
  ''.padEnd(bytes, createHash('shake128', { outputLength: 6_144 }).update(seed).digest('base64'))

/** The keys need no assertions of their own: `expected.json` records every entry. */
export async function writeLevel6Sample(kv: SnapshotClient, name: string): Promise<void> {
  const put = (kind: string, bytes: number, options = {}) =>
    kv.put(`v/${kind}/${name}`, largeText(kind + name, bytes), options)
  await put('compressed', 20_000)
  // A compaction also flushes.
  if (name === 'flushed') await kv.compact()
  await put('shared with the log', 70_000)
  await put('appended', 5_000, { ttlMs: LONG_TTL_MS })
  await put('appended', 6_000, { keepTtl: true })
  await put('deleted', 5_000)
  await kv.deleteRange({ prefix: 'v/deleted/' })
  await assertCountedOnce(kv, name)
}

/** Sends an increment with an idempotency key. @throws AssertionError if that is applied a second time */
export async function assertCountedOnce(kv: SnapshotClient, name: string): Promise<void> {
  const key = `v/counted once/${name}`
  const [node] = (await kv.describe()).nodes
  const response = await fetch(`http://${node!.store!.adminAddress}/increment`, {
    method: 'POST',
    headers: { 'idempotency-key': name },
    body: JSON.stringify({ key }),
  })
  assert(response.ok, await response.text())
  assert.equal(await kv.getText(key), '1')
}
