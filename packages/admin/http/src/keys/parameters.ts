/** The key and the query parameters of a request. An unknown or repeated parameter is refused: it could be a condition. */
import { KvError, nearest, parseDurationMs } from '@base-kv/base'
import { type Consistency, type KeySpan, parseBytes } from '@base-kv/client/internal'

export const parametersAbout = {
  key: 'A key: UTF-8 text, or `hex:…` or `base64:…` for arbitrary bytes.',
  prefix: 'Only keys with this prefix.',
  start: 'First key, inclusive.',
  end: 'Last key, exclusive.',
  limit: 'Keys per page: 1 to 4,096, default 1,000. A page of large values has fewer.',
  cursor: 'Continues after the page or event that had this cursor.',
  keys_only: 'Omit values.',
  reverse: 'List in descending order.',
  delimiter:
    'Group the keys that have this text after the prefix, usually `/`, into `folders`. Each counts once in `limit`.',
  sizes: 'With `delimiter`: measure values and folders, up to a bound. A page then has at most 100 keys and folders.',
  recurse: 'Delete every key that begins with the given one. Not atomic, and a repeat is executed again.',
  all: 'With `recurse` and an empty key: delete every key.',
  consistency: 'linearizable (default), lease or stale.',
  snapshot: 'The ID of a snapshot, from POST /snapshot. The keys must lie within its span.',
  max_age: 'The snapshot ends at this age, written like `ttl`. Default 5m; at most 24h.',
  ttl: 'Delete the key after this time, such as 30s or 1h30m; at least 1s. A plain number means seconds.',
  ttl_ms: 'The TTL as a whole number of milliseconds; `ttl` takes units.',
  keep_ttl: 'Keep the TTL or lease of the key, without restarting it.',
  lease: 'Delete the key once this other key, which has a TTL, expires or changes.',
  lease_revision: 'The revision of that key. Default: its present one.',
  initial: 'First send the existing keys.',
  boundaries: 'Also send `boundary` events, which say which changes form whole batches and transactions.',
  full_ids: 'Use whole cursors as event IDs, however long they are.',
  keep: 'How long the watch can be resumed after it ends, written like `ttl`. Default 1h.',
} as const

export type ParameterName = keyof typeof parametersAbout

export const KEY_PATH = '/kv/:key'
const KEY_PREFIX = '/kv/'

/** The router would reject a key that is not UTF-8, and split one with slashes. So it never sees the key. */
export function hideKey(url: string): string {
  if (!url.startsWith(KEY_PREFIX)) return url
  const at = url.indexOf('?')
  return at < 0 ? KEY_PATH : KEY_PATH + url.slice(at)
}

export class Parameters {
  readonly #path: string
  readonly #values = new Map<string, Buffer>()

  /**
   * @param url as the client sent it
   * @throws KvError BadRequest
   */
  constructor(url: string, accepted: readonly ParameterName[]) {
    const at = url.indexOf('?')
    this.#path = at < 0 ? url : url.slice(0, at)
    for (const pair of at < 0
      ? []
      : url
          .slice(at + 1)
          .replaceAll('+', ' ')
          .split('&')) {
      const [, given = '', value = ''] = /^([^=]*)=?(.*)$/s.exec(pair) ?? []
      const name = given.replaceAll('-', '_')
      if (pair === '' || name === 'req_id') continue
      if (!accepted.some((one) => one === name)) {
        const meant = nearest(name, accepted)
        const hint = meant ? `did you mean ${meant}?` : `accepted parameters: ${[...accepted, 'req_id'].join(', ')}`
        throw badRequest(`unknown query parameter "${given}"`, hint)
      }
      if (this.#values.has(name)) throw badRequest(`${name} is given twice`, 'send it once')
      this.#values.set(name, percentDecode(value))
    }
  }

  /** From the path, or else from `key`: clients remove `.` and `..` from a path. */
  get key(): Uint8Array {
    const key = this.keyOrEmpty
    if (key.length > 0 || this.#values.has('key')) return key
    throw badRequest('the key is empty', 'use /kv/KEY, or GET /kv to list keys')
  }

  get keyOrEmpty(): Uint8Array {
    // The router also accepts an absolute URL, and escapes in the prefix.
    if (!this.#path.startsWith(KEY_PREFIX)) throw badRequest('the path is not in its usual form', 'use /kv/KEY')
    const inPath = percentDecode(this.#path.slice(KEY_PREFIX.length))
    const inQuery = this.bytes('key')
    if (inPath.length > 0 && inQuery) throw badRequest('the key is given twice', 'use /kv/KEY or /kv/?key=KEY')
    return inQuery ?? inPath
  }

  get span(): KeySpan {
    const prefix = this.bytes('prefix')
    const start = this.bytes('start')
    const end = this.bytes('end')
    if (end?.length === 0) throw badRequest('end is empty, so no key can match', 'omit it for no upper bound')
    return { ...(prefix && { prefix }), ...(start && { start }), ...(end && { end }) }
  }

  /** The client library checks the word. */
  get consistency(): Consistency {
    return (this.text('consistency') ?? 'linearizable') as Consistency
  }

  /** The path and the parameters, whatever their order and escapes. */
  canonical(): string[] {
    const pairs = [...this.#values].map(([name, value]) => `${name}=${value.toString('hex')}`)
    return [percentDecode(this.#path).toString('hex'), ...pairs.toSorted()]
  }

  text(name: ParameterName): string | undefined {
    return this.#values.get(name)?.toString()
  }

  bytes(name: ParameterName): Uint8Array | undefined {
    const value = this.#values.get(name)
    return value && /^(hex|base64):/.test(value.toString('latin1', 0, 7)) ? parseBytes(value.toString()) : value
  }

  integer(name: ParameterName): number | undefined {
    const text = this.text(name)
    if (text === undefined || /^\d{1,16}$/.test(text)) return text === undefined ? undefined : Number(text)
    throw badRequest(`${name} is not a whole number`, parametersAbout[name])
  }

  durationMs(name: ParameterName): number | undefined {
    const text = this.text(name)
    const ms = text === undefined ? undefined : parseDurationMs(text, 's')
    if (text === undefined || ms !== undefined) return ms
    throw badRequest(`${name} is not a duration`, parametersAbout[name])
  }

  flag(name: ParameterName): boolean {
    const text = this.text(name) ?? 'false'
    if (/^(|1|true|0|false)$/i.test(text)) return /^(|1|true)$/i.test(text)
    throw badRequest(`${name} is not true or false`, parametersAbout[name])
  }
}

/** Node decodes the request line as Latin-1. */
function percentDecode(text: string): Buffer {
  if (/%(?![\da-f]{2})/i.test(text)) throw badRequest('the URL has an invalid percent escape', 'write % as %25')
  return Buffer.from(
    text.replaceAll(/%(..)/g, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16))),
    'latin1',
  )
}

export const badRequest = (message: string, hint: string): KvError => new KvError('BadRequest', message, { hint })
