/** Splits the input of `import` into the bytes of each record, without holding more than one in memory. */
import { KvError, limits } from '@base-kv/base/internal'

/** A JSON escape takes six characters per byte. */
const RECORD_BYTES_MAX = 6 * (limits.keyBytesMax + limits.valueBytesCeiling) + 1024
const [QUOTE, BACKSLASH, COMMA, OPEN_ARRAY, CLOSE_ARRAY, OPEN_OBJECT, CLOSE_OBJECT] = Buffer.from('"\\,[]{}')
/** In Latin-1, so that a chunk may end within the byte order mark. */
const BLANK_START = /^[\xef\xbb\xbf \t\r\n]*/

export interface Records {
  /** What error messages call a record. */
  readonly unit: 'line' | 'item'
  readonly texts: AsyncIterable<Buffer>
}

/** The input is a JSON array if it starts with `[`, and otherwise JSON Lines. */
export async function splitRecords(input: AsyncIterable<Buffer>): Promise<Records> {
  const chunks = input[Symbol.asyncIterator]()
  let head = Buffer.alloc(0)
  let first = 0
  while (first === head.length && first < RECORD_BYTES_MAX) {
    const next = await chunks.next()
    if (next.done) break
    head = Buffer.concat([head, next.value])
    first += BLANK_START.exec(head.toString('latin1', first))?.[0].length ?? 0
  }
  async function* from(offset: number): AsyncGenerator<Buffer> {
    yield head.subarray(offset)
    yield* { [Symbol.asyncIterator]: () => chunks }
  }
  return head[first] === OPEN_ARRAY
    ? { unit: 'item', texts: splitItems(from(first + 1)) }
    : { unit: 'line', texts: splitLines(from(0)) }
}

/** Unlike node:readline, bounds the line length and leaves invalid UTF-8 detectable. */
async function* splitLines(input: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const pending: Buffer[] = []
  for await (let data of input) {
    for (let end = data.indexOf('\n'); end >= 0; end = data.indexOf('\n')) {
      yield Buffer.concat([...pending.splice(0), data.subarray(0, end)])
      data = data.subarray(end + 1)
    }
    pending.push(data)
    if (bytesOf(pending) > RECORD_BYTES_MAX) throw malformed('the line is too long')
  }
  yield Buffer.concat(pending)
}

/** Finds only where the items end; JSON.parse validates each. @param input what follows the opening bracket */
async function* splitItems(input: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  const pending: Buffer[] = []
  let depth = 1
  let isFirst = true
  let isInString = false
  let isEscaped = false
  for await (const data of input) {
    let start = 0
    for (let at = 0; at < data.length && depth > 0; at++) {
      const byte = data[at]
      if (isEscaped) isEscaped = false
      else if (byte === QUOTE) isInString = !isInString
      else if (isInString) isEscaped = byte === BACKSLASH
      else if (byte === OPEN_ARRAY || byte === OPEN_OBJECT) depth++
      else if (depth > 1) depth -= Number(byte === CLOSE_ARRAY || byte === CLOSE_OBJECT)
      else if (byte === COMMA || byte === CLOSE_ARRAY) {
        const item = Buffer.concat([...pending.splice(0), data.subarray(start, at)])
        start = at + 1
        if (byte === CLOSE_ARRAY) depth = 0
        if (!isBlank(item)) yield item
        else if (depth > 0) throw malformed('the array has an extra comma')
        else if (!isFirst) throw malformed('the array has a trailing comma, which JSON does not allow')
        isFirst = false
      }
    }
    if (depth > 0) pending.push(data.subarray(start))
    else if (!isBlank(data.subarray(start))) throw malformed('text follows the end of the array')
    if (bytesOf(pending) > RECORD_BYTES_MAX) throw malformed('the item is too long')
  }
  if (depth > 0) throw malformed('the JSON array is not closed')
}

const isBlank = (bytes: Buffer): boolean => bytes.every((byte) => ' \t\r\n'.includes(String.fromCharCode(byte)))
const bytesOf = (parts: readonly Buffer[]): number => parts.reduce((sum, { length }) => sum + length, 0)

export const EXAMPLE = '{"key":"a","value":"1"}'

export const malformed = (message: string): KvError =>
  new KvError('BadRequest', message, { hint: `write one object per line, or one array of them, such as ${EXAMPLE}` })
