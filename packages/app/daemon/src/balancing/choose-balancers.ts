/** Builds the registry of balancers, and selects from the configuration those that each service starts with. */
import { dirname, resolve } from 'node:path'
import { builtInFactories } from '@base-kv/balancers'
import { type Log, toKvError } from '@base-kv/base'
import { configError, type GivenBalancer, isPackageExport, serviceSections } from '@base-kv/config'
import { type BalancerProblem, type Configured, configure, FactoryRegistry } from '@base-kv/runtime/internal'
import type { NodeConfig } from '../config/index.ts'
import { coresOf } from '../cpu/cpu-limit.ts'
import { isolatedFactories } from '../plugins/plugin-factories.ts'

interface OfService {
  readonly balancers: readonly Configured[]
  readonly retryMs: number
  readonly bootstrapDelayMs: number
}

export interface ChosenBalancers {
  readonly registry: FactoryRegistry
  readonly of: ReadonlyMap<string, OfService>
}

/**
 * Also validates the settings of services that this node does not host.
 * @throws KvError BadConfig
 */
export async function chooseBalancers(config: NodeConfig, log: Log): Promise<ChosenBalancers> {
  const registry = new FactoryRegistry(builtInFactories(coresOf(config)))
  await addCustomBalancers(registry, config)
  const of = new Map<string, OfService>()
  for (const { service, key } of serviceSections) {
    const { balancers: given, zombieProbeDelayMs, bootstrapDelayMs, retryDelayMs: retryMs } = config[key].balanceConfig
    const named = given && Object.fromEntries(given.map(({ name, rules }) => [name, rulesOf(rules)]))
    for (const { name, rules, origin } of given ?? []) {
      const found = registry.find(service, name)
      if (!found.found) continue
      await found.factory.prepareRules?.(rulesOf(rules)).catch((thrown: unknown) => {
        throw configError(origin, toKvError(thrown).message, 'see docs/reference/custom-balancers.md')
      })
    }
    const { balancers, problems } = configure(registry, service, { named, builtin: { zombieProbeDelayMs } })
    const [problem] = problems
    if (problem && given) throw refusal(problem, given, service)
    if (given && !config.stores.includes(service)) {
      log.info('balancers are configured for a store that this node does not host', { store: service })
    }
    of.set(service, { balancers, retryMs, bootstrapDelayMs })
  }
  return { registry, of }
}

/** Loads each third-party balancer once, even if several services use it. */
async function addCustomBalancers(registry: FactoryRegistry, config: NodeConfig): Promise<void> {
  const load = async (
    kind: 'plugin' | 'balancer',
    { name, folder, origin }: NodeConfig['plugins'][number],
  ): Promise<void> => {
    try {
      for (const factory of await isolatedFactories({ name, folder, kind })) registry.add(factory)
    } catch (thrown) {
      const { message } = toKvError(thrown)
      throw configError(origin, `cannot load ${kind} ${name}: ${message}`, 'see docs/reference/custom-balancers.md')
    }
  }
  for (const plugin of config.plugins) await load('plugin', plugin)
  const named = serviceSections.flatMap(({ key }) => config[key].balanceConfig.balancers ?? [])
  const custom = new Map(named.filter(({ name }) => isPackageExport(name)).map((given) => [given.name, given]))
  for (const [name, { origin }] of custom) {
    const folder = origin.kind === 'file' ? dirname(resolve(origin.file)) : process.cwd()
    await load('balancer', { name, folder, origin })
  }
}

const rulesOf = (rules: GivenBalancer['rules']): Record<string, unknown> =>
  Object.fromEntries(rules.map(({ key, value }) => [key, value]))

function refusal(problem: BalancerProblem, given: readonly GivenBalancer[], service: string): Error {
  const balancer = given.find(({ name }) => name === problem.name) as GivenBalancer
  switch (problem.kind) {
    case 'unknown':
      return configError(
        balancer.origin,
        `${service} has no balancer "${problem.name}"`,
        problem.meant ? `did you mean "${problem.meant}"?` : 'docs/configuration.md lists them',
      )
    case 'twice':
      return configError(
        balancer.origin,
        `${problem.className} is listed twice, here as "${problem.name}"`,
        'keep one of the two',
      )
    case 'rule': {
      const { key, given: value, allowed, meant } = problem.problem
      const origin = balancer.rules.find((rule) => rule.key === key)?.origin ?? balancer.origin
      return configError(
        origin,
        `rule ${key} is ${value}; allowed: ${allowed}`,
        meant ? `did you mean "${meant}"?` : 'or omit it to use the default',
      )
    }
  }
}
