/**
 * Remembers the latest result of a decoder, because a leader validates, admits and completes a command in consecutive steps.
 * A WeakMap would keep every result alive through a young-generation collection. Neither bytes nor result may be modified.
 */
export class LastDecoded<T> {
  readonly #decode: (bytes: Uint8Array) => T
  #last: { readonly bytes: Uint8Array; readonly result: T } | undefined

  constructor(decode: (bytes: Uint8Array) => T) {
    this.#decode = decode
  }

  decode(bytes: Uint8Array): T {
    if (this.#last?.bytes !== bytes) this.#last = { bytes, result: this.#decode(bytes) }
    return this.#last.result
  }

  /** Caches `result` for the bytes that were just encoded from it. */
  remember(bytes: Uint8Array, result: T): void {
    this.#last = { bytes, result }
  }
}
