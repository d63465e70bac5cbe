/** Maps a database's keys to the cluster keys under its prefix. */
import { type Boundary, prefixEnd } from '@base-kv/base'
import type { ScanRange } from '@base-kv/client/internal'

/** Range options from abstract-level. `gte` and `lte` take precedence over `gt` and `lt`. */
export interface KeyLimits {
  readonly gt?: Uint8Array
  readonly gte?: Uint8Array
  readonly lt?: Uint8Array
  readonly lte?: Uint8Array
}

export class KeyPrefix {
  readonly #bytes: Uint8Array

  constructor(prefix: string | Uint8Array) {
    this.#bytes = new Uint8Array(Buffer.from(prefix))
  }

  add(key: Uint8Array): Uint8Array {
    return this.#join(key, 0)
  }

  remove(key: Uint8Array): Uint8Array {
    return key.subarray(this.#bytes.length)
  }

  /** The first cluster key after that of `key`. */
  after(key: Uint8Array): Uint8Array {
    return this.#join(key, 1)
  }

  /** Converts range options to a boundary of cluster keys. */
  boundary({ gt, gte, lt, lte }: KeyLimits): Boundary {
    const start = gte ? this.add(gte) : gt ? this.after(gt) : this.#bytes
    const end = lte ? this.after(lte) : lt ? this.add(lt) : prefixEnd(this.#bytes)
    return { start, end }
  }

  #join(key: Uint8Array, zeros: number): Uint8Array {
    const joined = new Uint8Array(this.#bytes.length + key.length + zeros)
    joined.set(this.#bytes)
    joined.set(key, this.#bytes.length)
    return joined
  }
}

/** Converts a boundary to the client's scan options. */
export const scanRange = ({ start, end }: Boundary): ScanRange => ({ ...(start && { start }), ...(end && { end }) })
