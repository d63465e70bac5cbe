/** Formats the measurements in a balancer's reasons. Every evaluation formats some for each range, so `Intl` is avoided. */

const grouped = (value: number): string => String(Math.round(value)).replace(/\B(?=(\d{3})+$)/g, ',')

/** Keeps one decimal below 10. */
const rounded = (value: number): string => (value < 10 ? String(Math.round(10 * value) / 10) : grouped(value))

/** @param share 1 for 100% */
export const percentText = (share: number): string => `${rounded(100 * share)}%`

export const rateText = (perSecond: number, unit: 'keys' | 'reads' = 'keys'): string =>
  `${rounded(perSecond)} ${unit}/s`

export function durationText(ms: number): string {
  if (ms > 0 && ms < 1) return `${rounded(1_000 * ms)} µs`
  if (ms > 0 && ms < 1_000) return `${rounded(ms)} ms`
  if (ms < 120_000) return `${rounded(ms / 1_000)} s`
  return ms < 7_200_000 ? `${rounded(ms / 60_000)} min` : `${rounded(ms / 3_600_000)} h`
}

export const countText = (count: number, noun: string): string => `${grouped(count)} ${noun}${count === 1 ? '' : 's'}`

const MEASUREMENT = /\b\d[\d,.]*(?:%| (?:keys|reads|[µm]?s|min|h|(?:[KMGT]i)?B)\b)/g

/** Two reasons that differ only in their percentages, rates, durations and sizes give the same result. */
export const withoutMeasurements = (reason: string): string => reason.replaceAll(MEASUREMENT, '')
