/**
 * Measures unavailability. One crashed, hung or partitioned node may make keys unavailable for a few seconds, until others
 * take over. Two at once may be a range's majority, so such periods are excused.
 */
import type { RegisterOperation } from '@base-kv/test-kit/internal'

/** Times are from `sharedClock`. */
export interface Period {
  readonly fromMs: number
  readonly toMs: number
}

/** A fault that kept a node from serving, and its period. */
export interface Hindrance extends Period {
  readonly name: string
}

export interface Silence extends Period {
  /** The first letter of the unavailable keys. A range holds at least one letter. */
  readonly letter: string
  /** Without excused periods. */
  readonly lastedMs: number
}

export const SILENCE_MS_MAX = 10_000

/** The periods in which more than one node was impaired. */
export function timesWithoutMajority(hindrances: readonly Hindrance[]): Period[] {
  const moments = hindrances
    .flatMap(({ name, fromMs, toMs }) => [
      { name, atMs: fromMs, by: 1 },
      { name, atMs: toMs, by: -1 },
    ])
    .sort((a, b) => a.atMs - b.atMs)
  const hindered = new Map<string, number>()
  const times: Period[] = []
  let fromMs = 0
  for (const { name, atMs, by } of moments) {
    if (hindered.size > 1 && atMs > fromMs) times.push({ fromMs, toMs: atMs })
    const count = (hindered.get(name) ?? 0) + by
    if (count === 0) hindered.delete(name)
    else hindered.set(name, count)
    fromMs = atMs
  }
  return times
}

/** @param run the period in which clients sent requests */
export function longestSilence(
  history: readonly RegisterOperation[],
  run: Period,
  excused: readonly Period[],
): Silence | null {
  const answers = new Map<string, number[]>()
  for (const { key, endMs } of history) {
    const letter = key.charAt(0)
    const atMs = answers.get(letter) ?? [run.toMs]
    if (endMs !== null) atMs.push(endMs)
    answers.set(letter, atMs)
  }
  let longest: Silence | null = null
  for (const [letter, atMs] of answers) {
    let fromMs = run.fromMs
    for (const toMs of atMs.sort((a, b) => a - b)) {
      const longestMs = longest?.lastedMs ?? 0
      if (toMs - fromMs > longestMs) {
        const lastedMs = toMs - fromMs - sharedMs({ fromMs, toMs }, excused)
        if (lastedMs > longestMs) longest = { letter, fromMs, toMs, lastedMs }
      }
      fromMs = toMs
    }
  }
  return longest
}

const sharedMs = (one: Period, others: readonly Period[]): number =>
  others.reduce(
    (sum, { fromMs, toMs }) => sum + Math.max(0, Math.min(one.toMs, toMs) - Math.max(one.fromMs, fromMs)),
    0,
  )
