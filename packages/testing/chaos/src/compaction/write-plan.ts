/**
 * The seeded sequence of writes.
 *
 * A compaction keeps every version written since the oldest open read view, so a burst of overwrites makes one key span
 * table boundaries. A mistake in compacting those tables is visible only until the key is written again. Each round
 * therefore overwrites a few hot keys, deletes most of them, and leaves them alone for many rounds.
 */
import type { Random } from '@base-kv/base'
import { LETTERS } from '../letters.ts'

export interface PlannedWrite {
  readonly key: string
  readonly kind: 'put' | 'delete'
}

const HOT_KEYS_PER_LETTER = 16
const NEIGHBOURS_PER_HOT_KEY = 24
const NEIGHBOURS_PER_PASS = 32
const HOT_KEYS_PER_ROUND = 6
const PASSES_PER_ROUND = 12
/** After this many rounds, only neighbours are written for a while. */
const ROUNDS_PER_CYCLE = 4
const QUIET_PASSES = 12

export const hotKeys: readonly string[] = LETTERS.split('').flatMap((letter) =>
  Array.from({ length: HOT_KEYS_PER_LETTER }, (_, index) => `${letter}/${String(index).padStart(2, '0')}`),
)

/** They sort between the hot keys, so they share tables with them. */
const neighbours: readonly string[] = hotKeys.flatMap((key) =>
  Array.from({ length: NEIGHBOURS_PER_HOT_KEY }, (_, index) => `${key}/${index}`),
)

/** The key space is fixed, which bounds the live data. */
export const allKeys: readonly string[] = [...hotKeys, ...neighbours].sort()

/** Yields groups of writes without end. The writes of a group have distinct keys and may run concurrently. */
export function* planWrites(random: Random): Generator<readonly PlannedWrite[], never> {
  const neighbourPuts = (count: number): PlannedWrite[] =>
    sample(random, neighbours, count).map((key) => ({ key, kind: 'put' }))
  for (;;) {
    for (let round = 0; round < ROUNDS_PER_CYCLE; round++) {
      const keys = sample(random, hotKeys, HOT_KEYS_PER_ROUND)
      const pass = (deletePercent: number): PlannedWrite[] => [
        ...keys.map((key): PlannedWrite => ({ key, kind: random.below(100) < deletePercent ? 'delete' : 'put' })),
        ...neighbourPuts(NEIGHBOURS_PER_PASS),
      ]
      for (let count = 0; count < PASSES_PER_ROUND; count++) yield pass(5)
      yield pass(67)
    }
    for (let count = 0; count < QUIET_PASSES; count++) yield neighbourPuts(NEIGHBOURS_PER_PASS)
  }
}

function sample(random: Random, keys: readonly string[], count: number): string[] {
  const rest = [...keys]
  return Array.from({ length: count }).flatMap(() => rest.splice(random.below(rest.length), 1))
}
