/** The table of results, and the lines below it. */
import type { Figure, Figures, Verdict } from './judge.ts'

export interface Result {
  readonly name: string
  readonly unit: string
  readonly measured: Figures
  readonly recorded: Figures | undefined
  readonly verdict: Verdict
}

const WORDS: Readonly<Record<Figure, string>> = { failed: 'failed operations', rate: 'rate', slowestMs: 'slowest call' }
const FAULTS_SHOWN = 3

const show = (value: number | undefined): string =>
  value === undefined ? '-' : (value < 100 ? Number(value.toPrecision(3)) : Math.round(value)).toLocaleString('en')

export function problemsOf({ measured, recorded, verdict: { faults, worse } }: Result): string[] {
  const worseLines = worse.map((figure) => {
    const [lowest, , highest] = recorded![figure].map(show)
    return `the ${WORDS[figure]}: ${show(measured[figure][1])}, which is over a tenth worse than the recorded ${lowest} to ${highest}`
  })
  return [
    ...faults.slice(0, FAULTS_SHOWN),
    ...worseLines,
    ...(recorded ? [] : ['it has no recorded figures; add --record']),
  ]
}

function outcomeOf(result: Result): string {
  if (problemsOf(result).length > 0) return 'FAIL'
  const { known, better } = result.verdict
  return [...(known.length > 0 ? ['known failure'] : []), ...(better.length > 0 ? ['better'] : [])].join(', ') || 'ok'
}

export function tableOf(
  results: readonly Result[],
  version: string,
  released: Readonly<Record<string, Figures>>,
): string {
  const rows = [
    ['scenario', 'failed', version, 'rate', version, '', 'slowest ms', version, ''],
    ...results.map((result) => {
      const { name, unit, measured } = result
      const pair = (figure: Figure): string[] => [show(measured[figure][1]), show(released[name]?.[figure][1])]
      return [name, ...pair('failed'), ...pair('rate'), unit, ...pair('slowestMs'), outcomeOf(result)]
    }),
  ]
  const widths = rows[0]!.map((_, column) => Math.max(...rows.map((row) => row[column]!.length)))
  const isText = (column: number): boolean => column === 0 || rows[0]![column] === ''
  const line = (row: readonly string[]): string =>
    row
      .map((cell, column) => cell[isText(column) ? 'padEnd' : 'padStart'](widths[column]!))
      .join('  ')
      .trimEnd()
  return rows.map(line).join('\n')
}

/** The known failures that occurred, and then what must be resolved. */
export function findingsOf(results: readonly Result[]): string[] {
  const known = new Set(results.flatMap(({ verdict }) => verdict.known))
  const better = results.filter(({ verdict }) => verdict.better.length > 0)
  return [
    ...[...known].map(({ fault }) => `known failure: ${fault}`),
    ...(better.length > 0 ? ['Some figures are over a tenth better than recorded. Add --record to keep them.'] : []),
    ...results.flatMap((result) => problemsOf(result).map((problem) => `FAIL ${result.name}: ${problem}`)),
  ]
}
