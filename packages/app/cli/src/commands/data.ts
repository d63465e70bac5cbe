/** put, get, del, cas, increment, renew. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { buffer } from 'node:stream/consumers'
import { KvError, toKvError } from '@base-kv/base'
import { type Consistency, type SnapshotClient, type KeyAt, showText } from '@base-kv/client/internal'
import { type ClientFlags, withClient } from '../client-options.ts'
import { whole } from '../command.ts'
import { escapeText } from '../output/escape.ts'
import { printWarning } from '../output/print-warning.ts'
import { parseFormat, print, rawOutput } from '../output/print.ts'
import { showCount } from '../output/progress.ts'
import {
  bytesOf,
  hasSpan,
  type LiteralFlag,
  METADATA_COLUMNS,
  metadataCells,
  parseTtl,
  showMetadata,
  type SpanFlags,
  spanOf,
} from './key-flags.ts'

export interface ReadFlags extends ClientFlags, LiteralFlag {
  readonly consistency?: string
  readonly metadata?: boolean
}

interface LifetimeFlags {
  readonly ttl?: string
  readonly lease?: string
  readonly keepTtl?: boolean
}

export interface CasFlags extends ClientFlags, LiteralFlag, LifetimeFlags {
  readonly expect?: string
  readonly absent?: boolean
  readonly value: string
}

export async function put(
  key: string,
  value: string | undefined,
  flags: ClientFlags & LiteralFlag & LifetimeFlags & { readonly file?: string },
): Promise<void> {
  const format = parseFormat(flags.output)
  if (value === undefined ? flags.file === undefined && process.stdin.isTTY : flags.file !== undefined)
    throw notOneValue()
  if (value === '-' && !process.stdin.isTTY) printWarning('the value is a dash; to read standard input, omit it')
  const keyBytes = bytesOf(key, flags)
  const ttlMs = flags.ttl === undefined ? undefined : parseTtl(flags.ttl)
  const valueBytes = value === undefined ? await readValue(flags.file ?? '-') : bytesOf(value, flags)
  // `put key $UNSET` in a script must not store an empty value.
  if (value === undefined && flags.file === undefined && valueBytes.length === 0) throw notOneValue()
  const result = await withKeys(flags, async (client) => {
    const lease = flags.lease === undefined ? undefined : await currentLease(client, flags.lease, flags)
    return client.put(keyBytes, valueBytes, { ttlMs, lease, keepTtl: flags.keepTtl })
  })
  if (value?.startsWith('@') && !flags.literal && looksLikeFile(value.slice(1)))
    printWarning(`the text "${value}" was stored; to store the contents of a file, use --file ${value.slice(1)}`)
  // Only for a person: a script that writes binary data would be warned on every call.
  if (process.stderr.isTTY && !flags.literal && /^(?:hex|base64):/.test(value ?? ''))
    printWarning(`the value was decoded to ${valueBytes.length} bytes; add --literal to store it as typed`)
  await print(format, done(result))
}

/** In consul and curl, `@name` reads a file. A value such as `@alice` is ordinary text. */
const looksLikeFile = (name: string): boolean =>
  existsSync(name) || /^(?:-$|[.~]{0,2}\/)|^\S+\.(?:json|ya?ml|txt|conf|pem)$/.test(name)

const notOneValue = (): KvError =>
  new KvError('BadRequest', 'put requires exactly one value', {
    hint: "give it as the second argument ('' for an empty value), with --file, or on standard input",
  })

export async function del(
  key: string | undefined,
  flags: ClientFlags & SpanFlags & { readonly all?: boolean },
): Promise<void> {
  const format = parseFormat(flags.output)
  const { all = false } = flags
  if ((key !== undefined) === (hasSpan(flags) || all)) {
    throw new KvError('BadRequest', 'del requires either a key or a span', {
      hint: 'give a key, --prefix, --start, --end or --all',
    })
  }
  if (key !== undefined) {
    const keyBytes = bytesOf(key, flags)
    return print(format, done(await withKeys(flags, (client) => client.delete(keyBytes))))
  }
  const span = spanOf(flags)
  // An empty prefix is usually an unset shell variable.
  if (!all && (span.prefix?.length === 0 || (!span.prefix && !span.start?.length && !span.end))) {
    throw new KvError('BadRequest', 'an empty prefix or start matches every key', {
      hint: 'add --all if that is intended',
    })
  }
  if (!all && span.start?.length === 0)
    throw new KvError('BadRequest', '--start is empty', { hint: 'omit it to delete from the first key' })
  const deleted = await withKeys(flags, (client) =>
    showCount('deleted', (onProgress) => client.deleteRange({ ...span, all }, { onProgress })),
  )
  await print(format, {
    json: { deleted },
    table: () => `deleted ${deleted} ${deleted === 1 ? 'key' : 'keys'}\n`,
    raw: () => `${deleted}\n`,
  })
}

export async function increment(
  key: string,
  by: string,
  flags: ClientFlags & LiteralFlag & { readonly ttl?: string },
): Promise<void> {
  // Like `get`, prints the bare number unless a format is requested.
  const format = parseFormat(flags.output, 'raw')
  if (!/^[+-]?\d+$/.test(by) || !Number.isSafeInteger(Number(by)))
    throw new KvError('BadRequest', `the delta "${by}" is invalid`, { hint: 'use an integer within ±(2^53 - 1)' })
  const keyBytes = bytesOf(key, flags)
  const ttlMs = flags.ttl === undefined ? undefined : parseTtl(flags.ttl)
  const value = await withKeys(flags, (client) => client.increment(keyBytes, Number(by), { ttlMs }))
  await print(format, { json: { value }, table: () => `${value}\n`, raw: () => `${value}\n` })
}

export async function renew(
  key: string,
  flags: ClientFlags & LiteralFlag & { readonly revision?: string; readonly ttl?: string },
): Promise<void> {
  const format = parseFormat(flags.output)
  const ttlMs = flags.ttl === undefined ? undefined : parseTtl(flags.ttl)
  const revision =
    flags.revision === undefined ? undefined : whole(flags.revision, '--revision', 1, Number.MAX_SAFE_INTEGER)
  await withKeys(flags, async (client) => {
    const lease =
      revision === undefined ? await currentLease(client, key, flags) : { key: bytesOf(key, flags), revision }
    if (!(await client.renew(lease, { ttlMs }))) throw noLease(key)
  })
  await print(format, done())
}

async function currentLease(client: SnapshotClient, key: string, flags: LiteralFlag): Promise<KeyAt> {
  const entry = await reading(() => client.getEntry(bytesOf(key, flags)))
  if (entry?.lease) {
    throw new KvError('LeaseEnded', `key "${key}" has a lease instead of a TTL`, {
      hint: `renew the key of its lease, ${showText(entry.lease.key)}`,
    })
  }
  if (entry?.ttlMs === undefined) throw noLease(key)
  return entry
}

const noLease = (key: string) =>
  new KvError('LeaseEnded', `key "${key}" is absent, has changed or has no TTL`, {
    hint: 'write it with `base-kv put --ttl TIME KEY VALUE`',
  })

/** @throws KvError BadRequest */
export async function readValue(path: string): Promise<Uint8Array> {
  try {
    return path === '-' ? await buffer(process.stdin) : readFileSync(path)
  } catch (cause) {
    throw new KvError('BadRequest', `cannot read "${path}": ${(cause as Error).message}`, {
      hint: 'name a readable file, or - for standard input',
      cause,
    })
  }
}

/** @throws KvError BadRequest */
function writeValue(path: string, value: Uint8Array): void {
  try {
    if (path === '-') process.stdout.write(rawOutput(value))
    else writeFileSync(path, value)
  } catch (cause) {
    throw new KvError('BadRequest', `cannot write "${path}": ${(cause as Error).message}`, {
      hint: 'name a writable file, or - for standard output',
      cause,
    })
  }
}

const done = (result?: object) => ({ json: { ok: true, ...result }, table: () => 'OK\n', raw: () => '' })

export async function get(key: string, flags: ReadFlags & { readonly out?: string }): Promise<void> {
  if (flags.out !== undefined && (flags.output ?? 'raw') !== 'raw') {
    throw new KvError('BadRequest', '--out writes the exact value and takes no output format', { hint: 'remove -o' })
  }
  // Prints the bare value unless a format is requested.
  const format = parseFormat(flags.output, flags.metadata ? undefined : 'raw')
  const consistency = parseConsistency(flags.consistency)
  const keyBytes = bytesOf(key, flags)
  const { value, entry } = await withKeys(flags, (client) =>
    reading(async () => {
      if (!flags.metadata) return { value: await client.get(keyBytes, { consistency }) }
      const found = await client.getEntry(keyBytes, { consistency })
      return { value: found?.value, entry: found }
    }),
  )
  if (value === undefined) {
    throw new KvError('NotFound', `key "${escapeText(showText(keyBytes))}" not found`, {
      hint: '`base-kv scan --keys-only` shows the keys',
    })
  }
  if (flags.out !== undefined) return writeValue(flags.out, value)
  await print(format, {
    json: { key: showText(keyBytes), value: showText(value), ...(entry && showMetadata(entry)) },
    table: async () =>
      (await import('../output/table.ts')).table(
        ['KEY', 'VALUE', ...(entry ? METADATA_COLUMNS : [])],
        [[showText(keyBytes), showText(value), ...(entry ? metadataCells(entry) : [])]],
      ),
    raw: () => Buffer.concat([value, Buffer.from('\n')]),
  })
}

/** Exit code 3 when it did not match: the answer is no. */
export async function cas(key: string, flags: CasFlags): Promise<number> {
  const format = parseFormat(flags.output)
  if ((flags.expect === undefined) === (flags.absent !== true)) {
    throw new KvError('BadRequest', 'cas requires exactly one condition', {
      hint: 'give either --expect VALUE or --absent',
    })
  }
  const keyBytes = bytesOf(key, flags)
  const expect = flags.expect === undefined ? null : bytesOf(flags.expect, flags)
  const value = bytesOf(flags.value, flags)
  const ttlMs = flags.ttl === undefined ? undefined : parseTtl(flags.ttl)
  const result = await withKeys(flags, async (client) => {
    const lease = flags.lease === undefined ? undefined : await currentLease(client, flags.lease, flags)
    return client.compareAndSet(keyBytes, { expect, value }, { ttlMs, lease, keepTtl: flags.keepTtl })
  })
  const current = result.succeeded || result.current === undefined ? null : showText(result.current)
  await print(format, {
    json: result.succeeded ? { succeeded: true } : { succeeded: false, current },
    table: () => (result.succeeded ? 'OK\n' : ''),
    raw: () => '',
  })
  if (result.succeeded) return 0
  const held = current === null ? 'the key does not exist' : `the current value is "${escapeText(current)}"`
  process.stderr.write(`error NOT_MATCHED: nothing was written, ${held}; check the value before retrying\n`)
  return 3
}

/** Exit code 3 means an absent key or another value, so an unknown service is reported as a usage error. */
export async function withKeys<T>(flags: ClientFlags, work: (client: SnapshotClient) => Promise<T>): Promise<T> {
  try {
    return await withClient(flags, work)
  } catch (thrown) {
    const error = toKvError(thrown)
    if (error.code !== 'NotFound') throw error
    throw new KvError('BadRequest', error.message, { hint: error.hint, cause: error })
  }
}

/** A read changes nothing, so a missing response is not an unknown outcome. */
export async function reading<T>(answer: () => Promise<T>): Promise<T> {
  try {
    return await answer()
  } catch (thrown) {
    const error = toKvError(thrown)
    if (error.code !== 'DeadlineExceeded' && error.code !== 'OutcomeUnknown') throw error
    throw new KvError('TryLater', error.message, { hint: 'see `base-kv status`, then retry', cause: error })
  }
}

export function parseConsistency(text: string | undefined): Consistency {
  if (text === undefined || text === 'linearizable' || text === 'lease' || text === 'stale')
    return text ?? 'linearizable'
  throw new KvError('BadRequest', `unknown consistency level "${text}"`, {
    hint: 'choose linearizable, lease or stale',
  })
}
