/** A seeded workload for the journal, and the checks that journal.test.ts and journal.long.test.ts run with many seeds. */
import { cp, readdir, stat, truncate } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { expect } from '@jest/globals'
import { Journal, type JournalOptions } from '../src/journal/journal.ts'
import type { Pair } from '../src/engine.ts'
import { memoryEngine, type LogBatch, type LogEngine } from '../src/index.ts'
import { entryKey } from '../src/log/log-keys.ts'
import { pairs } from '../src/log/log-recovery.ts'
import { bytes, seededRandom, temporaryFolder, text } from './fixtures.ts'

const SEGMENT_BYTES = 4 * 1024
const WASTE_MIN = 4 * SEGMENT_BYTES
/** Slightly more than a load of a thousand batches produces. */
const LOGS_MAX = 400
const EVERYTHING = { start: Buffer.of(0), end: Buffer.of(0xff) }

export const openSmall = (directory: string, options: Partial<JournalOptions> = {}): Promise<Journal> =>
  Journal.open({ directory, segmentBytes: SEGMENT_BYTES, wasteMin: WASTE_MIN, ...options })

export async function contents(engine: LogEngine): Promise<string[]> {
  await using view = engine.readView()
  const found: string[] = []
  for await (const [key, value] of pairs(view, EVERYTHING)) found.push(lineOf([key, value]))
  return found
}

const lineOf = ([key, value]: Pair): string =>
  `${Buffer.from(key).toString('hex')}=${Buffer.from(value).toString('hex')}`

/** The entries of logs 1 to `count` in order, as read at startup. */
export async function logsTogether(engine: LogEngine, count: number): Promise<string[]> {
  await using view = engine.readView()
  const logs = Array.from({ length: count }, (): string[] => [])
  const slices = logs.map((_, at) => ({ start: entryKey(at + 1, 0), end: entryKey(at + 2, 0) }))
  for await (const parts of view.together(slices))
    for (const { slice, pairs: some } of parts) logs[slice]?.push(...some.map(lineOf))
  return logs.flat()
}

export async function logsAlone(engine: LogEngine, count: number): Promise<string[]> {
  await using view = engine.readView()
  const found: string[] = []
  for await (const pair of pairs(view, { start: entryKey(1, 0), end: entryKey(count + 1, 0) })) found.push(lineOf(pair))
  return found
}

/** Applies the same random appends, truncations, compactions, deletions and record changes to both batches. */
export class Load {
  readonly #below: (below: number) => number
  #logs: { id: number; from: number; to: number }[] = []
  #nextId = 1

  constructor(seed: number) {
    this.#below = seededRandom(seed)
  }

  fill(batches: readonly LogBatch[]): void {
    const below = this.#below
    const put = (key: Uint8Array, value: Uint8Array) => batches.forEach((batch) => batch.put(key, value))
    while (this.#logs.length < 5) this.#logs.push({ id: this.#nextId++, from: 1, to: 0 })
    for (let i = 0; i <= below(4); i++) {
      // The first log hardly ever changes: its entries would keep the oldest file for ever.
      const log = this.#logs[below(10) === 0 ? 0 : 1 + below(4)] as { id: number; from: number; to: number }
      const drop = (from: number, to: number) => batches.forEach((batch) => batch.delEntries(log.id, from, to))
      const what = below(20)
      if (what === 0 && log.to > log.from) {
        const from = log.from + 1 + below(log.to - log.from)
        drop(from, log.to)
        log.to = from - 1
      } else if (what < 4 && log.to > log.from) {
        const to = log.from + below(log.to - log.from)
        drop(log.from, to)
        log.from = to + 1
      } else if (what === 4 && log.id !== this.#logs[0]?.id) {
        drop(log.from, log.to)
        this.#logs = this.#logs.filter((one) => one !== log)
        break
      } else {
        // Some are long runs of zeros, as a power cut leaves them.
        const entry = () => (below(30) === 0 ? Buffer.alloc(1200) : Buffer.alloc(14 + below(120), log.to))
        for (let n = 1 + below(6); n > 0; n--) put(entryKey(log.id, ++log.to), entry())
      }
    }
    const key = bytes(`r${below(12)}`)
    if (below(5) === 0) batches.forEach((batch) => batch.del(key))
    else put(key, Buffer.alloc(20 + below(2), below(256)))
  }
}

export async function write(journal: Journal, load: Load, batches = 1): Promise<void> {
  for (let i = 0; i < batches; i++) {
    const batch = journal.batch()
    load.fill([batch])
    await batch.write()
  }
}

export interface File {
  readonly path: string
  readonly size: number
}

export async function filesOf(directory: string): Promise<File[]> {
  const paths = (await readdir(directory)).sort().map((name) => join(directory, name))
  return Promise.all(paths.map(async (path) => ({ path, size: (await stat(path)).size })))
}

/** Writes a thousand batches with twenty restarts, and compares the journal with a map. */
export async function checkAgainstModel(seed: number): Promise<void> {
  await using folder = await temporaryFolder()
  const model = memoryEngine()
  const load = new Load(seed)
  let journal = await openSmall(folder.path)
  for (let written = 1; written <= 1000; written++) {
    const batches = [journal.batch(), (model as LogEngine).batch()]
    load.fill(batches)
    for (const batch of batches) await batch.write({ sync: true })
    if (written % 50 !== 0) continue
    const expected = await contents(model)
    expect(await contents(journal)).toEqual(expected)
    await journal.close()
    journal = await openSmall(folder.path)
    expect(journal.corruptions).toEqual([])
    expect(await contents(journal)).toEqual(expected)
    // Entries that were moved to newer files lie in another order than their logs have them.
    expect(await logsTogether(journal, LOGS_MAX)).toEqual(await logsAlone(model, LOGS_MAX))
    const bytesOfAll = expected.reduce((sum, pair) => sum + pair.length / 2, 0)
    const size = (await filesOf(folder.path)).reduce((sum, file) => sum + file.size, 0)
    expect(size).toBeLessThan(3 * bytesOfAll + WASTE_MIN + 6 * SEGMENT_BYTES)
  }
  await journal.close()
}

/** Writes `batches` batches, and tears the next one at every 37th byte, with and without trailing zeros. */
export async function checkTornWrite(batches: number): Promise<void> {
  await using folder = await temporaryFolder()
  const [origin, unwritten] = [join(folder.path, 'origin'), join(folder.path, 'unwritten')]
  const load = new Load(batches)
  let journal = await openSmall(origin)
  await write(journal, load, batches)
  const before = await contents(journal)
  // Until then files may still go.
  await journal.close()
  await cp(origin, unwritten, { recursive: true })
  journal = await openSmall(origin)
  await write(journal, load)
  const after = await contents(journal)
  await journal.close()
  const newest = (await filesOf(origin)).at(-1) as File
  const name = basename(newest.path)
  const from = (await filesOf(unwritten)).find(({ path }) => basename(path) === name)?.size ?? 0
  for (let size = from; size <= newest.size; size += size === newest.size ? 1 : Math.min(37, newest.size - size)) {
    for (const zeros of [false, true]) {
      const directory = join(folder.path, `${size}-${zeros}`)
      await cp(unwritten, directory, { recursive: true })
      await cp(newest.path, join(directory, name))
      // A power cut tears at a sector boundary; a process crash tears anywhere.
      await truncate(join(directory, name), zeros && size < newest.size ? Math.max(from, size - (size % 512)) : size)
      if (zeros) await truncate(join(directory, name), newest.size + 1024)
      let crashed = await openSmall(directory)
      expect({ size, corruptions: crashed.corruptions }).toEqual({ size, corruptions: [] })
      expect(await contents(crashed)).toEqual(size === newest.size ? after : before)
      const batch = crashed.batch()
      batch.put(bytes('m'), bytes('later'))
      await batch.write()
      await crashed.close()
      crashed = await openSmall(directory)
      expect({ size, corruptions: crashed.corruptions }).toEqual({ size, corruptions: [] })
      expect(text(crashed.get(bytes('m')))).toBe('later')
      await crashed.close()
    }
  }
}
