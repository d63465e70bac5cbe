/**
 * An order-independent hash of a set of pairs: the sum of a 64-bit hash of each. That hash is two 32-bit FNV-1a hashes
 * with different multipliers, because numbers are much faster than bigints. Not cryptographic.
 */
export class DigestHash {
  #sum = 0n

  add(name: string, version: bigint): this {
    let high = 0x811c_9dc5
    let low = 0x2545_f491
    const step = (part: number): void => {
      high = Math.imul(high ^ part, 0x0100_0193)
      low = Math.imul(low ^ part, 0x5bd1_e995)
    }
    for (let i = 0; i < name.length; i++) step(name.charCodeAt(i))
    step(Number(version >> 32n))
    step(Number(version & 0xffff_ffffn))
    this.#sum += (BigInt(avalanche(high)) << 32n) | BigInt(avalanche(low))
    return this
  }

  get value(): bigint {
    return BigInt.asUintN(64, this.#sum)
  }
}

/** Spreads each input bit over all output bits, so that two differences do not cancel in the sum. */
function avalanche(hash: number): number {
  const half = Math.imul(hash ^ (hash >>> 16), 0x85eb_ca6b)
  const whole = Math.imul(half ^ (half >>> 13), 0xc2b2_ae35)
  return (whole ^ (whole >>> 16)) >>> 0
}
