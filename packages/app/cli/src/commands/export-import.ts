/** `export` and `import`: keys as JSON Lines, streamed in both directions. */
import { createReadStream } from 'node:fs'
import { stat } from 'node:fs/promises'
import { KvError, limits, toKvError } from '@base-kv/base'
import { type KeyValue, type KvClient, showBytes } from '@base-kv/client'
import type { ClientFlags } from '../client-options.ts'
import { parseFormat, print } from '../output/print.ts'
import { reading, withKeys } from './data.ts'
import { bytesField, jsonLine, parseJson, type SpanFlags, spanOf, writeOut } from './key-flags.ts'

const EXAMPLE = '{"key":"a","value":"1"}'
/** A JSON escape takes six characters per byte. */
const LINE_BYTES_MAX = 6 * (limits.keyBytesMax + limits.valueBytesCeiling) + 1024
const CHUNK_KEYS = 1024
const CHUNK_BYTES = 4 * 1024 * 1024

interface Line {
  readonly number: number
  readonly key: Uint8Array
  readonly value: Uint8Array
  readonly ttlMs: number | undefined
}

export async function exportKeys(flags: ClientFlags & SpanFlags): Promise<void> {
  if ((flags.output ?? 'json') !== 'json')
    throw new KvError('BadRequest', 'export always writes JSON Lines', { hint: 'remove -o' })
  const range = { ...spanOf(flags), metadata: true }
  const progress = new Progress('exported')
  await withKeys(flags, (client) =>
    reading(async () => {
      for await (const page of client.scanPages(range)) {
        await writeOut((await Promise.all(page.map((item) => exportLine(client, item)))).join(''))
        progress.add(page.length)
      }
    }),
  ).finally(() => progress.clear())
  process.stderr.write(`${progress.text}\n`)
}

/** A lease cannot move to another cluster, so a leased key is exported with the time that its lease has left. */
async function exportLine(client: KvClient, { key, value, ttlMs, lease }: KeyValue): Promise<string> {
  const leftMs = lease
    ? await client.getEntry(lease.key).then((entry) => (entry?.revision === lease.revision ? entry.ttlMs : 0))
    : ttlMs
  return jsonLine({
    key: showBytes(key),
    value: showBytes(value),
    ...(leftMs !== undefined && { ttlMs: Math.max(leftMs, limits.ttlMinMs) }),
  })
}

export async function importKeys(path: string, flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const progress = new Progress('imported')
  await withKeys(flags, async (client) => {
    try {
      // A file can be read twice, so a malformed one changes nothing.
      if (path !== '-' && (await stat(path).catch(() => null))?.isFile()) {
        let total = 0
        for await (const chunk of readChunks(path)) total += chunk.length
        progress.total = total
      }
      for await (const chunk of readChunks(path)) await writeChunk(client, chunk, progress)
    } catch (thrown) {
      const { code, message, hint } = toKvError(thrown)
      throw new KvError(code, `${message} (${progress.text})`, { hint, cause: thrown })
    } finally {
      progress.clear()
    }
  })
  await print(format, {
    json: { imported: progress.count },
    table: () => `${progress.text}\n`,
    raw: () => `${progress.count}\n`,
  })
}

async function writeChunk(client: KvClient, chunk: readonly Line[], progress: Progress): Promise<void> {
  // The puts run concurrently, so only the last line for a key is sent.
  const lines = [...new Map(chunk.map((line) => [Buffer.from(line.key).toString('latin1'), line])).values()]
  const results = await Promise.all(
    lines.map(({ number, key, value, ttlMs }) =>
      client.put(key, value, { ttlMs }).catch((thrown: unknown) => atLine(number, thrown)),
    ),
  )
  const errors = results.filter((result) => result instanceof KvError)
  progress.add(chunk.length - errors.length)
  if (errors[0]) throw errors[0]
}

async function* readChunks(path: string): AsyncGenerator<Line[]> {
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

function parseLine(text: Uint8Array, number: number): Line | null {
  const json = parseJson(text, EXAMPLE)
  if (json === undefined) return null
  if (typeof json !== 'object' || json === null || Array.isArray(json)) throw badLine('not a JSON object')
  const { key: keyText, value: valueText, ttlMs, ...others } = json as Record<string, unknown> & { ttlMs?: number }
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

function atLine(number: number, cause: unknown): KvError {
  const { code, message, hint } = toKvError(cause)
  return new KvError(code, `line ${number}: ${message}`, { hint, cause })
}

/** On standard error: one updating line on a terminal, otherwise a line every few seconds. */
class Progress {
  count = 0
  total: number | null = null
  readonly #verb: string
  #shownMs = performance.now()

  constructor(verb: string) {
    this.#verb = verb
  }

  get text(): string {
    const ofTotal = this.total === null || this.total === this.count ? '' : ` of ${this.total}`
    return `${this.#verb} ${this.count}${ofTotal} ${(this.total ?? this.count) === 1 ? 'key' : 'keys'}`
  }

  add(count: number): void {
    const { isTTY } = process.stderr
    this.count += count
    if (performance.now() - this.#shownMs < (isTTY ? 200 : 2_000)) return
    this.#shownMs = performance.now()
    this.clear()
    process.stderr.write(isTTY ? this.text : `${this.text}\n`)
  }

  clear(): void {
    if (process.stderr.isTTY) process.stderr.write('\r\x1b[K')
  }
}
