/** The format of `export`, and the array that `scan -o json` prints. */
import { bytesField } from '../commands/key-flags.ts'
import { JsonCursor } from './json-cursor.ts'
import { atPlace, invalid, quoted, type Reader, ttlField } from './record.ts'

const SHAPE = 'write one object per line, or one array of them, such as {"key":"a","value":"1"}'
const OTHER_FORMATS = `${SHAPE}; for another format, add --from csv, --from env or --from json (one object of keys and values)`

export const readJsonLines: Reader = async function* (input, flags) {
  const cursor = new JsonCursor(input)
  let hint = OTHER_FORMATS
  for await (const place of cursor.records()) {
    // `scan --metadata` adds `revision` and `lease`. The cluster assigns new revisions.
    const { key, value, ttlMs, revision: _, lease, ...others } = await cursor.object(place, hint)
    const [unknown] = Object.keys(others)
    if (unknown !== undefined) throw invalid(place, `unknown field ${quoted(unknown)}`, foreignHint(others) ?? hint)
    if (lease != null)
      throw invalid(place, 'a lease cannot be imported', 'use `base-kv export`, which converts it to a TTL')
    const bytes = (field: unknown, name: string): Uint8Array => {
      try {
        return bytesField(field, name, flags)
      } catch (cause) {
        throw atPlace(place, cause)
      }
    }
    yield { place, key: bytes(key, 'key'), value: bytes(value, 'value'), ttlMs: ttlField(place, ttlMs) }
    hint = SHAPE
  }
}

/** A user who only removed the unknown fields of these records would store their base64 text. */
function foreignHint(fields: object): string | undefined {
  if ('mod_revision' in fields || 'kvs' in fields)
    return "this looks like etcd's base64 data; import the unchanged output of `etcdctl get -w json` on its own"
  if ('flags' in fields || 'ModifyIndex' in fields)
    return "this looks like Consul's base64 data; import the unchanged output of `consul kv export` on its own"
  return undefined
}
