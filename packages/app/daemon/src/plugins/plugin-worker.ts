/** The worker thread in which a third-party package runs. plugin-thread.ts starts it and enforces the deadlines. */
import { parentPort, workerData } from 'node:worker_threads'
import {
  type Balancer,
  type BalancerFactory,
  customFactory,
  pluginFactories,
  type RuleSpec,
  type View,
} from '@base-kv/runtime/internal'
import { loadExport } from './load-export.ts'

export interface PluginSource {
  /** `npm:<package>#<export>` */
  readonly name: string
  readonly folder: string
  readonly kind: 'plugin' | 'balancer'
}

const source = workerData as PluginSource
let factories: readonly BalancerFactory[] = []
let running: { readonly balancer: Balancer<unknown>; state: unknown } | undefined

function factoryOf(className: string): BalancerFactory {
  const factory = factories.find((one) => one.className === className)
  if (factory === undefined) throw new Error(`${source.name} no longer provides ${className}`)
  return factory
}

const calls = {
  /** @returns the factories without their functions */
  async load() {
    const exported = await loadExport(source.name, source.folder)
    factories = source.kind === 'plugin' ? pluginFactories(exported) : [customFactory(source.name, exported)]
    return JSON.parse(JSON.stringify(factories)) as (Omit<BalancerFactory, 'make' | 'specs'> & {
      specs: Omit<RuleSpec, 'allows'>[]
    })[]
  },

  allows: (className: string, key: string, value: number) =>
    Boolean(
      factoryOf(className)
        .specs.find((spec) => spec.key === key)
        ?.allows(value),
    ),

  balance(className: string, view: View) {
    if (running === undefined) {
      const balancer = factoryOf(className).make()
      running = { balancer, state: balancer.initial }
    }
    const outcome = running.balancer.balance(running.state, view)
    if (outcome instanceof Promise) throw new TypeError('balance() returned a promise; it must be synchronous')
    const { state, moves, waitMs, reason, findings, timestamps } = outcome
    running.state = state
    return { state: null, moves, waitMs, reason, ...(findings && { findings }), ...(timestamps && { timestamps }) }
  },
}

export type PluginCalls = typeof calls

// A failure is left uncaught. It ends this thread, and the main thread reports it.
parentPort?.on('message', ({ method, args }: { method: keyof PluginCalls; args: unknown[] }) => {
  const result = (calls[method] as (...args: unknown[]) => unknown)(...args)
  void Promise.resolve(result).then((value) => parentPort?.postMessage(value, []))
})
