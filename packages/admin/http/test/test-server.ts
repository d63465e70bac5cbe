/** An admin server over a node that has one store and one balancer. */
import type { AccessControl } from '@base-kv/access'
import { hostId, KvError, silentLog, storeId } from '@base-kv/base'
import { assessHealth } from '@base-kv/health'
import { landscapeOf, type StoreDescriptor } from '@base-kv/landscape'
import { v1 } from '@base-kv/protocol'
import type { RpcChannel, TlsOptions } from '@base-kv/rpc'
import type { Changed, Plan, BalancerControl } from '@base-kv/control'
import { type AdminNode, type AdminServer, type KeyRoutesOptions, startAdminServer } from '../src/index.ts'

const clock = { monotonicMs: () => 0, wallMs: () => 0 }

export const store: StoreDescriptor = {
  id: storeId('00000000-0000-4000-8000-000000000001'),
  host: hostId('run-1'),
  name: 'kv.store',
  node: 'n1',
  address: '[::1]:7701',
  attributes: { zone: 'west' },
  statistics: { 'cpu.usage': 0, 'disk.free': 0, 'disk.total': 0, 'disk.stalledMs': 0 },
  hlc: 0n,
  ranges: [],
  leaving: 'no',
  lowSpace: false,
}

const balancer = { className: 'a.b.Factory', shortName: 'b', aliases: [], rules: [], isEnabledByDefault: true }

function noCluster(): never {
  throw new KvError('TryLater', 'there is no cluster')
}

interface TestNode {
  /** What becomes of every change of a balancer. */
  readonly changed?: Changed['kind']
  /** What its balancers would do; null: it has no such store. */
  readonly plan?: Plan | null
  readonly others?: readonly AdminServer[]
  readonly keys?: KeyRoutesOptions
  readonly tls?: TlsOptions
  readonly access?: AccessControl
  readonly overrides?: Partial<AdminNode>
}

export function startTestServer({
  changed = 'accepted',
  plan = null,
  others = [],
  keys = { callers: 'local' },
  tls,
  access,
  overrides = {},
}: TestNode = {}): Promise<AdminServer> {
  const balancerControl: BalancerControl = {
    stores: ['kv.store'],
    balancers: () => [balancer],
    states: () => new Map(),
    override: () => null,
    change: async () => ({ kind: changed }) as Changed,
    plan: () => plan,
    decided: () => [],
    inspect: () => null,
    get pins() {
      return noCluster()
    },
  }
  const node: AdminNode = {
    host: store.host,
    cluster: 'test',
    landscapes: () => new Map([['kv.store', landscapeOf([store])]]),
    members: () => [],
    joined: () => new Set(),
    health: () => assessHealth({ stores: [], members: [] }),
    missingReplicas: () => [],
    lifecycle: noCluster,
    mqtt: noCluster,
    others: () => others.map(channelTo),
    figures: () => [],
    balancerControl: () => balancerControl,
    pictureAgeMs: () => 0,
    client: noCluster,
    keys: noCluster,
    cursorBases: { keep: noCluster, find: noCluster },
    idempotentWriter: noCluster,
    enableLevel: noCluster,
    missingSiblings: () => [],
    isDecommissioned: () => false,
    history: () => null,
    channelOf: () => undefined,
    ...overrides,
  }
  return startAdminServer({ bind: '127.0.0.1:0', keys, tls }, { log: silentLog, clock, node, access })
}

/** As over gRPC. */
function channelTo(server: AdminServer): RpcChannel {
  const unary = async (_path: string, request: Uint8Array) =>
    Buffer.from(v1.AdminReply.encode(await server.call(v1.AdminRequest.decode(request))).finish())
  return { unary } as Partial<RpcChannel> as RpcChannel
}
