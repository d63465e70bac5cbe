/** The output of `etcdctl get -w json` and of `consul kv export`. */
import { KvError, toKvError } from '@base-kv/base'
import { parseTtl } from '../commands/key-flags.ts'
import { JsonCursor } from './json-cursor.ts'
import { decodeBase64, type ImportRecord, invalid, quoted, type Reader, textBytes } from './record.ts'

const ETCD_HINT = 'import the unchanged output of `etcdctl get --prefix "" -w json`'
const CONSUL_HINT = 'import the unchanged output of `consul kv export`'
const ETCD_KEY_FIELDS = ['key', 'value', 'lease', 'create_revision', 'mod_revision', 'version']
export const ETCD_FIELDS: readonly string[] = ['header', 'kvs', 'more', 'count']
export const CONSUL_FIELDS: readonly string[] = ['key', 'value', 'flags', 'namespace', 'partition']

export const readEtcd: Reader = async function* (input, { leased, emptyValues }, warn) {
  const leaseTtlMs = parseLeased(leased)
  const cursor = new JsonCursor(input)
  // The output of several commands may be appended to one file.
  do {
    for await (const { hasLease, ...record } of etcdResponse(cursor, emptyValues ?? false)) {
      if (!hasLease) yield record
      else if (leased === 'skip') warn(record.place, 'a key with a lease is skipped')
      else if (leased !== undefined) yield { ...record, ttlMs: leaseTtlMs }
      else {
        throw invalid(
          record.place,
          `the key ${quoted(Buffer.from(record.key).toString())} has a lease, and etcd's export does not say when it expires`,
          'add --leased skip, --leased permanent, or a TTL such as --leased 60s',
        )
      }
    }
  } while ((await cursor.peek()) !== '')
}

function parseLeased(text: string | undefined): number | undefined {
  if (text === undefined || text === 'skip' || text === 'permanent') return undefined
  try {
    return parseTtl(text, '--leased')
  } catch (cause) {
    const { code, message, hint } = toKvError(cause)
    throw new KvError(code, message, { hint: `choose skip or permanent, or ${hint}`, cause })
  }
}

/** etcd omits every field that is empty, zero or false. */
async function* etcdResponse(
  cursor: JsonCursor,
  allowsEmptyValues: boolean,
): AsyncGenerator<ImportRecord & { readonly hasLease: boolean }> {
  if ((await cursor.peek()) !== '{') throw invalid(cursor.place, 'not an etcd export', ETCD_HINT)
  const start = cursor.place
  const summary: Record<string, unknown> = {}
  let keys = 0
  let hasValue = false
  for await (const name of cursor.members()) {
    refuseUnknown(cursor.place, [name], ETCD_FIELDS, ETCD_HINT)
    if (name !== 'kvs') {
      summary[name] = (await cursor.value(cursor.place)).json
      continue
    }
    for await (const place of cursor.items()) {
      const { json: fields } = await cursor.object(place, ETCD_HINT)
      refuseUnknown(place, Object.keys(fields), ETCD_KEY_FIELDS, ETCD_HINT)
      const key = base64Field(place, 'key', fields.key, ETCD_HINT)
      const value = base64Field(place, 'value', fields.value ?? '', ETCD_HINT)
      keys++
      hasValue ||= value.length > 0
      yield { place, key, value, hasLease: Number(fields.lease ?? 0) !== 0 }
    }
  }
  const count = Number(summary.count ?? 0)
  if (summary.more || (keys === 0 && count > 0)) {
    const share = count > keys ? `${keys} of ${count}` : 'some of the'
    throw invalid(start, `the etcd export holds only ${share} keys`, 'export again without --limit or --count-only')
  }
  if (keys > 0 && !hasValue && !allowsEmptyValues) {
    throw invalid(
      start,
      'no key in the etcd export has a value',
      'export again without --keys-only, or add --empty-values if all values really are empty',
    )
  }
}

export const readConsul: Reader = async function* (input, _flags, warn) {
  const cursor = new JsonCursor(input)
  if ((await cursor.peek()) === '') throw invalid(cursor.place, 'not a Consul export', CONSUL_HINT)
  let firstScope: string | undefined
  for await (const place of cursor.records()) {
    const { json: fields } = await cursor.object(place, CONSUL_HINT)
    refuseUnknown(place, Object.keys(fields), CONSUL_FIELDS, CONSUL_HINT)
    const { key, value, flags, partition = 'default', namespace = 'default' } = fields
    if (typeof key !== 'string') throw invalid(place, '"key" is missing or not a string', CONSUL_HINT)
    const scope = JSON.stringify([partition, namespace])
    firstScope ??= scope
    if (scope !== firstScope) {
      throw invalid(
        place,
        'the Consul export has several namespaces or partitions, whose keys could overwrite each other',
        'export one at a time',
      )
    }
    if (Number(flags ?? 0) !== 0) warn(place, 'the key is imported without its Consul flags')
    yield {
      place,
      key: textBytes(place, key),
      value: base64Field(place, 'value', value === null ? '' : value, CONSUL_HINT),
    }
  }
}

function refuseUnknown(place: string, names: readonly string[], known: readonly string[], hint: string): void {
  const unknown = names.find((name) => !known.includes(name))
  if (unknown !== undefined) throw invalid(place, `unknown field ${quoted(unknown)}`, hint)
}

function base64Field(place: string, name: string, field: unknown, hint: string): Uint8Array {
  const bytes = decodeBase64(field)
  if (bytes) return bytes
  throw invalid(place, `"${name}" is ${field === undefined ? 'missing' : 'not base64'}`, hint)
}
