import { formatDuration, formatSize } from '@base-kv/base'

const precise = new Intl.NumberFormat('en', { maximumFractionDigits: 2 })
const short = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 })

export const compareNames = new Intl.Collator('en', { numeric: true }).compare

export const number = (value: number): string => precise.format(value)

export const compact = (value: number): string => short.format(value)

export const plural = (count: number, noun: string): string => `${number(count)} ${noun}${count === 1 ? '' : 's'}`

export const time = (at: number | string): string => new Date(at).toTimeString().slice(0, 8)

export const bytes = (value: number | null): string => (value === null ? '–' : formatSize(value))

export const percentage = (share: number): string => `${Math.round(100 * share)}%`

/** The value of a balancer rule in the unit that the rule's name implies. Undefined if it implies none. */
export function ruleValue(rule: string, value: number): string | undefined {
  if (!Number.isFinite(value) || value < 0) return undefined
  if (rule.endsWith('Ms')) return formatDuration(value)
  if (rule.includes('Nanos')) return formatDuration(value / 1e6)
  return /Bytes|Size/.test(rule) ? bytes(value) : undefined
}
