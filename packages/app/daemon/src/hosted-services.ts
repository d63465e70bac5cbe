/** The services that a node can host, and their components. */
import type { RestorePlanner } from '@base-kv/backup'
import { type Clock, KvError } from '@base-kv/base'
import { type serviceSections } from '@base-kv/config'
import { realTimers } from '@base-kv/process'
import { DistCoprocessor, distService } from '@base-kv/dist-worker'
import { type Backlogs, type DroppedMessages, InboxCoprocessor, inboxService } from '@base-kv/inbox-store'
import { KvCoprocessor, type KvRuntime, kvService, planRestore } from '@base-kv/kv-store'
import type { Coprocessor } from '@base-kv/range'
import { RetainCoprocessor, retainService } from '@base-kv/retain-store'
import type { ServiceTable } from '@base-kv/rpc'
import type { Gateway } from '@base-kv/server'
import type { SweeperOptions } from '@base-kv/service-common'
import type { NodeConfig } from './config/index.ts'

export interface ServiceDeps {
  readonly clock: Clock
  /** Counted by `inbox.store`. */
  readonly dropped: DroppedMessages
  /** Called by `inbox.store` when a full queue drops its oldest message. */
  readonly droppedOldest?: (tenant: string, client: string, count: number) => void
  /** Shared by the replicas of `inbox.store`. */
  readonly backlogs: Backlogs
  /** Shared by the replicas of `kv.store`. */
  readonly kv: KvRuntime
}

export interface HostedService {
  /** Its section of the configuration. */
  readonly section: (typeof serviceSections)[number]['key']
  /** Its gRPC service. */
  readonly rpcName: string
  calls(gateway: Gateway, clock: Clock, kv: KvRuntime): ServiceTable
  /** How range leaders garbage-collect its expired data. Null if it needs no sweeper. */
  readonly sweeping: Pick<SweeperOptions, 'isAwaited' | 'scansFollowers'> | null
  /** Settles the service's unfinished work in a restored backup. */
  readonly planRestore?: RestorePlanner
  makeCoprocessor(config: NodeConfig, deps: ServiceDeps): Coprocessor
}

export const hostedServices: Readonly<Record<string, HostedService>> = {
  'kv.store': {
    section: 'kvStoreConfig',
    rpcName: 'basekv.v1.KV',
    planRestore,
    calls: (gateway, clock, kv) => kvService(gateway, { clock, timers: realTimers }, kv.watches, kv.snapshots),
    sweeping: null,
    makeCoprocessor: ({ limits }, { kv }) => new KvCoprocessor(limits, kv),
  },
  'dist.worker': {
    section: 'distWorkerConfig',
    rpcName: 'basekv.v1.DistWorker',
    calls: distService,
    sweeping: { isAwaited: true, scansFollowers: true },
    makeCoprocessor: ({ topics, distWorkerConfig }, deps) => new DistCoprocessor({ topics, ...distWorkerConfig }, deps),
  },
  'inbox.store': {
    section: 'inboxStoreConfig',
    rpcName: 'basekv.v1.InboxStore',
    calls: inboxService,
    sweeping: { isAwaited: false },
    makeCoprocessor: ({ topics, inboxStoreConfig }, deps) =>
      new InboxCoprocessor({ topics, ...inboxStoreConfig }, deps),
  },
  'retain.store': {
    section: 'retainStoreConfig',
    rpcName: 'basekv.v1.RetainStore',
    calls: retainService,
    sweeping: { isAwaited: true },
    makeCoprocessor: ({ topics }, deps) => new RetainCoprocessor({ topics }, deps),
  },
}

/** @param name a service name that the configuration has validated */
export function serviceOf(name: string): HostedService {
  const service = hostedServices[name]
  if (service) return service
  throw new KvError('BadConfig', `there is no service ${name}`)
}
