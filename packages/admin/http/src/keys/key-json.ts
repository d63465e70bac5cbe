/** Keys and values in JSON. */
import { type Static, Type } from '@sinclair/typebox'
import { type KeyValue, parseBytes, showText } from '@base-kv/client/internal'
import { integer, named, record, text } from '../schema.ts'
import { badRequest } from './parameters.ts'

export const bytesText = (what: string) => text(`${what}: UTF-8 text, or \`hex:…\` or \`base64:…\` for arbitrary bytes`)

export const entrySchema = named(
  'Entry',
  record(
    { key: bytesText('The key') },
    {
      value: bytesText('The value'),
      bytes: integer('With `sizes`: the size of the value; absent once the page has read 16 MiB'),
      revision: integer('Rises with each write of the key'),
      ttlMs: integer('Approximate time left, if the key has a TTL'),
      lease: Type.Object({ key: bytesText('The key of the lease'), revision: integer('Its revision') }),
    },
  ),
)

/** @throws KvError BadRequest */
export function fromText(given: string): Uint8Array {
  if (given.isWellFormed()) return parseBytes(given)
  throw badRequest('a key or value contains an unpaired surrogate', 'write binary data with a hex: or base64: prefix')
}

export const entryJson = (
  { key, value, revision, ttlMs, lease }: KeyValue,
  hasValue = true,
): Static<typeof entrySchema> => ({
  key: showText(key),
  ...(hasValue && { value: showText(value) }),
  ...(revision !== undefined && { revision }),
  ...(ttlMs !== undefined && { ttlMs }),
  ...(lease && { lease: { key: showText(lease.key), revision: lease.revision } }),
})
