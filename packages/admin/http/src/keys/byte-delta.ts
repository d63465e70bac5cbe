/** The difference between two similar byte strings, in the form of `CursorReference`. */

export interface Delta {
  readonly steps: number[]
  readonly literals: Uint8Array
}

const BLOCK_BYTES = 16
/** A shorter copy would take more room than its bytes. */
const COPY_BYTES_MIN = 4

export class DeltaEncoder {
  readonly #base: Buffer
  /** The offsets of the base's aligned blocks, by content. */
  readonly #blocks = new Map<string, number>()

  constructor(base: Buffer) {
    this.#base = base
    for (let at = 0; at + BLOCK_BYTES <= base.length; at += BLOCK_BYTES) this.#blocks.set(blockAt(base, at), at)
  }

  /** @returns null if the delta would have more than about `bytesMax` bytes */
  encode(target: Buffer, bytesMax: number): Delta | null {
    const base = this.#base
    const steps: number[] = []
    const literals: Buffer[] = []
    // The ends of the last copy, in the target and in the base.
    let done = 0
    let baseDone = 0
    let bytes = 0
    const add = (at: number, from: number, length: number): void => {
      steps.push(at - done, from - baseDone, length)
      literals.push(target.subarray(done, at))
      bytes += at - done + steps.slice(-3).reduce((sum, step) => sum + varintBytes(step), 0)
      done = at + length
      baseDone = from + length
    }
    for (let at = 0; at < target.length;) {
      if (bytes + at - done > bytesMax) return null
      // Most changes overwrite a counter, and leave the next bytes in place.
      let from: number | undefined = baseDone + at - done
      if (this.#matchLength(target, at, from) < COPY_BYTES_MIN) from = this.#blocks.get(blockAt(target, at))
      if (from === undefined) {
        at++
        continue
      }
      for (; at > done && from > 0 && target[at - 1] === base[from - 1]; from--) at--
      add(at, from, this.#matchLength(target, at, from))
      at = done
    }
    if (done < target.length) add(target.length, baseDone, 0)
    return bytes > bytesMax ? null : { steps, literals: Buffer.concat(literals) }
  }

  #matchLength(target: Buffer, at: number, from: number): number {
    let length = 0
    while (at + length < target.length && target[at + length] === this.#base[from + length]) length++
    return length
  }
}

/** @returns null if the delta does not fit the base, or gives more than `bytesMax` bytes */
export function applyDelta(base: Uint8Array, { steps, literals }: Delta, bytesMax: number): Buffer | null {
  const parts: Uint8Array[] = []
  let used = 0
  let from = 0
  let bytes = 0
  for (let at = 0; at < steps.length; at += 3) {
    const [count = -1, move = 0, length = -1] = steps.slice(at, at + 3)
    from += move
    bytes += count + length
    if (Math.min(count, from, length) < 0 || from + length > base.length || bytes > bytesMax) return null
    parts.push(literals.subarray(used, (used += count)), base.subarray(from, (from += length)))
  }
  return used === literals.length ? Buffer.concat(parts) : null
}

const blockAt = (bytes: Buffer, at: number): string => bytes.toString('latin1', at, at + BLOCK_BYTES)

const varintBytes = (signed: number): number => Math.ceil((33 - Math.clz32(Math.abs(signed))) / 7)
