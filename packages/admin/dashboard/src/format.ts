const precise = new Intl.NumberFormat('en', { maximumFractionDigits: 2 })
const short = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 })
const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB']

export const compareNames = new Intl.Collator('en', { numeric: true }).compare

export const number = (value: number): string => precise.format(value)

export const compact = (value: number): string => short.format(value)

export const plural = (count: number, noun: string): string => `${number(count)} ${noun}${count === 1 ? '' : 's'}`

export const time = (at: number | string): string => new Date(at).toTimeString().slice(0, 8)

export function bytes(value: number | null): string {
  if (value === null) return '–'
  const power = Math.min(BYTE_UNITS.length - 1, Math.floor(Math.log2(Math.max(1, value)) / 10))
  return `${Number((value / 1_024 ** power).toPrecision(3))} ${BYTE_UNITS[power]}`
}
