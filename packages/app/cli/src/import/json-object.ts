/** One JSON object, whose members are the keys and values. */
import { JsonCursor } from './json-cursor.ts'
import { type ImportRecord, invalid, KEY_FIELD_HINT, quoted, type Reader, type ReadFlags, textBytes } from './record.ts'

const DEPTH_MAX = 100
const HINT = `the json format is one object, such as {"a":"1","b":"2"}; ${KEY_FIELD_HINT}; for an export, use --from jsonl, --from etcd or --from consul`

export const readJsonObject: Reader = async function* (input, { nested }) {
  const cursor = new JsonCursor(input)
  await cursor.requireObject(cursor.place, HINT)
  yield* members(cursor, [], nested)
  if ((await cursor.peek()) !== '') throw invalid(cursor.place, 'text follows the end of the object', HINT)
}

async function* members(
  cursor: JsonCursor,
  parents: readonly string[],
  nested: ReadFlags['nested'],
): AsyncGenerator<ImportRecord> {
  if (parents.length > DEPTH_MAX)
    throw invalid(cursor.place, `objects are nested more than ${DEPTH_MAX} deep`, 'use --nested json')
  let isEmpty = true
  for await (const name of cursor.members()) {
    isEmpty = false
    const { place } = cursor
    const path = [...parents, name]
    if (nested === 'flatten' && (await cursor.peek()) === '{') {
      yield* members(cursor, path, nested)
      continue
    }
    const { json, text } = await cursor.value(place)
    if (typeof json === 'object' && !nested) throw notText(place, name, json)
    yield record(place, path, typeof json === 'string' ? json : text)
  }
  if (isEmpty && parents.length > 0) yield record(cursor.place, parents, '{}')
}

const record = (place: string, path: readonly string[], value: string): ImportRecord => ({
  place,
  key: textBytes(place, path.join('/')),
  value: textBytes(place, value),
})

function notText(place: string, name: string, json: object | null): Error {
  const hint = 'add --nested json to store it as JSON text'
  const refusal = (kind: string, advice: string): Error =>
    invalid(place, `the value of ${quoted(name)} is ${kind}`, `${advice}; for a file of records, ${KEY_FIELD_HINT}`)
  if (json === null) return refusal('null', `write "" for an empty value, or ${hint}`)
  if (Array.isArray(json)) return refusal('an array', hint)
  return refusal('an object', `${hint}, or --nested flatten to store each member under its own key`)
}
