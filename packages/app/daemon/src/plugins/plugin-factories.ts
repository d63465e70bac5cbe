/** Balancer factories for a third-party package. None of the package's code runs on the main thread. */
import { KvError, toKvError } from '@base-kv/base'
import { type BalancerFactory, type IsolatedBalancer, rulesByKey } from '@base-kv/runtime/internal'
import { PluginThread } from './plugin-thread.ts'
import type { PluginSource } from './plugin-worker.ts'

const REJECTED_VALUES_MAX = 1_000

/** @throws Error if the package cannot be loaded or exports no balancer */
export async function isolatedFactories(source: PluginSource): Promise<BalancerFactory[]> {
  const described = await withThread(source, (thread) => thread.call('load'))
  return described.map((factory): BalancerFactory => {
    const { className } = factory
    // A value that was not checked here arrived by gossip, from the node that checked it.
    const rejected = new Set<string>()
    const specs = factory.specs.map((spec) => ({
      ...spec,
      allows: (value: number) => !rejected.has(`${spec.key}=${value}`),
    }))
    return {
      ...factory,
      specs,
      make() {
        throw new Error(`${className} runs only in a worker thread`)
      },
      isolate: () => isolate(source, className),
      async prepareRules(rules) {
        const given = Object.entries(rulesByKey(specs, rules)).filter(
          ([key, value]) => Number.isFinite(value) && specs.some((spec) => spec.key === key),
        ) as [string, number][]
        if (given.length === 0) return
        if (rejected.size > REJECTED_VALUES_MAX) rejected.clear()
        await withThread(source, async (thread) => {
          await thread.call('load')
          for (const [key, value] of given)
            if (!(await thread.call('allows', className, key, value))) rejected.add(`${key}=${value}`)
        }).catch((thrown: unknown) => {
          throw new KvError('BadRequest', `${className} failed to validate its rules: ${toKvError(thrown).message}`)
        })
      },
    }
  })
}

function isolate(source: PluginSource, className: string): IsolatedBalancer {
  const thread = new PluginThread(source)
  let loaded: Promise<unknown> | undefined
  return {
    async evaluate(view) {
      await (loaded ??= thread.call('load'))
      return thread.call('balance', className, view)
    },
    close: () => thread.close(),
  }
}

function withThread<T>(source: PluginSource, use: (thread: PluginThread) => Promise<T>): Promise<T> {
  const thread = new PluginThread(source)
  return use(thread).finally(() => thread.close())
}
