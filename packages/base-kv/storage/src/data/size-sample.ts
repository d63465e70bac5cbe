/**
 * Estimates a range's size and middle key from a sample of its pairs, which writes keep current without reading the values that
 * they replace (threshold sampling).
 *
 * A pair is in the sample if its size exceeds the threshold times a hash of its key in (0, 1). It then stands for `threshold`
 * bytes, or for its own size if that is larger. Membership depends only on key and size, so overwrites add no noise.
 */

const THRESHOLD_MIN_BYTES = 32 * 1024
/** The threshold doubles when the sample exceeds this many pairs. */
const PAIRS_MAX = 1024
/** The standard error is at most 1 / sqrt(bytes / threshold), so at most 7% from this ratio on. */
const PRECISE_RATIO_MIN = 200

/** A sample is stored in this many parts, so that a change rewrites little. At most 32, the bits of a mask. */
export const SAMPLE_BUCKETS = 32
const ALL_BUCKETS = -1

/** Keys have one character per byte. Sizes are key and value bytes. */
export class SizeSample {
  /** Set by the owner once every pair of the range has been offered. */
  isComplete = false
  readonly #sizes = new Map<string, number>()
  #thresholdBytes = THRESHOLD_MIN_BYTES
  #bytes = 0
  #keys = 0
  #middleKey: Uint8Array | null | undefined
  /** One bit for each bucket that has changed since `takeChangedBuckets`. */
  #changed = ALL_BUCKETS

  /** A complete sample from its stored buckets. */
  static restore(thresholdBytes: number, sizes: Iterable<readonly [string, number]>): SizeSample {
    const sample = new SizeSample()
    sample.isComplete = true
    sample.#thresholdBytes = thresholdBytes
    for (const [key, size] of sizes) sample.set(key, size)
    sample.#changed = 0
    return sample
  }

  get thresholdBytes(): number {
    return this.#thresholdBytes
  }

  get bytes(): number {
    return this.#bytes
  }

  get keys(): number {
    return Math.round(this.#keys)
  }

  get isPrecise(): boolean {
    return this.isComplete && this.#bytes >= PRECISE_RATIO_MIN * this.#thresholdBytes
  }

  /** False if sampling the range again could not give a better sample. */
  get isImprovable(): boolean {
    return !this.isComplete || this.#thresholdBytes > THRESHOLD_MIN_BYTES
  }

  /** The key that halves the bytes; null with fewer than two sampled pairs. */
  get middleKey(): Uint8Array | null {
    return (this.#middleKey ??= this.#findMiddle())
  }

  wants(key: string, size: number): boolean {
    return size > this.#thresholdBytes * unitHash(key)
  }

  /** Records the current size of a pair, or 0 if it is deleted. */
  set(key: string, size: number): void {
    const old = this.#sizes.get(key)
    if (old === size) return
    if (old !== undefined) {
      this.#sizes.delete(key)
      this.#count(key, old, -1)
    }
    if (!this.wants(key, size)) return
    this.#sizes.set(key, size)
    this.#count(key, size, 1)
    if (this.#sizes.size > PAIRS_MAX) this.#thin()
  }

  /** The samples of the keys before `splitKey`, and of the others. */
  split(splitKey: string): [SizeSample, SizeSample] {
    const left = new SizeSample()
    const right = new SizeSample()
    left.isComplete = right.isComplete = this.isComplete
    left.#thresholdBytes = right.#thresholdBytes = this.#thresholdBytes
    for (const [key, size] of this.#sizes) (key < splitKey ? left : right).set(key, size)
    return [left, right]
  }

  merge(other: SizeSample): SizeSample {
    const merged = new SizeSample()
    merged.isComplete = this.isComplete && other.isComplete
    merged.#thresholdBytes = Math.max(this.#thresholdBytes, other.#thresholdBytes)
    for (const [key, size] of [...this.#sizes, ...other.#sizes]) merged.set(key, size)
    return merged
  }

  /** The pairs of each bucket that has changed since the last call. */
  takeChangedBuckets(): Map<number, [key: string, size: number][]> {
    const buckets = new Map<number, [string, number][]>()
    for (let bucket = 0; bucket < SAMPLE_BUCKETS; bucket++) if (this.#changed & (1 << bucket)) buckets.set(bucket, [])
    if (buckets.size > 0) for (const pair of this.#sizes) buckets.get(bucketOf(pair[0]))?.push(pair)
    this.#changed = 0
    return buckets
  }

  #count(key: string, size: number, sign: 1 | -1): void {
    this.#changed |= 1 << bucketOf(key)
    const bytes = sign * Math.max(size, this.#thresholdBytes)
    this.#bytes += bytes
    this.#keys += bytes / size
    this.#middleKey = undefined
  }

  #thin(): void {
    const pairs = [...this.#sizes]
    this.#sizes.clear()
    this.#bytes = this.#keys = 0
    this.#thresholdBytes *= 2
    this.#changed = ALL_BUCKETS
    for (const [key, size] of pairs) this.set(key, size)
  }

  #findMiddle(): Uint8Array | null {
    let before = 0
    for (const [key, size] of [...this.#sizes].sort(([a], [b]) => (a < b ? -1 : 1))) {
      const bytes = Math.max(size, this.#thresholdBytes)
      if (before > 0 && 2 * before + bytes >= this.#bytes) return Buffer.from(key, 'latin1')
      before += bytes
    }
    return null
  }
}

/** The low bits of the hash, because the sampled keys of small pairs all have the same high bits. */
const bucketOf = (key: string): number => Math.floor(unitHash(key) * 2 ** 32) % SAMPLE_BUCKETS

/** FNV-1a, with a final mix for keys that differ only in their last bytes. Never 0, so that thinning always ends. */
function unitHash(key: string): number {
  let hash = 0x811c9dc5 | 0
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ key.charCodeAt(i), 0x01000193)
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return ((hash >>> 0) + 0.5) / 2 ** 32
}
