/** Balancer rules are named numbers. One specification per rule validates it and describes it. */
import { nearest } from '@base-kv/base/internal'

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
  /**
   * What the balancer does while the rule is not set, if that differs from setting it to `initial`.
   * @internal
   */
  readonly automatic?: string
  readonly allows: (value: number) => boolean
  /** The valid values, such as "a number from 0 to 1". */
  readonly allowed: string
  /** The description in the reference. */
  readonly about: string
}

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
export function problemsOf(specs: readonly RuleSpec[], given: Readonly<Record<string, unknown>>): RuleProblem[] {
  const problems: RuleProblem[] = []
  for (const [key, value] of Object.entries(given)) {
    const spec = specs.find((one) => one.key === key)
    if (spec === undefined) {
      const known = specs.map((one) => one.key)
      const meant = nearest(key, known)
      const allowed = known.length > 0 ? `one of ${known.join(', ')}` : 'no rule'
      problems.push({ key, given: shown(value), allowed, ...(meant ? { meant } : {}) })
    } else if (typeof value !== 'number' || !Number.isFinite(value) || !spec.allows(value)) {
      problems.push({ key, given: shown(value), allowed: spec.allowed })
    }
  }
  return problems
}

/** Like `problemsOf`, but accepts aliases. */
export function payloadProblems(specs: readonly RuleSpec[], payload: Readonly<Record<string, unknown>>): RuleProblem[] {
  return [...problemsOf(specs, rulesByKey(specs, payload)), ...ambiguitiesOf(specs, payload)]
}

/** Finds rules that `payload` sets under two names. */
export function ambiguitiesOf(specs: readonly RuleSpec[], payload: Readonly<Record<string, unknown>>): RuleProblem[] {
  return specs.flatMap(({ key, aliases = [] }) => {
    const [one, other] = [...aliases, key].filter((name) => Object.hasOwn(payload, name))
    if (one === undefined || other === undefined) return []
    return [{ key: one, given: shown(payload[one]), allowed: `either ${one} or ${other}` }]
  })
}

export const rulesByKey = (
  specs: readonly RuleSpec[],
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
