/** How the text that an operator gives for a rule becomes its value. */
import { coerceQuantity } from '@base-kv/base'

/** The only rule whose value is a list of names. All others take numbers. */
export const ZONES_RULE = 'preferredZones'

/** Its value stays text, because a zone may be called `01`. What-if puts the balancer's name before that of the rule. */
export const isZonesRule = (name: string): boolean => name.split(/[.:]/).at(-1) === ZONES_RULE

/** Converts the text of each numeric rule, which may have a unit. Other values are unchanged, for validation to judge. */
export const coerceRules = (rules: Readonly<Record<string, unknown>>): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(rules).map(([name, value]) => [name, isZonesRule(name) ? value : coerceQuantity(name, value)]),
  )
