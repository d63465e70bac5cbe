/**
 * Dumps a diverged replica's data before it is replaced, since that is the only evidence of the fault. Each dump is a
 * text file with one line per key, and is deleted after a day.
 */
import { createWriteStream } from 'node:fs'
import { mkdir, readdir, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { KvError, type Log, type RangeId, type ReplicaId, type Timers } from '@base-kv/base'
import type { RangeData } from './data/data-port.ts'

const HOUR_MS = 3_600_000
const KEPT_MS = 24 * HOUR_MS
/** Estimated size of a hexadecimal line relative to its pair. */
const TEXT_FACTOR = 3

export interface QuarantineDeps {
  readonly timers: Timers
  readonly log: Log
  /** Disk space that a dump may use. */
  readonly spareBytes: () => number
}

export class Quarantine {
  readonly #folder: string
  readonly #deps: QuarantineDeps
  #cancel: (() => void) | null = null

  constructor(directory: string, deps: QuarantineDeps) {
    this.#folder = join(directory, 'aside')
    this.#deps = deps
  }

  /** Deletes expired dumps, now and every hour. */
  async start(): Promise<void> {
    for (const name of await readdir(this.#folder).catch(() => [])) {
      const file = join(this.#folder, name)
      if (Date.now() - (await stat(file)).mtimeMs > KEPT_MS) await rm(file, { force: true })
    }
    this.#cancel = this.#deps.timers.after(HOUR_MS, () => {
      this.start().catch((thrown: unknown) =>
        this.#deps.log.warn('cannot list quarantined data', { error: String(thrown) }),
      )
    })
  }

  stop(): void {
    this.#cancel?.()
  }

  /** Best effort, so that it never blocks a replacement: without space, or on an error, nothing is kept. */
  async keep(data: RangeData, replica: ReplicaId): Promise<void> {
    const { log, spareBytes } = this.#deps
    const { range } = data
    const file = join(this.#folder, `${range}-${replica}-${data.record.applied.index}.txt`)
    try {
      const bytes = TEXT_FACTOR * (await data.approximateBytes())
      if (bytes > spareBytes()) {
        log.warn("not enough space to quarantine a replica's data", { range, bytes })
        return
      }
      await mkdir(this.#folder, { recursive: true })
      await pipeline(Readable.from(withinSpace(linesOf(data, range, replica), spareBytes)), createWriteStream(file))
      log.warn("quarantined a replica's data", { range, file })
    } catch (thrown) {
      log.warn("cannot quarantine a replica's data", { range, error: String(thrown) })
      await rm(file, { force: true })
    }
  }
}

/** The estimate is too low for data that compresses well, and other dumps may use the same space. */
async function* withinSpace(texts: AsyncIterable<string>, spareBytes: () => number): AsyncGenerator<string> {
  let leftBytes = Number.POSITIVE_INFINITY
  for await (const text of texts) {
    leftBytes = Math.min(leftBytes, spareBytes()) - text.length
    if (leftBytes < 0) throw new KvError('NoSpace', 'the disk has too little space for the dump')
    yield text
  }
}

async function* linesOf(data: RangeData, range: RangeId, replica: ReplicaId): AsyncGenerator<string> {
  const hex = (bytes: Uint8Array): string => `hex:${bytes.toHex()}`
  await using view = data.readView()
  yield `# range ${range}, replica ${replica}, applied up to entry ${view.record.applied.index}: key, value\n`
  await using iterator = view.scan('user', { start: null, end: null })
  for (let page = await iterator.next(); page.length > 0; page = await iterator.next()) {
    yield page.map(([key, value]) => `${hex(key)} ${hex(value)}\n`).join('')
  }
}
