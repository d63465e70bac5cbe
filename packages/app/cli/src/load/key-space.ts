/**
 * Where the key-value workload writes. Its keys are nine digits after the prefix. In a pre-split cluster, each unused
 * range gets a copy of the prefix after its start key, and those start keys are recorded under the prefix itself.
 */
import { compareKeys, inParallel, KvError, prefixEnd } from '@base-kv/base'
import type { SnapshotClient } from '@base-kv/client/internal'

/** Marks a prefix as belonging to this command. It sorts before the other keys. */
const MARKER = '.base-kv-load'
/** Followed by a start key in hex. */
const RECORD = '.range/'
const RANGES_MAX = 1_024
const RANGES_AT_ONCE = 32
const DELETES_AT_ONCE = 256
/** Stands in for the first range's start key. */
const LOWEST_START = Buffer.alloc(3)

interface Span {
  readonly start: Uint8Array
  readonly end: Uint8Array | undefined
}

const join = (head: Uint8Array, tail: string): Buffer => Buffer.concat([head, Buffer.from(tail)])

/** Gives each prefix an equal run of consecutive indexes, so that key order follows index order. */
export const keyAt = (prefixes: readonly Uint8Array[], index: number, keys: number): Buffer =>
  join(prefixes[Math.floor((index * prefixes.length) / keys)] as Uint8Array, String(index).padStart(9, '0'))

/** @throws KvError BadRequest if the prefix holds keys that this command did not create */
async function checkPrefix(client: SnapshotClient, prefix: string): Promise<void> {
  if (await client.get(prefix + MARKER)) return
  for await (const { key } of client.scan({ prefix, keysOnly: true, limit: 1 })) {
    // Another run may have just claimed the prefix.
    if (Buffer.from(key).toString() === prefix + MARKER) return
    throw new KvError('BadRequest', `the prefix "${prefix}" holds other data`, { hint: 'choose an unused --prefix' })
  }
}

export async function claimPrefix(client: SnapshotClient, prefix: string): Promise<void> {
  await checkPrefix(client, prefix)
  await client.put(prefix + MARKER, '')
}

/**
 * Claims a copy of the claimed prefix in each pre-split range that holds no other data, so that an application's scans
 * and watches do not meet the keys. Skips ranges that are unavailable or that the caller may not use.
 * @returns the prefix and its copies, in key order
 */
export async function spreadPrefix(client: SnapshotClient, prefix: string): Promise<Uint8Array[]> {
  const own = Buffer.from(prefix)
  const spans = (await preSplitSpans(client)).filter(({ start, end }) => !isWithin(own, start, end))
  const step = Math.ceil(spans.length / RANGES_MAX)
  const chosen = spans.filter((_, at) => at % step === 0)
  const recorded = new Set(await recordedStarts(client, prefix))
  const prefixes: Uint8Array[] = [own]
  const claim = async ({ start, end }: Span): Promise<void> => {
    const copy = join(start, prefix)
    const hex = Buffer.from(start).toString('hex')
    const afterCopy = prefixEnd(copy)
    if (!afterCopy || !isWithin(afterCopy, start, end)) return
    const others = recorded.has(hex)
      ? [
          { start, end: copy },
          { start: afterCopy, end },
        ]
      : [{ start, end }]
    for (const span of others) if (!(await isEmpty(client, span))) return
    // Writes nothing, but fails unless the caller may write here.
    await client.delete(join(copy, MARKER))
    if (!recorded.has(hex)) await client.put(prefix + RECORD + hex, '')
    prefixes.push(copy)
  }
  await inParallel(chosen, RANGES_AT_ONCE, (span) => claim(span).catch(ignoreKvError))
  return prefixes.sort(compareKeys)
}

/**
 * Deletes only keys of the generated form, and the marker last.
 * @returns their number
 */
export async function cleanPrefix(client: SnapshotClient, prefix: string): Promise<number> {
  await checkPrefix(client, prefix)
  let deleted = 0
  const deleteUnder = async (one: Buffer): Promise<void> => {
    for await (const page of client.scanPages({ prefix: one, keysOnly: true })) {
      const generated = page.filter(({ key }) => /^\d{9}$/.test(Buffer.from(key.subarray(one.length)).toString()))
      await inParallel(generated, DELETES_AT_ONCE, ({ key }) => client.delete(key))
      deleted += generated.length
    }
  }
  for (const hex of await recordedStarts(client, prefix)) {
    await deleteUnder(join(Buffer.from(hex, 'hex'), prefix))
    await client.delete(prefix + RECORD + hex)
  }
  await deleteUnder(Buffer.from(prefix))
  await client.delete(prefix + MARKER)
  return deleted
}

async function recordedStarts(client: SnapshotClient, prefix: string): Promise<string[]> {
  const head = Buffer.from(prefix + RECORD)
  const starts: string[] = []
  for await (const { key } of client.scan({ prefix: head, keysOnly: true })) {
    const hex = Buffer.from(key.subarray(head.length)).toString()
    if (/^(?:[\da-f]{2}){2,3}$/.test(hex)) starts.push(hex)
  }
  return starts
}

/**
 * The spans between the split keys of `cluster up --ranges`, which have two or three bytes and cover all byte values.
 * None if all such keys are ASCII: an application has chosen them.
 */
async function preSplitSpans(client: SnapshotClient): Promise<Span[]> {
  const { ranges = [] } = (await client.describe().catch(ignoreKvError)) ?? {}
  const splitKeys = ranges
    .map(({ boundary }) => Buffer.from(boundary.start ?? []))
    .filter(({ length }) => length === 2 || length === 3)
  if (!splitKeys.some(([first = 0]) => first >= 0x80)) return []
  return [LOWEST_START, ...splitKeys].map((start, at) => ({ start, end: splitKeys[at] }))
}

function ignoreKvError(thrown: unknown): undefined {
  if (!(thrown instanceof KvError)) throw thrown
}

const isWithin = (key: Uint8Array, start: Uint8Array, end: Uint8Array | undefined): boolean =>
  compareKeys(start, key) <= 0 && (!end || compareKeys(key, end) < 0)

async function isEmpty(client: SnapshotClient, { start, end }: Span): Promise<boolean> {
  for await (const _ of client.scan({ start, ...(end && { end }), keysOnly: true, limit: 1 })) return false
  return true
}
