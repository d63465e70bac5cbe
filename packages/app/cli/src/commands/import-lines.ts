/** Reads and validates the records of `import`: JSON Lines, or the items of a JSON array. */
import { createReadStream } from 'node:fs'
import { coerceQuantity, KvError, limits, toKvError } from '@base-kv/base/internal'
import { bytesField, type LiteralFlag, parseJson } from './key-flags.ts'
import { EXAMPLE, malformed, splitRecords } from './import-records.ts'

const CHUNK_KEYS = 1024
const CHUNK_BYTES = 4 * 1024 * 1024

export interface Line {
  /** Such as `line 3` or `item 3`. */
  readonly place: string
  readonly key: Uint8Array
  readonly value: Uint8Array
  readonly ttlMs: number | undefined
}

/** @throws KvError BadRequest */
export async function* readChunks(path: string, flags: LiteralFlag): AsyncGenerator<Line[]> {
  let chunk: Line[] = []
  let bytes = 0
  let number = 1
  let unit = 'line'
  try {
    const records = await splitRecords(path === '-' ? process.stdin : createReadStream(path))
    unit = records.unit
    for await (const text of records.texts) {
      const line = parseLine(text, `${unit} ${number}`, flags)
      number++
      if (line) chunk.push(line)
      bytes += text.length
      if (chunk.length < CHUNK_KEYS && bytes < CHUNK_BYTES) continue
      yield chunk
      chunk = []
      bytes = 0
    }
  } catch (cause) {
    if (cause instanceof KvError) throw atLine(`${unit} ${number}`, cause)
    throw new KvError('BadRequest', `cannot read "${path}": ${(cause as Error).message}`, {
      hint: 'name a readable file, or - for standard input',
      cause,
    })
  }
  yield chunk
}

function parseLine(text: Buffer, place: string, flags: LiteralFlag): Line | null {
  const json = parseJson(text, EXAMPLE)
  if (json === undefined) return null
  if (typeof json !== 'object' || json === null || Array.isArray(json)) throw malformed('not a JSON object')
  // `scan --metadata` adds `revision` and `lease`. The cluster assigns new revisions.
  const { key: keyText, value: valueText, ttlMs: ttl, revision: _, lease, ...others } = json as Record<string, unknown>
  if (lease != null) {
    throw new KvError('BadRequest', 'a lease cannot be imported', {
      hint: 'use `base-kv export`, which converts it to a TTL',
    })
  }
  const ttlMs = coerceQuantity('ttlMs', ttl ?? undefined) as number | undefined
  const [unknown] = Object.keys(others)
  if (unknown !== undefined) throw malformed(`unknown field "${unknown}"`)
  const key = bytesField(keyText, 'key', flags)
  const value = bytesField(valueText, 'value', flags)
  if (key.length === 0 || key.length > limits.keyBytesMax)
    throw malformed(`a key must have 1 to ${limits.keyBytesMax} bytes`)
  if (value.length > limits.valueBytesCeiling)
    throw malformed(`the value has more than ${limits.valueBytesCeiling} bytes`)
  if (ttlMs !== undefined && !(Number.isInteger(ttlMs) && ttlMs >= limits.ttlMinMs && ttlMs <= limits.ttlMaxMs)) {
    throw malformed(`"ttlMs" must be an integer from ${limits.ttlMinMs} to ${limits.ttlMaxMs}`)
  }
  return { place, key, value, ttlMs }
}

export function atLine(place: string, cause: unknown): KvError {
  const { code, message, hint } = toKvError(cause)
  return new KvError(code, `${place}: ${message}`, { hint, cause })
}
