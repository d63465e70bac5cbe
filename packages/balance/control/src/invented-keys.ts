/** Only a replica knows where its range divides. For the ranges that a projection creates, these keys stand in. */
import type { Boundary } from '@base-kv/base'

export class InventedKeys {
  readonly #keys = new Set<string>()

  /** A key strictly inside the boundary, which rises with `sixths` (1 to 5); null if the boundary has no room. */
  inside({ start, end }: Boundary, sixths: number): Uint8Array | null {
    const digits = 2 * (Math.max(start?.length ?? 0, end?.length ?? 0) + 1)
    const numberOf = (key: Uint8Array | null) => BigInt(`0x${(key?.toHex() ?? '').padEnd(digits, '0')}`)
    const low = numberOf(start)
    const high = end === null ? 16n ** BigInt(digits) : numberOf(end)
    if (high <= low) return null
    const hex = (low + ((high - low) * BigInt(sixths)) / 6n).toString(16).padStart(digits, '0')
    this.#keys.add(hex)
    return Uint8Array.fromHex(hex)
  }

  has(key: Uint8Array): boolean {
    return this.#keys.has(key.toHex())
  }
}
