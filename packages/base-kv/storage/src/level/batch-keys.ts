/** The keys of a write batch, which LevelDB does not give back. They are packed, because most are never read again. */
export class BatchKeys {
  #bytes = Buffer.allocUnsafe(256)
  /** Where each key begins, and where the last one ends. */
  readonly #offsets = [0]
  #length = 0

  get count(): number {
    return this.#offsets.length - 1
  }

  add(key: Uint8Array): void {
    const end = this.#length + key.length
    if (end > this.#bytes.length) {
      const larger = Buffer.allocUnsafe(2 * end)
      this.#bytes.copy(larger, 0, 0, this.#length)
      this.#bytes = larger
    }
    this.#bytes.set(key, this.#length)
    this.#offsets.push(end)
    this.#length = end
  }

  /** One character per byte, as in key-text.ts. */
  text(index: number): string {
    return this.#bytes.toString('latin1', this.#offsets[index], this.#offsets[index + 1])
  }
}
