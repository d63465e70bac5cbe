import { KvError, withMembers } from '@base-kv/base/internal'
import { FIRST_LEVEL } from '@base-kv/landscape/internal'
import type { BalancerControl } from '@base-kv/steering'
import type { BalancerControl as WorkingControl } from '@base-kv/steering/internal'
import type { MetricFamily, AdminNode as WorkingNode } from './admin-node.ts'
import * as working from './admin-server.ts'
import type { Lifecycle as WorkingLifecycle } from './lifecycle.ts'

/** @deprecated Use `MetricFamily`. */
export type Figure = MetricFamily

type AddedToLifecycle = 'acceptSize' | 'checkStop' | 'select'
export interface Lifecycle
  extends Omit<WorkingLifecycle, AddedToLifecycle>, Partial<Pick<WorkingLifecycle, AddedToLifecycle>> {}

type Added =
  | 'isDecommissioned'
  | 'missingSiblings'
  | 'history'
  | 'enableLevel'
  | 'keys'
  | 'idempotentWriter'
  | 'keyLevel'
  | 'cursorBases'
  | 'channelOf'
  | 'mqtt'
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
  withMembers<WorkingNode>(
    node,
    {
      isDecommissioned: () => false,
      missingSiblings: () => [],
      history: () => null,
      channelOf: () => undefined,
      keys: () => fail('Unimplemented', 'this node does not serve keys'),
      idempotentWriter: () => fail('Unimplemented', 'this node does not support idempotency keys'),
      keyLevel: () => FIRST_LEVEL,
      cursorBases: { keep: async () => null, find: async () => null },
      mqtt: () => fail('Unimplemented', 'this node does not track MQTT brokers'),
      enableLevel: () => fail('Unimplemented', 'this node cannot start an upgrade'),
    },
    { lifecycle: () => completeLifecycle(node.lifecycle()), steering: () => completeControl(node.steering()) },
  )

const completeLifecycle = (lifecycle: Lifecycle): WorkingLifecycle =>
  withMembers<WorkingLifecycle>(
    lifecycle,
    {
      select: (selection) => [
        'node' in selection ? selection.node : fail('Unimplemented', 'this node knows no machines'),
      ],
      acceptSize: () => fail('Unimplemented', 'this node cannot accept a smaller cluster'),
      checkStop: async (node) => ({ reasons: await lifecycle.stopObstacles(node) }),
    },
    {
      // A released implementation takes one name.
      async decommission(...nodes) {
        for (const node of nodes) await lifecycle.decommission(node)
      },
    },
  )

const completeControl = (control: BalancerControl): WorkingControl =>
  withMembers<WorkingControl>(control, {
    inspect: () => null,
    get pins() {
      return fail('NotFound', 'this node keeps no pins')
    },
  })

function fail(code: 'Unimplemented' | 'NotFound', message: string): never {
  throw new KvError(code, message)
}
