/** Shows balancer rules so that a rule that does not apply never looks effective. */
import type { Read } from '../call-admin.ts'

export type BalancerState = Read['/store/balancer'][string][string]

export const rulesText = (rules: Readonly<Record<string, number>>): string =>
  Object.entries(rules)
    .map(([key, value]) => `${key}=${value}`)
    .join(' ')

/** The effective rules, then those that have a value but do not apply. */
export function stateRulesText({ disable, suspended, loadRules, inactiveRules = {} }: BalancerState): string {
  const isRunning = !disable && suspended === undefined
  const unused = Object.entries(inactiveRules).flatMap(([key, { value }]) =>
    value === undefined ? [] : [[key, value]],
  )
  const inactive = rulesText({ ...(!isRunning && loadRules), ...Object.fromEntries(unused) })
  return [isRunning ? rulesText(loadRules) : '', inactive && `(not in effect: ${inactive})`].filter(Boolean).join(' ')
}

/** Why a rule that was set to `value` applies on no store. Undefined if it does, or if no store has reported on it yet. */
export function whyInactive(states: readonly BalancerState[], rule: string, value: number): string | undefined {
  if (states.length > 0 && states.every(({ disable }) => disable)) return 'the balancer is disabled'
  if (states.some(({ loadRules, inactiveRules }) => loadRules[rule] === value && !inactiveRules?.[rule]))
    return undefined
  return states.map(({ inactiveRules }) => inactiveRules?.[rule]).find((one) => one?.value === value)?.reason
}
