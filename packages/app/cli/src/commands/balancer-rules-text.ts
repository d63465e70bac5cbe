/** Shows balancer rules so that a rule that does not apply never looks effective. */
import { coerceQuantity, isDurationName } from '@base-kv/base'
import type { Read } from '../call-admin.ts'
import { type Format, isTable } from '../output/print.ts'
import type { RuleValue } from '../parse-rules.ts'

export type BalancerState = Read['/store/balancer'][string][string]

const SIZE_UNITS = ['TiB', 'GiB', 'GB', 'MiB', 'MB', 'KiB', 'kB']
const TIME_UNITS = ['d', 'h', 'm', 's', 'ms']

/** Uses the largest unit that gives a whole number, so that `rules set` reads back exactly the same value. */
export function ruleValueText(rule: string, value: RuleValue): string {
  if (typeof value !== 'number') return String(value) || '[]'
  for (const unit of isDurationName(rule) ? TIME_UNITS : SIZE_UNITS) {
    const size = coerceQuantity(rule, `1${unit}`)
    if (typeof size === 'number' && value > 0 && Number.isSafeInteger(value) && value % size === 0)
      return `${value / size}${unit}`
  }
  return String(value)
}

/** Only tables have units. */
export const rulesText = (rules: Readonly<Record<string, RuleValue>>, format: Format): string =>
  Object.entries(rules)
    .map(([key, value]) => `${key}=${isTable(format) || typeof value !== 'number' ? ruleValueText(key, value) : value}`)
    .join(' ')

/** The fixed rules, then the automatic ones, then those that have a value but do not apply. */
export function stateRulesText(
  { disable, suspended, loadRules, listRules, inactiveRules = {}, automaticRules = [] }: BalancerState,
  format: Format,
): string {
  const values = { ...loadRules, ...listRules }
  const isRunning = !disable && suspended === undefined
  const unused = Object.entries(inactiveRules).flatMap(([key, { value }]) =>
    value === undefined ? [] : [[key, value]],
  )
  const inactive = rulesText({ ...(!isRunning && values), ...Object.fromEntries(unused) }, format)
  // Scripts read the raw format, which stays a plain list.
  const marked = isTable(format) ? automaticRules : []
  const effective = (isAutomatic: boolean): string => {
    const rules = Object.entries(values).filter(([key]) => marked.includes(key) === isAutomatic)
    return isRunning ? rulesText(Object.fromEntries(rules), format) : ''
  }
  const automatic = effective(true)
  return [effective(false), automatic && `(automatic: ${automatic})`, inactive && `(not in effect: ${inactive})`]
    .filter(Boolean)
    .join(' ')
}

/** Why a rule that was set to `value` applies on no store. Undefined if it does, or if no store has reported on it yet. */
export function whyInactive(states: readonly BalancerState[], rule: string, value: RuleValue): string | undefined {
  if (states.length > 0 && states.every(({ disable }) => disable)) return 'the balancer is disabled'
  if (states.some(({ loadRules, inactiveRules }) => loadRules[rule] === value && !inactiveRules?.[rule]))
    return undefined
  return states.map(({ inactiveRules }) => inactiveRules?.[rule]).find((one) => one?.value === value)?.reason
}
