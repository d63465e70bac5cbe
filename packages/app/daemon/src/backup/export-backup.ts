/**
 * Reads the keys of a span of kv.store from a backup, as they were at its instant.
 *
 * They wait in a temporary file until the whole backup has been read and verified. Only then is it known which transactions
 * had committed and how long each lease had left, and a stream has its ranges in no particular order.
 */
import {
  type BackupSource,
  copyServiceRecords,
  type Manifest,
  openBackup,
  PairSpool,
  type Progress,
  type SpooledPage,
} from '@base-kv/backup'
import { type Boundary, compareKeys, contains, KvError, limits } from '@base-kv/base'
import { FIRST_META, lifetimeOf, planRestore, type RestoredRange } from '@base-kv/kv-store'
import { keyText, type Pair } from '@base-kv/storage'

const SERVICE = 'kv.store'
const NO_VALUE = new Uint8Array(0)

export interface ExportedKey {
  readonly key: Uint8Array
  readonly value: Uint8Array
  /** What the key or its lease had left when the backup was taken. */
  readonly ttlMs: number | undefined
}

interface SpooledRange {
  readonly local: Pair[]
  /** The pairs in the span. */
  readonly pages: SpooledPage[]
  /** The keys that have a TTL and so can be leases, without their values. */
  readonly timed: SpooledPage[]
}

/**
 * Calls `write` with the keys in ascending order.
 * @throws KvError, and errors of the file system
 */
export async function exportBackup(
  source: BackupSource,
  span: Boundary,
  {
    progress,
    write,
  }: { readonly progress: Progress; readonly write: (keys: ExportedKey[], takenAtMs: number) => Promise<void> },
): Promise<Manifest> {
  const backup = await openBackup(source)
  // A backup lists the ranges of a service in key order.
  const ranges = new Map<number, SpooledRange>()
  for (const [index, { service }] of backup.header.ranges.entries())
    if (service === SERVICE) ranges.set(index, { local: [], pages: [], timed: [] })
  if (ranges.size === 0)
    throw new KvError('NotFound', `the backup has no data of ${SERVICE}`, { hint: 'use another backup' })
  await using spool = await PairSpool.open()
  /** The time that each lease of an exported key had left, by `leaseName`. */
  const leases = new Map<string, number>()
  const noteLeases = (pairs: readonly Pair[]): void => {
    for (const [, , meta] of pairs) {
      const lease = meta && lifetimeOf(meta)?.lease
      if (lease) leases.set(leaseName(lease), 0)
    }
  }
  const manifest = await backup.read(async (index, part) => {
    const range = ranges.get(index)
    if (!range || 'state' in part) return
    if (part.space === 'local') return void range.local.push(...copyServiceRecords(part.pairs))
    const pairs = part.pairs.filter(([key]) => contains(span, key))
    noteLeases(pairs)
    if (pairs.length > 0) range.pages.push(await spool.add(pairs))
    const timed = part.pairs.filter(([key, , meta]) => meta?.attributes && key.length <= limits.leaseKeyBytesMax)
    if (timed.length > 0)
      range.timed.push(await spool.add(timed.map(([key, , meta]): Pair => [key, NO_VALUE, meta ?? FIRST_META])))
  }, progress)

  const plans = planRestore([...ranges.values()])
  const settled = [...ranges.values()].map((range, at) => ({ ...range, writes: plans[at]?.writes ?? [] }))
  for (const { writes } of settled) noteLeases(applyWrites([], writes))
  const takenAtMs = Date.parse(manifest.takenAt)
  const leftMsOf = ([, , meta]: Pair): number | undefined => {
    const lifetime = meta && lifetimeOf(meta)
    if (!lifetime) return undefined
    if (lifetime.lease) return leases.get(leaseName(lifetime.lease))
    return Math.max(0, Math.min(lifetime.ttlMs, Math.ceil(lifetime.deadlineMs - takenAtMs)))
  }
  for (const { timed, writes } of leases.size > 0 ? settled : []) {
    for await (const pairs of readSettled(spool, timed, writes)) {
      for (const pair of pairs) {
        const name = leaseName({ key: keyText(pair[0]), revision: pair[2]?.revision ?? 0 })
        if (leases.has(name)) leases.set(name, leftMsOf(pair) ?? 0)
      }
    }
  }
  for (const { pages, writes } of settled) {
    const inSpan = writes.filter(({ key }) => contains(span, key))
    for await (const pairs of readSettled(spool, pages, inSpan))
      await write(
        pairs.map((pair) => ({ key: pair[0], value: pair[1], ttlMs: leftMsOf(pair) })),
        takenAtMs,
      )
  }
  return manifest
}

export const leaseName = ({ key, revision }: { readonly key: string; readonly revision: number }): string =>
  `${revision} ${key}`

/** The pages of one range, with the writes of its committed transactions. */
async function* readSettled(
  spool: PairSpool,
  pages: readonly SpooledPage[],
  writes: RestoredRange['writes'],
): AsyncGenerator<readonly Pair[]> {
  let later = writes
  for (const page of pages) {
    const pairs = await spool.read(page)
    const [lastKey] = pairs.at(-1) as Pair
    yield applyWrites(
      pairs,
      later.filter(({ key }) => compareKeys(key, lastKey) <= 0),
    )
    later = later.filter(({ key }) => compareKeys(key, lastKey) > 0)
  }
  if (later.length > 0) yield applyWrites([], later)
}

function applyWrites(pairs: readonly Pair[], writes: RestoredRange['writes']): readonly Pair[] {
  if (writes.length === 0) return pairs
  const byKey = new Map(pairs.map((pair) => [keyText(pair[0]), pair]))
  for (const { key, value, meta } of writes) {
    if (value === null) byKey.delete(keyText(key))
    else byKey.set(keyText(key), [key, value, meta ?? FIRST_META])
  }
  return [...byKey.values()].sort(([a], [b]) => compareKeys(a, b))
}
