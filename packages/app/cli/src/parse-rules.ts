import { coerceQuantities, coerceQuantity, KvError } from '@base-kv/base/internal'

/** Parses `rule=value`, or a JSON object of rules. Values take the units of the configuration file. @throws KvError BadRequest */
export function parseRules(text: string): [string, number][] {
  const [, name, value = ''] = /^([^={]+)=(.*)$/s.exec(text) ?? []
  if (name !== undefined) return [[name, ruleValue(name, value)]]
  try {
    // The node validates the values.
    if (text.startsWith('{')) return Object.entries(coerceQuantities(JSON.parse(text)) as Record<string, number>)
  } catch {
    // Not JSON after all.
  }
  throw new KvError('BadRequest', `"${text}" is not a valid rule`, { hint: 'use name=value, such as votersPerRange=5' })
}

function ruleValue(name: string, text: string): number {
  if (text.trim() === '') {
    throw new KvError('BadRequest', `the rule ${name} has no value`, {
      hint: 'give one, or remove the override with `base-kv balancer rules unset`',
    })
  }
  // `Number` adds the forms that YAML and JSON parse themselves, such as 1e6.
  const value = Number(coerceQuantity(name, text))
  if (Number.isFinite(value)) return value
  throw new KvError('BadRequest', `"${text}" is not a valid value for ${name}`, {
    hint: 'use a number; a size takes units such as 64MiB, and a rule that ends in Ms takes units such as 10m',
  })
}
