/** Reads and validates the JSON Lines of `import`. */
import { createReadStream } from 'node:fs'
import { coerceQuantity, KvError, limits, toKvError } from '@base-kv/base/internal'
import { bytesField, parseJson } from './key-flags.ts'

const EXAMPLE = '{"key":"a","value":"1"}'
/** A JSON escape takes six characters per byte. */
const LINE_BYTES_MAX = 6 * (limits.keyBytesMax + limits.valueBytesCeiling) + 1024
const CHUNK_KEYS = 1024
const CHUNK_BYTES = 4 * 1024 * 1024

export interface Line {
  readonly number: number
  readonly key: Uint8Array
  readonly value: Uint8Array
  readonly ttlMs: number | undefined
}

/** @throws KvError BadRequest */
export async function* readChunks(path: string): AsyncGenerator<Line[]> {
  let chunk: Line[] = []
  let bytes = 0
  let number = 1
  try {
    for await (const text of splitLines(path === '-' ? process.stdin : createReadStream(path))) {
      const line = parseLine(text, number)
      number++
      if (line) chunk.push(line)
      bytes += text.length
      if (chunk.length < CHUNK_KEYS && bytes < CHUNK_BYTES) continue
      yield chunk
      chunk = []
      bytes = 0
    }
  } catch (cause) {
    if (cause instanceof KvError) throw atLine(number, cause)
    throw new KvError('BadRequest', `cannot read "${path}": ${(cause as Error).message}`, {
      hint: 'name a readable file, or - for standard input',
      cause,
    })
  }
  yield chunk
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
    if (pending.reduce((sum, { length }) => sum + length, 0) > LINE_BYTES_MAX) throw badLine('the line is too long')
  }
  yield Buffer.concat(pending)
}

function parseLine(text: Buffer, number: number): Line | null {
  if (/^\ufeff?\s*\[/.test(text.toString('utf8', 0, 64))) {
    throw new KvError('BadRequest', 'this is a JSON array, not JSON Lines', {
      hint: "write the file with `base-kv export`, or convert it with `jq -c '.[]'`",
    })
  }
  const json = parseJson(text, EXAMPLE)
  if (json === undefined) return null
  if (typeof json !== 'object' || json === null) throw badLine('not a JSON object')
  // `scan --metadata` adds `revision` and `lease`. The cluster assigns new revisions.
  const { key: keyText, value: valueText, ttlMs: ttl, revision: _, lease, ...others } = json as Record<string, unknown>
  if (lease != null) {
    throw new KvError('BadRequest', 'a lease cannot be imported', {
      hint: 'use `base-kv export`, which converts it to a TTL',
    })
  }
  const ttlMs = coerceQuantity('ttlMs', ttl ?? undefined) as number | undefined
  const [unknown] = Object.keys(others)
  if (unknown !== undefined) throw badLine(`unknown field "${unknown}"`)
  const key = bytesField(keyText, 'key')
  const value = bytesField(valueText, 'value')
  if (key.length === 0 || key.length > limits.keyBytesMax)
    throw badLine(`a key must have 1 to ${limits.keyBytesMax} bytes`)
  if (value.length > limits.valueBytesCeiling)
    throw badLine(`the value has more than ${limits.valueBytesCeiling} bytes`)
  if (ttlMs !== undefined && !(Number.isInteger(ttlMs) && ttlMs >= limits.ttlMinMs && ttlMs <= limits.ttlMaxMs)) {
    throw badLine(`"ttlMs" must be an integer from ${limits.ttlMinMs} to ${limits.ttlMaxMs}`)
  }
  return { number, key, value, ttlMs }
}

const badLine = (message: string) =>
  new KvError('BadRequest', message, { hint: `write one object per line, such as ${EXAMPLE}` })

export function atLine(number: number, cause: unknown): KvError {
  const { code, message, hint } = toKvError(cause)
  return new KvError(code, `line ${number}: ${message}`, { hint, cause })
}
