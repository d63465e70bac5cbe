/** Resolves the balancers that the configuration names for a service. */
import type { Configured } from './instance.ts'
import { allSpecsOf } from './factory.ts'
import type { FactoryRegistry } from './factory-registry.ts'
import { payloadProblems, type RuleProblem, type RuleSpec, type Rules, rulesByKey, validRules } from './rules.ts'

/** Rules by balancer name, as in the configuration file. */
export type NamedBalancers = Readonly<Record<string, Readonly<Record<string, unknown>>>>

export type BalancerProblem =
  | { readonly kind: 'unknown'; readonly name: string; readonly meant: string | undefined }
  /** Two names refer to the same balancer. */
  | { readonly kind: 'twice'; readonly name: string; readonly className: string }
  | { readonly kind: 'rule'; readonly name: string; readonly problem: RuleProblem }

export interface Configuration {
  /** Every balancer of the service, in evaluation order. */
  readonly balancers: readonly Configured[]
  /** If not empty, the configuration must be rejected. */
  readonly problems: readonly BalancerProblem[]
}

export interface ConfigureOptions {
  /** Null if the configuration names no balancers, so the defaults run. */
  readonly named: NamedBalancers | null
  /** Valid rules for the balancers that are always on. */
  readonly builtin?: Rules
}

/** Named balancers are enabled. The others exist disabled, and can be enabled at run time. */
export function configure(
  registry: FactoryRegistry,
  service: string,
  { named, builtin = {} }: ConfigureOptions,
): Configuration {
  const problems: BalancerProblem[] = []
  const rulesOf = new Map<string, Pick<Configured, 'rules' | 'listRules'>>()
  for (const [name, payload] of Object.entries(named ?? {})) {
    const found = registry.find(service, name)
    if (!found.found) {
      problems.push({ kind: 'unknown', name, meant: found.meant })
      continue
    }
    const { className } = found.factory
    const specs = allSpecsOf(found.factory)
    if (rulesOf.has(className)) problems.push({ kind: 'twice', name, className })
    const wrong = payloadProblems(specs, payload)
    problems.push(...wrong.map((problem) => ({ kind: 'rule' as const, name, problem })))
    if (wrong.length === 0) rulesOf.set(className, validRules(specs, rulesByKey(specs, payload)))
  }
  const balancers = registry.of(service).map((factory): Configured => {
    const isOn = named === null ? factory.isEnabledByDefault : rulesOf.has(factory.className)
    const set = factory.isBuiltin ? { rules: ofSpecs(factory.specs, builtin) } : rulesOf.get(factory.className)
    return { factory, isDisabled: !isOn && !factory.isBuiltin, isDefaulted: named === null, rules: {}, ...set }
  })
  return { balancers, problems }
}

const ofSpecs = (specs: readonly RuleSpec[], rules: Rules): Rules =>
  Object.fromEntries(Object.entries(rules).filter(([key]) => specs.some((spec) => spec.key === key)))
