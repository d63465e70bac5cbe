/** Flags and output that the data commands share. */
import { compareKeys, KvError, limits, parseDurationMs, refuseDuplicateFields, toKvError } from '@base-kv/base'
import { checkScan, type KeyMetadata, type KeySpan, parseBytes, showText } from '@base-kv/client/internal'
import { escapeOutput } from '../output/escape.ts'
import { printWarning } from '../output/print-warning.ts'
import { outputFailure } from '../output/standard-output.ts'

export interface LiteralFlag {
  readonly literal?: boolean
}

/**
 * Decodes a `hex:` or `base64:` prefix, unless --literal is given.
 * @throws KvError BadRequest
 */
export function bytesOf(text: string, { literal }: LiteralFlag): Uint8Array {
  if (literal) return Buffer.from(text)
  try {
    return parseBytes(text)
  } catch (cause) {
    const { code, message, hint } = toKvError(cause)
    throw new KvError(code, message, { hint: `${hint}, or add --literal if it is text`, cause })
  }
}

export interface SpanFlags extends LiteralFlag {
  readonly prefix?: string
  readonly start?: string
  readonly end?: string
}

/** Warns if no key can match, as with swapped bounds or with `--end "$UNSET"`. */
export function spanOf({ prefix, start, end, ...flags }: SpanFlags): KeySpan {
  const given = {
    ...(prefix !== undefined && { prefix: bytesOf(prefix, flags) }),
    ...(start !== undefined && { start: bytesOf(start, flags) }),
    ...(end !== undefined && { end: bytesOf(end, flags) }),
  }
  const { span } = checkScan(given)
  if (span.end && compareKeys(span.start ?? new Uint8Array(), span.end) >= 0) {
    const rule = prefix === undefined ? '--end must sort after --start' : '--start and --end exclude the whole prefix'
    printWarning(`no key can match: ${end === '' ? '--end is empty' : rule}`)
  }
  return given
}

export const hasSpan = ({ prefix, start, end }: SpanFlags): boolean => (prefix ?? start ?? end) !== undefined

/**
 * A plain number means seconds.
 * @throws KvError BadRequest
 */
export function parseTtl(text: string, flag = '--ttl'): number {
  const ttlMs = parseDurationMs(text, 's') ?? Number.NaN
  if (ttlMs >= limits.ttlMinMs && ttlMs <= limits.ttlMaxMs) return ttlMs
  throw new KvError('BadRequest', `${flag} ${text} is invalid`, {
    hint: 'use a time such as 30s, 1h30m or 7d, from 1s to ten years',
  })
}

export const showMetadata = ({ revision, ttlMs, lease }: Partial<KeyMetadata>) => ({
  revision: revision ?? null,
  ttlMs: ttlMs ?? null,
  lease: lease ? { key: showText(lease.key), revision: lease.revision } : null,
})

export const METADATA_COLUMNS = ['REVISION', 'TTL', 'LEASE']

export const metadataCells = ({ revision, ttlMs, lease }: Partial<KeyMetadata>): string[] => [
  String(revision ?? '-'),
  ttlMs === undefined ? '-' : `${Math.ceil(ttlMs / 1_000)}s`,
  lease ? showText(lease.key) : '-',
]

export const jsonLine = (json: unknown): string => `${escapeOutput(JSON.stringify(json))}\n`

/** Resolves once the reader of standard output has room for more, and rejects if it has exited. */
export const writeOut = (output: string | Uint8Array): Promise<void> =>
  new Promise((resolve, reject) =>
    process.stdout.write(output, (error) => (error ? reject(outputFailure(error)) : resolve())),
  )

/**
 * Like `bytesOf`, for a JSON field, which may have any type.
 * @throws KvError BadRequest
 */
export function bytesField(value: unknown, name: string, flags: LiteralFlag): Uint8Array {
  if (typeof value === 'string' && value.isWellFormed()) return bytesOf(value, flags)
  if (value === undefined) throw new KvError('BadRequest', `"${name}" is missing`, { hint: 'add it, as a string' })
  if (typeof value !== 'string') {
    throw new KvError('BadRequest', `"${name}" is not a string`, {
      hint: typeof value === 'object' && value ? 'encode the JSON as a string' : 'put it in quotes',
    })
  }
  throw new KvError('BadRequest', `"${name}" must be a string of valid Unicode`, {
    hint: 'write binary data with a hex: or base64: prefix',
  })
}

const utf8 = new TextDecoder('utf-8', { fatal: true })

/**
 * Skips a byte order mark.
 * @returns undefined for blank input
 * @throws KvError BadRequest
 */
export function parseJson(
  bytes: Uint8Array,
  example: string,
  revive?: (name: string, value: unknown) => unknown,
): unknown {
  try {
    const text = utf8.decode(bytes)
    if (text.trim() === '') return undefined
    const parsed: unknown = JSON.parse(text, revive)
    refuseDuplicateFields(text)
    return parsed
  } catch (cause) {
    if (cause instanceof KvError) throw cause
    throw new KvError('BadRequest', `invalid JSON: ${(cause as Error).message}`, {
      hint: `expected UTF-8 text such as ${example}`,
      cause,
    })
  }
}
