import { coerceQuantity, KvError, nearest, refuseDuplicateFields } from '@base-kv/base'
import { coerceRules, isZonesRule, ZONES_RULE } from '@base-kv/runtime/internal'

export type RuleValue = number | string[]

/** What-if accepts the balancer's name before that of the rule. */
const ruleOf = (name: string): string => name.replace(/^.*[.:]/, '')

/**
 * Parses `rule=value`, or a JSON object of rules. Values take the units of the configuration file.
 * @throws KvError BadRequest
 */
export function parseRules(text: string): [string, RuleValue][] {
  const [, name, value = ''] = /^([^={]+)=(.*)$/s.exec(text) ?? []
  if (name !== undefined) return [[name, ruleValue(name, value)]]
  const rules = Object.entries(coerceRules(jsonObject(text)))
  if (rules.length === 0)
    throw new KvError('BadRequest', `"${text}" is not a valid rule`, {
      hint: 'use name=value, such as votersPerRange=5',
    })
  refuseDuplicateFields(text)
  // The node validates the values, but an infinite one would reach it as null, which removes the override.
  return rules.map(([rule, given]) => [
    rule,
    typeof given === 'number' ? ruleValue(rule, String(given)) : (given as RuleValue),
  ])
}

/** @throws KvError BadRequest if a rule has two values */
export function distinctRules(given: readonly (readonly [string, RuleValue])[]): Record<string, RuleValue> {
  const rules = Object.fromEntries(given)
  const [name] = given.find(([rule, value]) => JSON.stringify(rules[rule]) !== JSON.stringify(value)) ?? []
  if (name === undefined) return rules
  throw new KvError('BadRequest', `the rule ${name} has two different values`, { hint: 'give each rule once' })
}

/** Empty if the text is not a JSON object. */
function jsonObject(text: string): Record<string, unknown> {
  try {
    return text.startsWith('{') ? (JSON.parse(text) as Record<string, unknown>) : {}
  } catch {
    return {}
  }
}

function ruleValue(name: string, text: string): RuleValue {
  if (text.trim() === '') {
    throw new KvError('BadRequest', `the rule ${name} has no value`, {
      hint: 'give one, or remove the override with `base-kv balancer rules unset BALANCER RULE`',
    })
  }
  if (isZonesRule(name)) {
    const names = text.trim().replace(/^\[(.*)]$/s, '$1')
    return names.trim() === ''
      ? []
      : names
          .replace(/,\s*$/, '')
          .split(',')
          .map((one) => one.trim().replace(/^"(.*)"$/, '$1'))
  }
  // `Number` adds the forms that YAML and JSON parse themselves, such as 1e6.
  const value = Number(coerceQuantity(name, text))
  if (Number.isFinite(value)) return value
  const meant = nearest(ruleOf(name), [ZONES_RULE])
  throw new KvError('BadRequest', `"${text}" is not a valid value for ${name}`, {
    hint: meant
      ? `did you mean ${meant}?`
      : 'use a number; a size takes units such as 64MiB, and a rule that ends in Ms takes units such as 10m',
  })
}
