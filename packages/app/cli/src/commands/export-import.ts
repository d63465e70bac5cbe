/** `export` and `import`: keys are streamed in both directions. The formats that `import` reads are in ../import/. */
import { randomBytes } from 'node:crypto'
import { KvError, limits, toKvError } from '@base-kv/base'
import { type Entry, type KeyValue, type SnapshotClient } from '@base-kv/client/internal'
import type { ClientFlags } from '../client-options.ts'
import { openInput } from '../import/input.ts'
import { atPlace, type ImportRecord, type ReadFlags } from '../import/record.ts'
import { printWarning } from '../output/print-warning.ts'
import { parseFormat, print } from '../output/print.ts'
import { Progress } from '../output/progress.ts'
import { endWhenReaderLeaves } from '../output/standard-output.ts'
import { reading, withKeys } from './data.ts'
import { exportLine, UNKNOWN_LEASE_MS } from './export-line.ts'
import { type SpanFlags, spanOf, writeOut } from './key-flags.ts'

export async function exportKeys(flags: ClientFlags & SpanFlags & { readonly snapshot?: boolean }): Promise<void> {
  if ((flags.output ?? 'json') !== 'json')
    throw new KvError('BadRequest', 'export always writes JSON Lines', { hint: 'remove -o' })
  const range = { ...spanOf(flags), metadata: true }
  const { snapshot = true } = flags
  const progress = new Progress('exported')
  endWhenReaderLeaves()
  let guessed = 0
  await withKeys(flags, (client) =>
    reading(async () => {
      let beganMs: number | undefined
      for await (const page of client.scanPages(range, { snapshot })) {
        beganMs ??= Date.now()
        // In a snapshot, all TTLs count from its instant.
        const asOfMs = snapshot ? beganMs : Date.now()
        const ttls = await ttlsOf(client, page)
        const leasesReadMs = Date.now()
        guessed += ttls.filter((ttlMs) => ttlMs === null).length
        await writeOut(
          page
            .map(({ key, value, lease }, at) =>
              exportLine(
                { key, value, ttlMs: ttls[at] === null ? UNKNOWN_LEASE_MS : ttls[at] },
                lease ? leasesReadMs : asOfMs,
              ),
            )
            .join(''),
        )
        progress.add(page.length)
      }
    }),
  ).finally(() => progress.clear())
  if (guessed > 0) {
    const keys = guessed === 1 ? '1 key has a lease' : `${guessed} keys have leases`
    process.stderr.write(
      `warning: ${keys} that this user may not read; exported with a TTL of ${UNKNOWN_LEASE_MS / 1_000} s\n`,
    )
  }
  process.stderr.write(`${progress.text}\n`)
}

/**
 * A lease cannot move to another cluster, so a leased key is exported with the time that its lease has left.
 * @returns the TTL of each key; null if the user may not read its lease
 */
function ttlsOf(client: SnapshotClient, page: readonly KeyValue[]): Promise<(number | null | undefined)[]> {
  const leases = new Map<string, Promise<Entry | null | undefined>>()
  return Promise.all(
    page.map(async ({ ttlMs, lease }) => {
      if (!lease) return ttlMs
      const name = Buffer.from(lease.key).toString('latin1')
      const entry = await leases.getOrInsertComputed(name, () => client.getEntry(lease.key).catch(nullIfDenied))
      if (entry === null) return null
      return entry?.revision === lease.revision ? entry.ttlMs : 0
    }),
  )
}

function nullIfDenied(thrown: unknown): null {
  if (toKvError(thrown).code !== 'PermissionDenied') throw thrown
  return null
}

/** Replaces the default. An import has a mebibyte in flight, which takes many seconds on a long link that loses packets. */
const IMPORT_TIMEOUT = '30s'

const REPEAT_HINT =
  'more keys may have been written; check `base-kv status`, then import again, if necessary with a longer --timeout'

/** Counts the records that were not written. */
interface Skipped {
  /** Their keys exist. */
  kept: number
  /** Their deadlines have passed. */
  expired: number
}

export async function importKeys(
  path: string,
  flags: ClientFlags & ReadFlags & { readonly ifAbsent?: boolean },
): Promise<void> {
  const { ifAbsent = false } = flags
  const skipped: Skipped = { kept: 0, expired: 0 }
  const format = parseFormat(flags.output)
  const progress = new Progress('imported')
  // `export` and `backup` also load this module, and need no parsers.
  const { openSource } = await import('../import/source.ts')
  await withKeys(flags.isTimeoutDefault ? { ...flags, timeout: IMPORT_TIMEOUT } : flags, async (client) => {
    try {
      const { summary, chunks } = await openSource(openInput(path, flags.encoding), flags, (warning) => {
        progress.clear()
        printWarning(warning)
      })
      // The value limit is a setting of the nodes.
      if (summary?.largest) await checkWithCluster(client, summary.largest)
      for (const warning of summary?.warnings ?? []) printWarning(warning)
      progress.total = summary?.count ?? null
      for await (const chunk of chunks) await writeChunk(client, chunk, { ifAbsent, progress, skipped })
    } catch (thrown) {
      const { code, message, hint } = toKvError(thrown)
      const advice = code === 'OutcomeUnknown' || code === 'DeadlineExceeded' ? REPEAT_HINT : hint
      throw new KvError(code, `${message} (${progress.text})`, { hint: advice, cause: thrown })
    } finally {
      progress.clear()
    }
  })
  const { kept, expired } = skipped
  if (progress.count + kept + expired === 0) printWarning('the input has no keys to import')
  await print(format, {
    json: { imported: progress.count, ...(ifAbsent && { kept }), ...(expired > 0 && { expired }) },
    table: () =>
      `${progress.text}${ifAbsent ? `; kept ${kept} that existed` : ''}${expired > 0 ? `; skipped ${expired} that had expired` : ''}\n`,
    raw: () => `${progress.count}\n`,
  })
}

/** The leader validates a compare-and-set like a put, and one that expects a random value writes nothing. */
async function checkWithCluster(client: SnapshotClient, { place, key, value, ttlMs }: ImportRecord): Promise<void> {
  try {
    await client.compareAndSet(key, { expect: randomBytes(32), value }, { ttlMs })
  } catch (thrown) {
    // A role that may only write can still import.
    if (toKvError(thrown).code !== 'PermissionDenied') throw atPlace(place, thrown)
  }
}

async function writeChunk(
  client: SnapshotClient,
  chunk: readonly ImportRecord[],
  {
    ifAbsent,
    progress,
    skipped,
  }: { readonly ifAbsent: boolean; readonly progress: Progress; readonly skipped: Skipped },
): Promise<void> {
  const nowMs = Date.now()
  const live = chunk.filter(({ expiresAtMs = Infinity }) => expiresAtMs > nowMs)
  // The writes run concurrently, so only one record for a key is sent: the one that would win if they ran in order.
  const byPrecedence = ifAbsent ? live.toReversed() : live
  const records = [
    ...new Map(byPrecedence.map((record) => [Buffer.from(record.key).toString('latin1'), record])).values(),
  ]
  const write = async (record: ImportRecord): Promise<boolean> => {
    const { key, value } = record
    const ttlMs = remainingTtlMs(record)
    if (ifAbsent) return (await client.compareAndSet(key, { expect: null, value }, { ttlMs })).succeeded
    await client.put(key, value, { ttlMs })
    return true
  }
  const results = await writeAll(records, write)
  const errors = results.filter((result) => result instanceof KvError)
  const kept = ifAbsent ? live.length - results.filter((result) => result !== false).length : 0
  const expired = chunk.length - live.length
  skipped.kept += kept
  skipped.expired += expired
  progress.add(live.length - errors.length - kept)
  if (progress.total) progress.total -= kept + expired
  if (errors[0]) throw errors[0]
}

/** A key ends at its deadline or after its TTL, whichever comes first, so a slow clock on this machine cannot lengthen the TTL. */
function remainingTtlMs({ ttlMs, expiresAtMs }: ImportRecord): number | undefined {
  if (expiresAtMs === undefined) return ttlMs
  return Math.max(limits.ttlMinMs, Math.min(ttlMs ?? limits.ttlMaxMs, expiresAtMs - Date.now()))
}

/**
 * Repeats the writes that a busy cluster has refused, for as long as it accepts some.
 * @returns the results in any order
 */
async function writeAll(
  records: readonly ImportRecord[],
  write: (record: ImportRecord) => Promise<boolean>,
): Promise<(boolean | KvError)[]> {
  const results = await Promise.all(
    records.map((record) => write(record).catch((thrown: unknown) => atPlace(record.place, thrown))),
  )
  const isRefused = (result: unknown): boolean => result instanceof KvError && result.code === 'TryLater'
  const refused = records.filter((_, at) => isRefused(results[at]))
  if (refused.length === 0 || refused.length === records.length) return results
  return [...results.filter((result) => !isRefused(result)), ...(await writeAll(refused, write))]
}
