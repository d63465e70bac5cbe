/** JSON records, in an array or one after another. Each becomes the value of the key that one of its fields holds. */
import { parseExact, scalarText } from './exact-json.ts'
import { JsonCursor, type JsonObject } from './json-cursor.ts'
import { invalid, quoted, quotedList, type Reader, textBytes } from './record.ts'

const SHAPE = '--key-field needs an array of objects, or one object per line'

export const readJsonDocuments: Reader = async function* (input, { keyField = '' }) {
  const cursor = new JsonCursor(input)
  let hint = `${SHAPE}; for a table, add --from csv`
  for await (const place of cursor.records()) {
    const record = parseExact(place, (await cursor.object(place, hint)).text)
    const key = scalarText(fieldAt(record, keyField))
    if (key === undefined) throw noKey(place, record, keyField)
    yield { place, key: textBytes(place, key), value: Buffer.from(JSON.stringify(record)) }
    hint = SHAPE
  }
}

const isObject = (json: unknown): json is JsonObject =>
  typeof json === 'object' && json !== null && !Array.isArray(json) && !JSON.isRawJSON(json)

const member = (json: unknown, name: string): unknown =>
  isObject(json) && Object.hasOwn(json, name) ? json[name] : undefined

/** A field whose own name has a dot takes precedence over a nested one. */
const fieldAt = (record: JsonObject, path: string): unknown =>
  Object.hasOwn(record, path) ? record[path] : path.split('.').reduce(member, record)

function noKey(place: string, record: JsonObject, path: string): Error {
  const field = fieldAt(record, path)
  if (field !== undefined) {
    const inner = isObject(field) ? Object.keys(field).map((name) => `${path}.${name}`) : []
    return invalid(
      place,
      `the field ${quoted(path)} is not a string or a number`,
      `correct the record, or give --key-field another field${inner.length > 0 ? `, such as ${quotedList(inner)}` : ''}`,
    )
  }
  return invalid(place, `the record has no field ${quoted(path)}`, missingFieldHint(record, path))
}

function missingFieldHint(record: JsonObject, path: string): string {
  const names = Object.keys(record)
  const hasField = (json: unknown): boolean => member(json, path) !== undefined
  const list = names.find((name) => Array.isArray(record[name]) && hasField(record[name][0]))
  if (list !== undefined) return `if the records are in the array ${quoted(list)}, import only that array`
  if (names.length > 1 && Object.values(record).every(hasField))
    return 'to store each member of this object under its name, replace --key-field with --from json --nested json'
  return `add the field, or give --key-field another one${names.length > 0 ? `; this record has ${quotedList(names)}` : ''}`
}
