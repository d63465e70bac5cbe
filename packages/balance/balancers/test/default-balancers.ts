import type { SplitHint } from '@base-kv/landscape'
import { configure, FactoryRegistry, settingsOf, type View } from '@base-kv/runtime/internal'
import { BalancerHarness, modelLoad } from '@base-kv/test-kit'
import { builtInFactories } from '../src/index.ts'

export const { balancers } = configure(new FactoryRegistry(builtInFactories(2)), 'kv.store', { named: null })

/** Evaluates a default balancer of kv.store, with the rules that an operator has `set`. */
export function balancer(name: string, set: Record<string, number> = {}, view: Partial<View> = {}) {
  const configured = balancers.find((one) => one.factory.shortName === name)!
  const { factory, rules, defaultedRules, isDefaulted } = settingsOf(configured, { rules: set })
  return new BalancerHarness(factory.make(), rules, { defaultedRules, isDefaulted, explain: true, ...view })
}

/** Steady, evenly spread gets at `rate` keys per second. */
export const modelReads = (...load: Parameters<typeof modelLoad>): SplitHint => ({
  ...modelLoad(...load),
  type: 'kv_io_query',
})
