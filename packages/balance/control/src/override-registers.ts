/**
 * Operators' overrides as gossiped registers: `b/SERVICE/d/CLASS` holds whether a balancer is disabled, and
 * `b/SERVICE/r/RULE/CLASS` holds one rule, so concurrent changes to different rules do not conflict. An empty value
 * removes an override.
 */
import {
  ambiguitiesOf,
  type AnyRuleSpec,
  type Override,
  problemsOf,
  type RuleProblem,
  rulesByKey,
} from '@base-kv/runtime/internal'

/** Register values by key, without the empty ones. */
export type Registers = ReadonlyMap<string, string>

export const disableKey = (store: string, className: string): string => `b/${store}/d/${className}`
const ruleKey = (store: string, className: string, rule: string): string => `b/${store}/r/${rule}/${className}`

/** The class name comes last, because it may contain slashes. */
const KEY = /^b\/([^/]+)\/(?:d|r\/([^/]+))\/(.+)$/s

/** By class name. Malformed values are ignored. */
export function overridesOf(store: string, registers: Registers): Map<string, Override> {
  const overrides = new Map<string, Override>()
  for (const [key, text] of registers) {
    const [, of, rule, className] = KEY.exec(key) ?? []
    if (of !== store || className === undefined) continue
    const value = parse(text)
    const known = overrides.get(className) ?? { rules: {} }
    if (rule === undefined && typeof value === 'boolean') overrides.set(className, { ...known, disable: value })
    else if (rule !== undefined && (typeof value === 'number' || Array.isArray(value))) {
      overrides.set(className, { ...known, rules: { ...known.rules, [rule]: value } })
    }
  }
  return overrides
}

/** Validates a change of overrides. Null removes an override, even one of a rule that no longer exists. */
export function problemsOfChange(
  specs: readonly AnyRuleSpec[],
  current: Override['rules'],
  rules: Readonly<Record<string, unknown>>,
): RuleProblem[] {
  const isKnown = (name: string): boolean =>
    Object.hasOwn(current, name) || specs.some(({ key, aliases }) => key === name || aliases?.includes(name))
  const assigned = Object.entries(rules).filter(([name, value]) => value !== null || !isKnown(name))
  // A removal under one name also conflicts with a value under another.
  return [...problemsOf(specs, rulesByKey(specs, Object.fromEntries(assigned))), ...ambiguitiesOf(specs, rules)]
}

export const ruleRegisters = (store: string, className: string, rules: Readonly<Record<string, unknown>>): Registers =>
  new Map(
    Object.entries(rules).map(([rule, value]) => [
      ruleKey(store, className, rule),
      value === null ? '' : JSON.stringify(value),
    ]),
  )

function parse(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return undefined
  }
}
