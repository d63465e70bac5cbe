/** The time that one process needs to read its tables. The few keys of a run stand for `tableBytes`, each in proportion to its size. */
import { type EngineSlice, keyText, type Pace, type Pairs } from '@base-kv/storage'

const MIB = 2 ** 20
/** The usual rate of a cloud disk. */
const BYTES_PER_MS = (125 * MIB) / 1_000
const PART_BYTES = 16 * MIB

type Later = (delayMs: number, run: () => void) => void

export class TableReads {
  readonly #disk: { readonly tableBytes: number }
  readonly #later: Later
  /** The product, too, skips the tables that it has just verified. */
  readonly #verified = new WeakSet<Uint8Array>()
  /** Concurrent reads share the disk. */
  #lastRead: Promise<void> = Promise.resolve()

  constructor(disk: { readonly tableBytes: number }, later: Later) {
    this.#disk = disk
    this.#later = later
  }

  get takeTime(): boolean {
    return this.#disk.tableBytes > 0
  }

  /** Reads the tables behind one page of a scan. */
  scan(pairs: Pairs, valueBytes: number): Promise<void> {
    return this.#read(this.#scaleOf(pairs) * valueBytes, async () => {})
  }

  async verify(pairs: Pairs, slices: readonly EngineSlice[], pace: Pace): Promise<void> {
    const scale = this.#scaleOf(pairs)
    const bounds = slices.map(({ start, end }) => [keyText(start), keyText(end)] as const)
    const chosen = [...pairs].filter(([key]) => bounds.some(([start, end]) => key >= start && key < end))
    for (const [, value] of chosen) {
      if (!this.#verified.has(value)) await this.#read(scale * value.length, pace)
      this.#verified.add(value)
    }
  }

  #scaleOf(pairs: Pairs): number {
    return this.#disk.tableBytes / [...pairs.values()].reduce((sum, { length }) => sum + length, 1)
  }

  async #read(bytes: number, pace: Pace): Promise<void> {
    for (let left = bytes; left > 0; left -= PART_BYTES) {
      const partBytes = Math.min(left, PART_BYTES)
      const read = (): Promise<void> => new Promise((resolve) => this.#later(partBytes / BYTES_PER_MS, resolve))
      await (this.#lastRead = this.#lastRead.then(read))
      await pace(partBytes)
    }
  }
}
