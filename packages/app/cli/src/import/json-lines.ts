/** The format of `export`, and the array that `scan -o json` prints. */
import { isUtf8 } from 'node:buffer'
import { bytesField } from '../commands/key-flags.ts'
import { parseExact, scalarText } from './exact-json.ts'
import { JsonCursor } from './json-cursor.ts'
import { atPlace, decodeBase64, invalid, KEY_FIELD_HINT, quoted, type Reader, ttlField } from './record.ts'

const SHAPE = 'write one object per line, or one array of them, such as {"key":"a","value":"1"}'
const OTHER_FORMATS = `${SHAPE}; for another format, add --from csv, --from env or --from json (one object of keys and values)`
const BASE64_WARNING =
  'every value could be base64, but is stored as written; if this is a Consul export, import it again with --from consul (--from jsonl omits this warning)'

export const readJsonLines: Reader = async function* (input, flags, warn) {
  const cursor = new JsonCursor(input)
  let hint = OTHER_FORMATS
  // Without its flags, a Consul export has the same fields as this format, so only the user can tell them apart.
  let mayBeConsul = flags.from === undefined
  const isArray = (await cursor.peek()) === '['
  let firstValuePlace: string | undefined
  for await (const place of cursor.records()) {
    const { json, text } = await cursor.object(place, hint)
    // `scan --metadata` adds `revision` and `lease`. The cluster assigns new revisions.
    const { key, value, ttlMs, expiresAt, revision, lease, ...others } = json
    const [unknown] = Object.keys(others)
    if (unknown !== undefined)
      throw invalid(place, `unknown field ${quoted(unknown)}`, foreignHint(others) ?? `${KEY_FIELD_HINT}, or ${hint}`)
    if (value === null) throw invalid(place, '"value" is null', 'write "" for an empty value, or "null" for that text')
    const exact = typeof key === 'string' && typeof value === 'string' ? json : parseExact(place, text)
    if (lease != null)
      throw invalid(place, 'a lease cannot be imported', 'use `base-kv export`, which converts it to a TTL')
    const bytes = (field: unknown, name: string): Uint8Array => {
      try {
        return bytesField(field, name, flags)
      } catch (cause) {
        throw atPlace(place, cause)
      }
    }
    yield {
      place,
      key: bytes(scalarText(exact.key) ?? key, 'key'),
      value: bytes(typeof value === 'string' ? value : JSON.stringify(exact.value), 'value'),
      ttlMs: ttlField(place, ttlMs),
      expiresAtMs: deadlineField(place, expiresAt),
    }
    hint = SHAPE
    mayBeConsul &&=
      ttlMs === undefined && expiresAt === undefined && revision === undefined && mayBeEncoded(value, isArray)
    if (value !== '') firstValuePlace ??= place
  }
  if (mayBeConsul && firstValuePlace) warn(firstValuePlace, BASE64_WARNING)
}

function deadlineField(place: string, field: unknown): number | undefined {
  if (field == null) return undefined
  // Without an offset, the time would depend on this machine's time zone.
  const deadlineMs = typeof field === 'string' && /T.*(Z|[+-]\d\d:\d\d)$/.test(field) ? Date.parse(field) : Number.NaN
  if (!Number.isNaN(deadlineMs)) return deadlineMs
  throw invalid(
    place,
    '"expiresAt" must be a time such as "2030-01-31T12:00:00Z"',
    'omit it for a key without a deadline',
  )
}

/** Consul writes an array. In the lines that `export` writes, text such as `true` or `5432` is base64 only by chance. */
function mayBeEncoded(value: unknown, isArray: boolean): boolean {
  const bytes = decodeBase64(value)
  return bytes !== undefined && (isArray || isUtf8(bytes))
}

/** A user who only removed the unknown fields of these records would store their base64 text. */
function foreignHint(fields: object): string | undefined {
  if ('mod_revision' in fields || 'kvs' in fields)
    return "this looks like etcd's base64 data; import the unchanged output of `etcdctl get -w json` on its own"
  if ('flags' in fields || 'ModifyIndex' in fields)
    return "this looks like Consul's base64 data; import the unchanged output of `consul kv export` on its own, with --from consul"
  return undefined
}
