/** What every gRPC method and HTTP route requires. With access control on, anything not listed here is denied. */
import { v1 } from '@base-kv/protocol'
import { type KeyCheck, keyChecks } from './kv-requests.ts'
import type { Role } from './user.ts'

export const KV_STORE = 'kv.store'
export const STORES = [KV_STORE, 'dist.worker', 'inbox.store', 'retain.store'] as const

interface RequestType {
  decode(request: Uint8Array): object
}

export type Rule =
  /** No credentials. */
  | { readonly needs: 'nothing' }
  /** Any known user, even one without grants. */
  | { readonly needs: 'user' }
  /** Any grant on the requested store, and then the keys of the request or of each pipeline operation. */
  | { readonly needs: 'grant'; readonly keys?: KeyCheck | 'operations' }
  /** The role for all keys of a fixed store, of the requested store or, by default, of every store. */
  | {
      readonly needs: Role
      readonly store?: (typeof STORES)[number] | 'requested'
      /** Logs each call, with the request decoded as this type. */
      readonly audit?: RequestType
    }

const PUBLIC: Rule = { needs: 'nothing' }
const USER: Rule = { needs: 'user' }
/** Descriptions of ranges contain keys, as boundaries and split hints. */
const READ_STORE: Rule = { needs: 'read', store: 'requested' }
const READ_ALL: Rule = { needs: 'read' }
const ADMIN: Rule = { needs: 'admin' }
const NODE: Rule = { needs: 'node' }

const keys = (check: KeyCheck | 'operations'): Rule => ({ needs: 'grant', keys: check })
const methodName = (request: string): string => request.charAt(0).toUpperCase() + request.slice(1)
const audited = (audit: RequestType): Rule => ({ needs: 'admin', audit })
const each = (rule: Rule, ...names: string[]): Record<string, Rule> =>
  Object.fromEntries(names.map((name) => [name, rule]))

const services: Record<string, Record<string, Rule>> = {
  'grpc.health.v1.Health': each(PUBLIC, 'Check', 'List', 'Watch'),
  'grpc.reflection.v1.ServerReflection': { ServerReflectionInfo: USER },
  'grpc.reflection.v1alpha.ServerReflection': { ServerReflectionInfo: USER },
  'basekv.v1.KV': {
    ...Object.fromEntries(Object.entries(keyChecks).map(([name, check]) => [methodName(name), keys(check)])),
    // They reveal nothing, and need the snapshot's random ID.
    ...each({ needs: 'grant' }, 'RenewSnapshot', 'CloseSnapshot'),
    Pipeline: keys('operations'),
  },
  'basekv.v1.DistWorker': {
    ...each({ needs: 'read', store: 'dist.worker' }, 'MatchTopics', 'ListRoutes'),
    ...each({ needs: 'write', store: 'dist.worker' }, 'AddRoutes', 'RemoveRoutes'),
  },
  'basekv.v1.Live': { Join: { needs: 'write', store: 'dist.worker' }, ExchangeBrokers: NODE },
  'basekv.v1.InboxStore': {
    ...each({ needs: 'read', store: 'inbox.store' }, 'Fetch', 'GetIncoming', 'GetWill', 'ListWills'),
    ...each({ needs: 'read', store: 'inbox.store' }, 'GetSession', 'ListSessions'),
    ...each({ needs: 'write', store: 'inbox.store' }, 'Attach', 'Detach', 'Delete', 'Subscribe', 'Unsubscribe'),
    ...each({ needs: 'write', store: 'inbox.store' }, 'Insert', 'Update', 'Acknowledge', 'Commit'),
    ...each({ needs: 'write', store: 'inbox.store' }, 'PutIncoming', 'DeleteIncoming', 'PutWill', 'TakeWill'),
  },
  'basekv.v1.RetainStore': {
    MatchRetained: { needs: 'read', store: 'retain.store' },
    Retain: { needs: 'write', store: 'retain.store' },
  },
  'basekv.v1.Backup': {
    Plan: { needs: 'admin' },
    Hold: audited(v1.BackupHoldRequest),
    Confirm: { needs: 'admin' },
    Read: { needs: 'admin' },
    Release: { needs: 'admin' },
    Record: { needs: 'admin' },
  },
  'basekv.v1.BaseKVStore': {
    // Clients route by it.
    Describe: { needs: 'grant' },
    Bootstrap: audited(v1.BootstrapRequest),
    TransferLeadership: audited(v1.TransferLeadershipRequest),
    ChangeReplicaConfig: audited(v1.ChangeReplicaConfigRequest),
    Split: audited(v1.SplitRequest),
    Merge: audited(v1.MergeRequest),
    Recover: audited(v1.RecoverRequest),
    Recreate: audited(v1.RecreateRequest),
    ZombieQuit: audited(v1.ZombieQuitRequest),
    Leave: audited(v1.LeaveRequest),
    Compact: audited(v1.CompactRequest),
  },
  'basekv.v1.Cluster': { Members: USER, Landscape: READ_ALL },
  // The tunnelled request is then checked against `routes`, with the caller's credentials.
  'basekv.v1.Admin': { Call: USER },
  // The node that a client calls authorizes the request, and forwards it with its own credentials.
  'basekv.v1.Peer': each(NODE, 'Hello', 'Raft', 'Control', 'PullSnapshot', 'Forward', 'Probe'),
  'basekv.v1.Gossip': each(NODE, 'Probe', 'Sync', 'Deliver', 'Found', 'Choose'),
}

const routes: Record<string, Rule> = {
  ...each(PUBLIC, 'GET /healthz', 'GET /readyz', 'GET /openapi.json'),
  // The dashboard's static files.
  ...each(PUBLIC, 'GET /', 'GET /ui', 'GET /ui/*'),
  ...each(USER, 'GET /metrics', 'GET /cluster', 'GET /stores'),
  ...each(READ_ALL, 'GET /cluster/health', 'GET /cluster/upgrade', 'GET /node/can-stop', 'GET /node/progress'),
  ...each(READ_ALL, 'GET /mqtt/brokers', 'GET /mqtt/tenants'),
  'GET /mqtt/clients': { needs: 'read', store: 'inbox.store' },
  'GET /mqtt/client': { needs: 'read', store: 'inbox.store' },
  'DELETE /mqtt/client/connection': ADMIN,
  ...each(READ_STORE, 'GET /store/landscape', 'GET /store/ranges', 'GET /store/routes', 'GET /store/load'),
  ...each(READ_STORE, 'GET /store/balancers', 'GET /store/balancer', 'GET /store/balancer/rules'),
  ...each(READ_STORE, 'GET /store/balancer/plan', 'GET /store/balancer/log', 'GET /store/balancer/why'),
  ...each(READ_STORE, 'GET /store/balancer/pins', 'POST /store/balancer/what-if'),
  ...each(READ_STORE, 'GET /store/placement', 'GET /store/lag', 'GET /store/history/events'),
  ...each(READ_STORE, 'GET /store/history/heat', 'GET /store/history/traffic', 'GET /store/history/samples'),
  ...each(READ_STORE, 'GET /store/nodes', 'GET /store/history/decisions'),
  'GET /prefixes': { needs: 'grant' },
  // Their handlers check the keys.
  ...each({ needs: 'grant' }, 'GET /kv', 'GET /kv/:key', 'PUT /kv/:key', 'DELETE /kv/:key', 'GET /watch'),
  ...each({ needs: 'grant' }, 'POST /txn', 'POST /increment', 'POST /renew', 'POST /snapshot', 'DELETE /snapshot'),
  ...each(ADMIN, 'PUT /store/balancer/enable', 'PUT /store/balancer/disable'),
  ...each(ADMIN, 'PUT /store/balancer/rules', 'DELETE /store/balancer/rules'),
  ...each(ADMIN, 'PUT /store/balancer/pins', 'DELETE /store/balancer/pins'),
  ...each(ADMIN, 'PUT /store/range/split', 'PUT /store/range/merge', 'PUT /store/range/transfer'),
  ...each(ADMIN, 'PUT /store/range/replicas', 'PUT /store/range/recover', 'PUT /store/range/compact'),
  ...each(ADMIN, 'PUT /node/drain', 'PUT /node/undrain', 'PUT /node/decommission'),
  ...each(ADMIN, 'PUT /cluster/accept-size', 'PUT /cluster/recover', 'PUT /cluster/upgrade', 'DELETE /mqtt/brokers'),
}

/** By gRPC method path, or by HTTP method and route. */
export const rules: ReadonlyMap<string, Rule> = new Map([
  ...Object.entries(services).flatMap(([service, methods]) =>
    Object.entries(methods).map(([method, rule]) => [`/${service}/${method}`, rule] as const),
  ),
  ...Object.entries(routes),
])
