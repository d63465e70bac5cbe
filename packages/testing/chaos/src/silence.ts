/**
 * Measures unavailability. One crashed, hung or partitioned node may make keys unavailable for a few seconds, until others
 * take over. Two at once may be a range's majority, so such periods are excused.
 */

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

export interface ClientRequest {
  readonly key: string
  readonly kind: string
  readonly beginMs: number
  /** Null in a history if the outcome is unknown. Such a request is ignored, because it is also listed as failed. */
  readonly endMs: number | null
  readonly hasFailed?: boolean
}

export const SILENCE_MS_MAX = 10_000
/** A failure continues an outage if the next request begins this soon. Otherwise quick refusals would add up to nothing. */
const FAILURE_LASTS_MS = 1_000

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

/**
 * The longest period in which requests for the keys of one letter waited or failed, and none succeeded. Time in which no client
 * asked for them ends such a period, because the keys may have been available then. Puts and gets are also measured alone,
 * because a range can refuse one kind while it serves the others.
 * @param run the period in which clients sent requests
 */
export function longestSilence(
  requests: readonly ClientRequest[],
  run: Period,
  excused: readonly Period[],
): Silence | null {
  const disjoint = union(excused)
  let longest: Silence | null = null
  for (const letter of new Set(requests.map(({ key }) => key.charAt(0)))) {
    const all = requests.filter(({ key }) => key.startsWith(letter))
    const groups = [all, ...['put', 'get'].map((one) => all.filter(({ kind }) => kind === one))]
    for (const { fromMs, toMs } of groups.flatMap((group) => [...outagesOf(group)])) {
      const period = { fromMs: Math.max(fromMs, run.fromMs), toMs: Math.min(toMs, run.toMs) }
      const lastedMs = period.toMs - period.fromMs - sharedMs(period, disjoint)
      if (lastedMs > (longest?.lastedMs ?? 0)) longest = { letter, ...period, lastedMs }
    }
  }
  return longest
}

function* outagesOf(requests: readonly ClientRequest[]): Generator<Period> {
  const events = requests
    .flatMap(({ beginMs, endMs, hasFailed }) =>
      endMs === null
        ? []
        : [
            { atMs: beginMs, kind: 'began' },
            { atMs: endMs, kind: hasFailed ? 'failed' : 'succeeded' },
          ],
    )
    .sort((a, b) => a.atMs - b.atMs)
  let waiting = 0
  let fromMs = 0
  let failedMs = Number.NEGATIVE_INFINITY
  for (const { atMs, kind } of events) {
    if (kind === 'began') {
      if (waiting++ === 0 && atMs - failedMs > FAILURE_LASTS_MS) fromMs = atMs
      continue
    }
    waiting--
    yield { fromMs, toMs: atMs }
    failedMs = kind === 'failed' ? atMs : Number.NEGATIVE_INFINITY
    if (kind === 'succeeded') fromMs = atMs
  }
}

/** The same times as periods that do not overlap. */
function union(periods: readonly Period[]): Period[] {
  const merged: Period[] = []
  for (const period of periods.toSorted((a, b) => a.fromMs - b.fromMs)) {
    const last = merged.at(-1)
    if (!last || period.fromMs > last.toMs) merged.push(period)
    else merged[merged.length - 1] = { fromMs: last.fromMs, toMs: Math.max(last.toMs, period.toMs) }
  }
  return merged
}

const sharedMs = (one: Period, others: readonly Period[]): number =>
  others.reduce(
    (sum, { fromMs, toMs }) => sum + Math.max(0, Math.min(one.toMs, toMs) - Math.max(one.fromMs, fromMs)),
    0,
  )
