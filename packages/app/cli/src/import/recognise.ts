/** Finds the format of an input for which `--from` is not given. */
import { JsonCursor } from './json-cursor.ts'
import { CONSUL_FIELDS, ETCD_FIELDS } from './other-stores.ts'
import type { Format, Input, ReadFlags } from './record.ts'

type Found = Pick<ReadFlags, 'delimiter'> & { readonly format: Format }

/** The first match counts. */
const FILE_NAMES: readonly (readonly [RegExp, Found])[] = [
  [/\.csv$/i, { format: 'csv' }],
  [/\.tsv$/i, { format: 'csv', delimiter: 'tab' }],
  [/\.json$/i, { format: 'json' }],
  [/\.env$|^\.env\./i, { format: 'env' }],
]
const OWN_FIELDS = ['key', 'value', 'ttlMs', 'expiresAt', 'revision', 'lease']
const EXPORT_FIELDS = new Set([...OWN_FIELDS, ...CONSUL_FIELDS, ...ETCD_FIELDS])

/** An export is recognised by its content, because all three kinds are usually saved as `.json`. Any other file goes by its name. */
export async function recognise(input: Input, { keyField, nested }: ReadFlags): Promise<Found> {
  const named = FILE_NAMES.find(([pattern]) => pattern.test(input.fileName ?? ''))?.[1]
  if (keyField !== undefined) return named ?? { format: 'jsonl' }
  const cursor = new JsonCursor(input)
  try {
    const isObject = (await cursor.peek()) === '{'
    const format = await exportFormat(cursor, nested)
    if (format) return { format }
    return named && (named.format !== 'json' || isObject) ? named : { format: 'jsonl' }
  } catch (thrown) {
    // A CSV file may start with a bracket without being JSON. Its reader meets any other fault again.
    if (named && named.format !== 'json') return named
    throw thrown
  } finally {
    await cursor.close()
  }
}

/** Tells the exports of etcd, Consul and base-kv apart by the fields of the first object. */
async function exportFormat(cursor: JsonCursor, nested: ReadFlags['nested']): Promise<Format | undefined> {
  await cursor.records().next()
  if ((await cursor.peek()) !== '{') return undefined
  const names = new Set<string>()
  for await (const name of cursor.members()) {
    const next = await cursor.peek()
    if (name === 'kvs' && next === '[') return 'etcd'
    // A single entry of etcd holds base64. The reader of exports refuses it, and says why.
    if (['create_revision', 'mod_revision'].includes(name)) return 'jsonl'
    const isNested = next === '{' || next === '['
    // Without --nested, the json format would refuse this object.
    if (name === 'value' && isNested && names.has('key') && !nested) return 'jsonl'
    // Any other nested value, apart from etcd's header, could be of any size.
    if (!EXPORT_FIELDS.has(name) || (name !== 'header' && isNested)) return undefined
    names.add(name)
    const { text } = await cursor.value(cursor.place)
    if (name === 'header' && next === '{' && /"(?:cluster_id|revision)"/.test(text)) return 'etcd'
  }
  if (!names.has('key') || !names.has('value')) return undefined
  const hasOnly = (fields: readonly string[]): boolean => [...names].every((name) => fields.includes(name))
  if (hasOnly(OWN_FIELDS)) return 'jsonl'
  return names.has('flags') && hasOnly(CONSUL_FIELDS) ? 'consul' : undefined
}
