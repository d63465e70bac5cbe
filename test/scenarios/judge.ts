/** Decides whether a row of the table is acceptable, from its runs, its recorded figures and its known failure. */

/** What one run measured. */
export interface Row {
  readonly name: string
  /** One line for each failed or lost operation. */
  readonly failures: readonly string[]
  /** Of the application. */
  readonly rate: number
  readonly unit: string
  /** The bystander's slowest call. */
  readonly slowestMs: number
  /** What the scenario requires, whatever is recorded. */
  readonly rateMin?: number
  readonly slowestMsMax?: number
}

const FIGURES = ['failed', 'rate', 'slowestMs'] as const
export type Figure = (typeof FIGURES)[number]
/** Over several seeds, without the lowest and the highest tenth of them. */
export type Spread = readonly [low: number, median: number, high: number]
export type Figures = Readonly<Record<Figure, Spread>>

export interface KnownFailure {
  readonly fault: string
  readonly rows: readonly string[]
  /** The requirements that the fault breaks, and the failures that it causes. */
  readonly excuses: readonly ('rateMin' | 'slowestMsMax' | RegExp)[]
  /** Many seeds do not show it, so its absence does not mean that it is fixed. */
  readonly isRare?: true
}

export interface Verdict {
  /** Accepting worse figures does not resolve these. */
  readonly faults: readonly string[]
  readonly known: readonly KnownFailure[]
  /** Over a tenth beyond the recorded spread. */
  readonly worse: readonly Figure[]
  readonly better: readonly Figure[]
}

const TOLERANCE = 0.1

function spreadOf(values: readonly number[]): Spread {
  const sorted = values.map((value) => Number(value.toPrecision(4))).sort((a, b) => a - b)
  const outliers = Math.floor(sorted.length / 10)
  return [sorted[outliers]!, sorted[sorted.length >> 1]!, sorted.at(-1 - outliers)!]
}

export const figuresOfRuns = (runs: readonly Row[]): Figures => ({
  failed: spreadOf(runs.map(({ failures }) => failures.length)),
  rate: spreadOf(runs.map(({ rate }) => rate)),
  slowestMs: spreadOf(runs.map(({ slowestMs }) => slowestMs)),
})

const breaks = {
  rateMin: ({ rate, rateMin = 0 }: Row): boolean => !(rate >= rateMin),
  slowestMsMax: ({ slowestMs, slowestMsMax = Infinity }: Row): boolean => !(slowestMs <= slowestMsMax),
}

const shows = (run: Row, excuse: KnownFailure['excuses'][number]): boolean =>
  excuse instanceof RegExp ? run.failures.some((failure) => excuse.test(failure)) : breaks[excuse](run)

/** A failed operation counts in any run. A figure counts by the median of the runs. */
export function judge(
  runs: readonly Row[],
  recorded: Figures | undefined,
  knownFailures: readonly KnownFailure[],
): Verdict {
  const listed = knownFailures.filter(({ rows }) => rows.includes(runs[0]!.name))
  const excuses = listed.flatMap((one) => one.excuses)
  const known = listed.filter((one) => runs.some((run) => one.excuses.some((excuse) => shows(run, excuse))))
  const faults = [...new Set(runs.flatMap(({ failures }) => failures))].filter(
    (failure) => !excuses.some((excuse) => excuse instanceof RegExp && excuse.test(failure)),
  )
  for (const requirement of ['rateMin', 'slowestMsMax'] as const) {
    const broken = runs.filter(breaks[requirement])
    if (excuses.includes(requirement) || 2 * broken.length <= runs.length) continue
    const limit = Math.round(broken[0]![requirement] ?? 0)
    faults.push(requirement === 'rateMin' ? `the rate must be at least ${limit}` : `no call may take over ${limit} ms`)
  }
  for (const { fault } of listed.filter((one) => !one.isRare && !known.includes(one)))
    faults.push(`remove this row from the known failure, which no longer occurs: ${fault}`)
  return { faults, known, ...compare(figuresOfRuns(runs), recorded) }
}

function compare(measured: Figures, recorded: Figures | undefined): Pick<Verdict, 'worse' | 'better'> {
  if (!recorded) return { worse: [], better: [] }
  const isAbove = (figure: Figure): boolean => measured[figure][1] > (1 + TOLERANCE) * recorded[figure][2]
  const isBelow = (figure: Figure): boolean => measured[figure][1] < (1 - TOLERANCE) * recorded[figure][0]
  return {
    worse: FIGURES.filter((figure) => (figure === 'rate' ? isBelow : isAbove)(figure)),
    better: FIGURES.filter((figure) => (figure === 'rate' ? isAbove : isBelow)(figure)),
  }
}

/** Only figures that changed by over a tenth are replaced, so that small losses cannot add up unseen. */
export function recordAgain(recorded: Figures | undefined, measured: Figures, changed: readonly Figure[]): Figures {
  return { ...(recorded ?? measured), ...Object.fromEntries(changed.map((figure) => [figure, measured[figure]])) }
}
