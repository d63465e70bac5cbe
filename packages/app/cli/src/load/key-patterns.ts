/** The key distributions of `base-kv load`. */

/** The hot spot covers this share of the keys, takes this share of the operations, and then jumps ahead. */
const HOT_KEYS = 0.1
const HOT_OPERATIONS = 0.9
const HOT_STEP = 0.3

export interface PatternOptions {
  readonly keys: number
  /** How long the hot spot stays in one place. */
  readonly moveEveryMs: number
  /** Uniform in [0, 1). */
  readonly random: () => number
}

/** Returns the index of the next key, from 0 to `keys - 1`. */
export type KeyPicker = (elapsedMs: number, isWrite: boolean) => number

export const keyPatterns = {
  uniform:
    ({ keys, random }) =>
    () =>
      Math.floor(random() * keys),

  /** The probability of a key is about inversely proportional to its rank, so the first keys are the hottest. */
  zipfian:
    ({ keys, random }) =>
    () =>
      Math.min(keys, Math.round((2 * keys + 1) ** random() / 2)) - 1,

  /** Writes ascend and wrap around. Reads fetch the newest key. */
  sequential({ keys }) {
    let written = 0
    return (_elapsedMs, isWrite) => (isWrite ? written++ : Math.max(0, written - 1)) % keys
  },

  hotspot:
    ({ keys, moveEveryMs, random }) =>
    (elapsedMs) => {
      const start = HOT_STEP * Math.floor(elapsedMs / moveEveryMs)
      return Math.floor(keys * (random() < HOT_OPERATIONS ? start + HOT_KEYS * random() : random())) % keys
    },
} satisfies Record<string, (options: PatternOptions) => KeyPicker>
