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

const TIME_UNITS = [
  ['days', 86_400_000],
  ['h', 3_600_000],
  ['min', 60_000],
  ['s', 1_000],
] as const

/** "3.75 s", "3 min 43 s" or "2 days 5 h". */
export function duration(ms: number): string {
  for (const [index, [unit, unitMs]] of TIME_UNITS.entries()) {
    const smaller = TIME_UNITS[index + 1]
    // Days only from two on, so that the plural is right.
    if (!smaller || 1_000 * Math.round(ms / 1_000) < (unit === 'days' ? 2 : 1) * unitMs) continue
    const [restUnit, restMs] = smaller
    const roundedMs = restMs * Math.round(ms / restMs)
    const rest = (roundedMs % unitMs) / restMs
    return `${Math.floor(roundedMs / unitMs)} ${unit}${rest > 0 ? ` ${rest} ${restUnit}` : ''}`
  }
  return ms < 1_000 ? `${Number(ms.toPrecision(3))} ms` : `${Number((ms / 1_000).toPrecision(3))} s`
}

export const percentage = (share: number): string => `${Math.round(100 * share)}%`

/** The value of a balancer rule in the unit that the rule's name implies. Undefined if it implies none. */
export function ruleValue(rule: string, value: number): string | undefined {
  if (!Number.isFinite(value) || value < 0) return undefined
  if (rule.endsWith('Ms')) return duration(value)
  if (rule.includes('Nanos')) return duration(value / 1e6)
  return /Bytes|Size/.test(rule) ? bytes(value) : undefined
}
