import { KvError } from '@base-kv/base/internal'
import type { BalancerControl } from '@base-kv/steering'
import type { BalancerControl as WorkingControl } from '@base-kv/steering/internal'
import type { MetricFamily, AdminNode as WorkingNode } from './admin-node.ts'
import * as working from './admin-server.ts'
import type { Lifecycle as WorkingLifecycle } from './lifecycle.ts'

/** @deprecated Use `MetricFamily`. */
export type Figure = MetricFamily

export interface Lifecycle extends Omit<WorkingLifecycle, 'checkStop'>, Partial<Pick<WorkingLifecycle, 'checkStop'>> {}

type Added = 'isDecommissioned' | 'history' | 'enableLevel' | 'keys' | 'channelOf'
/** A route that needs a missing member responds with an error. */
export interface AdminNode
  extends Omit<WorkingNode, Added | 'lifecycle' | 'steering'>, Partial<Pick<WorkingNode, Added>> {
  lifecycle(): Lifecycle
  steering(): BalancerControl
}

interface AdminServerDeps extends Omit<working.AdminServerDeps, 'node'> {
  readonly node: AdminNode
}

export const startAdminServer = (
  options: working.AdminServerOptions,
  deps: AdminServerDeps,
): Promise<working.AdminServer> => working.startAdminServer(options, { ...deps, node: completeNode(deps.node) })

export const startLocalAdminServer = (deps: AdminServerDeps): Promise<working.LocalAdminServer> =>
  working.startLocalAdminServer({ ...deps, node: completeNode(deps.node) })

const completeNode = (node: AdminNode): WorkingNode =>
  override(node, {
    isDecommissioned: () => node.isDecommissioned?.() ?? false,
    history: () => node.history?.() ?? null,
    channelOf: (store: string) => node.channelOf?.(store),
    keys: () => node.keys?.() ?? fail('Unimplemented', 'this node does not serve keys'),
    enableLevel: (level: number) =>
      node.enableLevel?.(level) ?? fail('Unimplemented', 'this node cannot start an upgrade'),
    lifecycle: () => completeLifecycle(node.lifecycle()),
    steering: () => completeControl(node.steering()),
  })

const completeLifecycle = (lifecycle: Lifecycle): WorkingLifecycle =>
  override(lifecycle, {
    checkStop: async (node: string) => lifecycle.checkStop?.(node) ?? { reasons: await lifecycle.stopObstacles(node) },
  })

const completeControl = (control: BalancerControl): WorkingControl =>
  override(control, {
    inspect: (store: string) => control.inspect?.(store) ?? null,
    get pins() {
      return control.pins ?? fail('NotFound', 'this node keeps no pins')
    },
  })

/** Unlike a spread, it keeps the inherited members of a class instance, and their `this`. */
function override<Base extends object, Own extends object>(base: Base, own: Own): Omit<Base, keyof Own> & Own {
  return new Proxy(own, {
    get(_own, key): unknown {
      const member: unknown = Reflect.get(key in own ? own : base, key)
      return typeof member === 'function' ? member.bind(base) : member
    },
  }) as Omit<Base, keyof Own> & Own
}

function fail(code: 'Unimplemented' | 'NotFound', message: string): never {
  throw new KvError(code, message)
}
