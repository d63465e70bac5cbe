/** Formats the measurements in a balancer's reasons. Every evaluation formats some for each range, so `Intl` is avoided. */

const grouped = (value: number): string => String(Math.round(value)).replace(/\B(?=(\d{3})+$)/g, ',')

/** Keeps one decimal below 10. */
const rounded = (value: number): string => (value < 10 ? String(Math.round(10 * value) / 10) : grouped(value))

/** @param share 1 for 100% */
export const percentText = (share: number): string => `${rounded(100 * share)}%`

export const rateText = (perSecond: number, unit: 'keys' | 'reads' = 'keys'): string =>
  `${rounded(perSecond)} ${unit}/s`

export const countText = (count: number, noun: string): string => `${grouped(count)} ${noun}${count === 1 ? '' : 's'}`

const MEASUREMENT = / ?\b\d[\d,.]*(?:%| (?:keys|reads|[µm]?s|min|h|d|(?:[KMGT]i)?B)\b)/g

/** Two reasons that differ only in their percentages, rates, durations and sizes give the same result. */
export const withoutMeasurements = (reason: string): string => reason.replaceAll(MEASUREMENT, '')
