/**
 * A seeded workload on the real LevelDB engine, compared with a Map. The buffers and tables are small, so the data is
 * compacted through three levels while read views open, spill and close. LevelDB's background thread is not seeded.
 */
import { randomBytes } from 'node:crypto'
import { expect } from '@jest/globals'
import { type Engine, type EngineView, openLevelEngine } from '../src/index.ts'
import { dividedKeys, liveTables } from '../src/raw/check-database.ts'
import { bytes, seededRandom, temporaryFolder, text } from './fixtures.ts'

const KEYS = 1200
const HOT_KEYS = 40
const VIEWS_MAX = 4
const noise = randomBytes(64 * 1024)

/** Key number to the version that its value begins with. */
type Model = Map<number, number>

interface OpenView {
  readonly view: EngineView
  readonly model: Model
  readonly from: number
  readonly to: number
}

const keyOf = (number: number) => bytes(`k${10_000 + number}`)
const numberOf = (key: Uint8Array) => Number(text(key)!.slice(1)) - 10_000
const versionOf = (value: Uint8Array | undefined) => value && Buffer.from(value.subarray(0, 4)).readUInt32BE()

class Workload {
  readonly below: (below: number) => number
  readonly directory: string
  readonly model: Model = new Map()
  readonly views: OpenView[] = []
  readonly levels = new Set<number>()
  engine!: Engine
  version = 0
  hotFrom = 0
  compaction: Promise<void> = Promise.resolve()

  constructor(seed: number, directory: string) {
    this.below = seededRandom(seed)
    this.directory = directory
  }

  async open() {
    const sizes = { writeBufferBytes: 512 * 1024, tableBytes: 1 << 20, cacheBytes: 1 << 20 }
    this.engine = await openLevelEngine({ directory: this.directory, compression: false, ...sizes })
  }

  async close() {
    while (this.views.length > 0) await this.closeView()
    await this.compaction
    await this.engine.close()
  }

  async step() {
    const roll = this.below(200)
    if (roll < 10) this.openView()
    else if (roll < 16) await this.closeView()
    else if (roll < 20) this.hotFrom = this.below(KEYS - HOT_KEYS)
    else if (roll < 21) this.compactInBackground()
    else if (roll < 22 && this.below(4) === 0) await this.close().then(() => this.open())
    // The scan overlaps several writes.
    else if (roll < 40) await Promise.all([this.scanView(), this.loadFromView(), this.write().then(() => this.write())])
    else await this.write()
    if (roll % 8 === 0) await this.checkTables()
    if (roll % 40 === 0) this.checkGets(this.engine, this.model, 0, KEYS)
  }

  async write(numbers = Array.from({ length: 1 + this.below(12) }, () => this.pickKey()), deletes = true) {
    const batch = this.engine.batch()
    for (const number of numbers) {
      if (deletes && this.below(4) === 0) {
        batch.del(keyOf(number))
        this.model.delete(number)
        continue
      }
      noise.writeUInt32BE(++this.version)
      batch.put(keyOf(number), noise.subarray(0, this.below(4) === 0 ? 4 : 4 + this.below(40_000)))
      this.model.set(number, this.version)
    }
    await batch.write({ sync: false })
  }

  pickKey() {
    return this.below(2) === 0 ? this.below(KEYS) : this.hotFrom + this.below(HOT_KEYS)
  }

  pickSpan(from: number, to: number) {
    const start = from + this.below(to - from)
    return this.below(3) === 0 ? { from, to } : { from: start, to: start + 1 + this.below(to - start) }
  }

  compactInBackground() {
    const { from, to } = this.pickSpan(0, KEYS)
    this.compaction = this.compaction.then(() => this.engine.compactRange(keyOf(from), keyOf(to)))
  }

  openView() {
    if (this.views.length === VIEWS_MAX) return
    const { from, to } = this.pickSpan(0, KEYS)
    const view = this.engine.readView(to - from === KEYS ? undefined : [{ start: keyOf(from), end: keyOf(to) }])
    this.views.push({ view, model: new Map(this.model), from, to })
  }

  async closeView() {
    if (this.views.length === 0) return
    const [open] = this.views.splice(this.below(this.views.length), 1)
    this.checkGets(open!.view, open!.model, open!.from, open!.to)
    await open!.view.close()
  }

  async scanView() {
    if (this.views.length === 0) return
    const open = this.views[this.below(this.views.length)]!
    await this.checkScan({ ...open, ...this.pickSpan(open.from, open.to) })
  }

  async loadFromView() {
    if (this.views.length === 0) return
    const { view, model, from, to } = this.views[this.below(this.views.length)]!
    const numbers = Array.from({ length: 100 }, () => this.pickKey()).filter((number) => from <= number && number < to)
    const values = await Promise.all(numbers.map((number) => view.load!(keyOf(number))))
    expect(values.map(versionOf)).toEqual(numbers.map((number) => model.get(number)))
  }

  async checkScan({ view, model, from, to }: OpenView) {
    const [reverse, keysOnly] = [this.below(3) === 0, this.below(4) === 0]
    const pagePairs = [1, 7, 1000][this.below(3)]!
    await using iterator = view.iterate({ start: keyOf(from), end: keyOf(to), reverse, keysOnly, pagePairs })
    const found = []
    for (let page = await iterator.next(); page.length > 0; page = await iterator.next())
      for (const [key, value] of page) found.push(`${numberOf(key)}=${keysOnly ? value.length : versionOf(value)}`)
    const expected = [...model]
      .filter(([number]) => from <= number && number < to)
      .sort(([a], [b]) => (reverse ? b - a : a - b))
    expect(found).toEqual(expected.map(([number, version]) => `${number}=${keysOnly ? 0 : version}`))
  }

  checkGets(reader: Pick<EngineView, 'get'>, model: Model, from: number, to: number) {
    const wrong = []
    for (let number = from; number < to; number++) {
      const found = versionOf(reader.get(keyOf(number)))
      if (found !== model.get(number)) wrong.push({ number, found, expected: model.get(number) })
    }
    expect(wrong).toEqual([])
  }

  /** The precondition of LevelDB's compaction bug: one key in two tables of a level other than 0. */
  async checkTables() {
    for (const { level } of (await liveTables(this.directory)).values()) this.levels.add(level)
    expect((await dividedKeys(this.directory)).map(text)).toEqual([])
  }
}

export async function runEngineModel(seed: number, steps: number): Promise<void> {
  await using folder = await temporaryFolder()
  const workload = new Workload(seed, folder.path)
  await workload.open()
  try {
    for (let first = 0; first < KEYS; first += 20)
      await workload.write(
        Array.from({ length: 20 }, (_, at) => first + at),
        false,
      )
    for (let step = 0; step < steps; step++) await workload.step()
    workload.checkGets(workload.engine, workload.model, 0, KEYS)
    await workload.engine.compactRange(keyOf(0), keyOf(KEYS))
    await using view = workload.engine.readView()
    await workload.checkScan({ view, model: workload.model, from: 0, to: KEYS })
    expect([...workload.levels]).toEqual(expect.arrayContaining([0, 1, 2]))
  } finally {
    await workload.close()
  }
}
