/** Balancer rules are named numbers or, for built-in balancers, named lists. One specification per rule validates it and describes it. */
import { nearest } from '@base-kv/base'

export type RuleValue = number
export type Rules = Readonly<Record<string, RuleValue>>

export interface RuleSpec {
  readonly key: string
  /** Names that configuration files may use instead. */
  readonly aliases?: readonly string[]
  /** The default, which must be valid. */
  readonly initial: RuleValue
  /** Shown instead of `initial` when the default depends on the machine. */
  readonly initialText?: string
  /** What the balancer does while the rule is not set. Absent if that equals setting it to `initial`. */
  readonly automatic?: string
  readonly allows: (value: number) => boolean
  /** The valid values, such as "a number from 0 to 1". */
  readonly allowed: string
  /** The description in the reference. */
  readonly about: string
}

/** Kept apart from `Rules`, whose values are numbers for plugins and HTTP clients. */
export type ListRules = Readonly<Record<string, readonly string[]>>

/** A rule whose value is an ordered list of names. Its default is the empty list. */
export interface ListRuleSpec extends Pick<RuleSpec, 'key' | 'aliases' | 'allowed' | 'about'> {
  readonly allowsList: (names: readonly string[]) => boolean
}

export type AnyRuleSpec = RuleSpec | ListRuleSpec

export interface RuleProblem {
  readonly key: string
  /** What was given, as JSON. */
  readonly given: string
  readonly allowed: string
  /** The closest rule name, if the given one is unknown. */
  readonly meant?: string
}

export const initialRules = (specs: readonly RuleSpec[]): Rules =>
  Object.fromEntries(specs.map(({ key, initial }) => [key, initial]))

/** Validates `given`, which need not name every rule. */
export function problemsOf(specs: readonly AnyRuleSpec[], given: Readonly<Record<string, unknown>>): RuleProblem[] {
  const problems: RuleProblem[] = []
  for (const [key, value] of Object.entries(given)) {
    const spec = specs.find((one) => one.key === key)
    if (spec === undefined) {
      const known = specs.map((one) => one.key)
      const meant = nearest(key, known)
      const allowed = known.length > 0 ? `one of ${known.join(', ')}` : 'no rule'
      problems.push({ key, given: shown(value), allowed, ...(meant ? { meant } : {}) })
    } else if (!isValid(spec, value)) {
      problems.push({ key, given: shown(value), allowed: spec.allowed })
    }
  }
  return problems
}

function isValid(spec: AnyRuleSpec, value: unknown): boolean {
  if ('allows' in spec) return typeof value === 'number' && Number.isFinite(value) && spec.allows(value)
  const names = namesOf(value)
  return names !== null && spec.allowsList(names)
}

/** Accepts a list, or names with commas between them. A name that consists of digits arrives as a number. */
function namesOf(value: unknown): string[] | null {
  const items: unknown[] = Array.isArray(value)
    ? value
    : typeof value === 'string'
      ? value.replace(/,\s*$/, '').split(',')
      : [value]
  const isName = (item: unknown): boolean => typeof item === 'string' || Number.isSafeInteger(item)
  return items.every(isName) ? items.map((item) => String(item).trim()) : null
}

/** Divides rules by their kind, and leaves out the invalid ones. */
export function validRules(
  specs: readonly AnyRuleSpec[],
  given: Readonly<Record<string, unknown>>,
): { readonly rules: Rules; readonly listRules: ListRules } {
  const rules: Record<string, number> = {}
  const listRules: Record<string, readonly string[]> = {}
  for (const [key, value] of Object.entries(given)) {
    const spec = specs.find((one) => one.key === key)
    if (spec === undefined || !isValid(spec, value)) continue
    if ('allows' in spec) rules[key] = value as number
    else listRules[key] = namesOf(value) ?? []
  }
  return { rules, listRules }
}

/** Like `problemsOf`, but accepts aliases. */
export function payloadProblems(
  specs: readonly AnyRuleSpec[],
  payload: Readonly<Record<string, unknown>>,
): RuleProblem[] {
  return [...problemsOf(specs, rulesByKey(specs, payload)), ...ambiguitiesOf(specs, payload)]
}

/** Finds rules that `payload` sets under two names. */
export function ambiguitiesOf(
  specs: readonly AnyRuleSpec[],
  payload: Readonly<Record<string, unknown>>,
): RuleProblem[] {
  return specs.flatMap(({ key, aliases = [] }) => {
    const [one, other] = [...aliases, key].filter((name) => Object.hasOwn(payload, name))
    if (one === undefined || other === undefined) return []
    return [{ key: one, given: shown(payload[one]), allowed: `either ${one} or ${other}` }]
  })
}

export const rulesByKey = (
  specs: readonly AnyRuleSpec[],
  payload: Readonly<Record<string, unknown>>,
): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(payload).map(([name, value]) => [
      specs.find(({ aliases }) => aliases?.includes(name))?.key ?? name,
      value,
    ]),
  )

/** Merges valid overrides into the defaults. */
export const effectiveRules = (specs: readonly RuleSpec[], override: Rules): Rules => ({
  ...initialRules(specs),
  ...override,
})

const shown = (value: unknown): string =>
  typeof value === 'number' && !Number.isFinite(value) ? String(value) : (JSON.stringify(value) ?? typeof value)

const RULE_MAX = 1e15
/** A larger value must be a typing error. */
const VOTERS_MAX = 999_999

// ---- Common validators ----

export const wholeFrom = (min: number) => ({
  allows: (value: number) => Number.isSafeInteger(value) && value >= min && value <= RULE_MAX,
  allowed: `a whole number from ${min} to ${RULE_MAX}`,
})

export const oddFrom1 = {
  allows: (value: number) => Number.isSafeInteger(value) && value >= 1 && value <= VOTERS_MAX && value % 2 === 1,
  allowed: `an odd whole number from 1 to ${VOTERS_MAX}`,
}

export const share = { allows: (value: number) => value >= 0 && value <= 1, allowed: 'a number from 0 to 1' }

export const notNegative = {
  allows: (value: number) => value >= 0 && value <= RULE_MAX,
  allowed: `a number from 0 to ${RULE_MAX}`,
}
