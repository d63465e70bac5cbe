/** Validates what a third-party package exports, and turns it into balancer factories. */
import { KvError } from '@base-kv/base'
import type { Balancer } from './balancer.ts'
import type { BalancerFactory } from './factory.ts'
import type { RuleSpec } from './rules.ts'

export interface CustomBalancer {
  /** The services that it applies to. Absent: all. */
  readonly services?: readonly string[]
  readonly rules?: readonly RuleSpec[]
  /** Called once for each store. */
  make(): Balancer<unknown>
}

/** An export that provides balancers under names of its own. */
export interface BalancerPlugin {
  /** By class name, such as `com.example.QuietNightsBalancerFactory`. */
  readonly balancers: Readonly<Record<string, CustomBalancer>>
}

/** Class and rule names are part of gossip keys, whose length is limited. */
const NAME_LENGTH_MAX = 100
const NAME = /^[A-Za-z][A-Za-z0-9_.$-]*$/
const RULE = /^[A-Za-z][A-Za-z0-9]{0,39}$/

/** @throws KvError BadConfig */
export function pluginFactories(exported: unknown): BalancerFactory[] {
  const { balancers } = (exported ?? {}) as Partial<BalancerPlugin>
  if (typeof balancers !== 'object' || balancers === null) {
    throw new KvError('BadConfig', 'the export has no "balancers"', { hint: 'see docs/reference/custom-balancers.md' })
  }
  return Object.entries(balancers).map(([className, balancer]) => {
    if (NAME.test(className)) return customFactory(className, balancer)
    throw new KvError('BadConfig', `"${className}" is not a valid balancer name`, {
      hint: 'start with a letter, then use letters, digits and . _ $ -',
    })
  })
}

/**
 * @param className as the configuration names it
 * @throws KvError BadConfig
 */
export function customFactory(className: string, exported: unknown): BalancerFactory {
  const refuse = (what: string) =>
    new KvError('BadConfig', `${className} is not a balancer: ${what}`, {
      hint: 'see docs/reference/custom-balancers.md',
    })
  if (className.length > NAME_LENGTH_MAX) throw refuse(`its name is longer than ${NAME_LENGTH_MAX} characters`)
  if (typeof exported !== 'object' || exported === null) throw refuse('the export is not an object')
  const { services, rules = [], make } = exported as Partial<CustomBalancer>
  if (typeof make !== 'function') throw refuse('it has no function "make"')
  if (services !== undefined && !Array.isArray(services)) throw refuse('"services" is not an array')
  if (!Array.isArray(rules)) throw refuse('"rules" is not an array')
  const bad = (rules as readonly Partial<RuleSpec>[]).find((rule) => !isRule(rule))
  if (bad !== undefined) throw refuse(`rule ${JSON.stringify(bad)} needs key, initial, allows, allowed and about`)
  return {
    className,
    aliases: [],
    shortName: className.slice(Math.max(className.lastIndexOf('#'), className.lastIndexOf('.')) + 1),
    services: services ?? null,
    step: 'other',
    specs: rules as readonly RuleSpec[],
    isBuiltin: false,
    isCustom: true,
    isEnabledByDefault: false,
    make() {
      const balancer = (exported as CustomBalancer).make() as Partial<Balancer<unknown>> | undefined
      if (typeof balancer?.balance === 'function') return balancer as Balancer<unknown>
      throw refuse('"make" must return an object with a function "balance"')
    },
  }
}

const isRule = ({ key, initial, allows, allowed, about }: Partial<RuleSpec>): boolean =>
  RULE.test(key ?? '') &&
  typeof initial === 'number' &&
  typeof allows === 'function' &&
  allows(initial) &&
  typeof allowed === 'string' &&
  typeof about === 'string'
