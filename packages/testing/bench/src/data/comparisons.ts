/** Pairs of measurements whose ratio has a target. */
import type { Machine } from '../machine.ts'
import { median } from '../statistics.ts'

interface Comparison {
  readonly what: string
  readonly measured: number
  readonly baseline: number
  readonly ratioMax: number
}

export interface DataResults {
  readonly startedAt: string
  readonly machine: Machine
  readonly comparisons: readonly Comparison[]
}

type Compare = (
  what: string,
  ratioMax: number,
  measure: () => Promise<number>,
  baseline: () => Promise<number>,
) => Promise<void>

/** `compare` measures both sides alternately, and adds their medians to `comparisons`. */
export function comparer(rounds: number, say: (line: string) => void): { comparisons: Comparison[]; compare: Compare } {
  const comparisons: Comparison[] = []
  const compare: Compare = async (what, ratioMax, measure, baseline) => {
    say(what)
    const pairs: [number, number][] = []
    while (pairs.length < rounds) pairs.push([await measure(), await baseline()])
    comparisons.push({
      what,
      ratioMax,
      measured: median(pairs.map(([a]) => a)),
      baseline: median(pairs.map(([, b]) => b)),
    })
  }
  return { comparisons, compare }
}

export const dataTable = ({ comparisons }: DataResults): string[][] => [
  ['Comparison', 'Measured', 'Baseline', 'Ratio', 'Target'],
  ...comparisons.map(({ what, measured, baseline, ratioMax }) => [
    what,
    ...[measured, baseline, measured / baseline].map((number) => number.toFixed(2)),
    `<= ${ratioMax}: ${measured / baseline <= ratioMax ? 'reached' : 'missed'}`,
  ]),
]
