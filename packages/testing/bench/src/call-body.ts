/** Sizes of keys and values, and keys for the suites that never write a key twice. */
export const KEY_BYTES = 16
export const VALUE_BYTES = 256

/** A hash of `number`, which scatters consecutive keys, followed by the measurement's `mark`. */
export function keyAt(mark: string, number: number): Buffer {
  const mixed = Math.imul(number + 1, 0x9e37_79b1) >>> 0
  return Buffer.from(`${mixed.toString(16).padStart(8, '0')}${mark.slice(0, 8).padEnd(8, '.')}`)
}
