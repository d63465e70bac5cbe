/** A process with a real Store and gateway. The network is simulated (wires.ts, forwarder.ts). */
import { hostId } from '@base-kv/base'
import { KvRuntime } from '@base-kv/kv-store'
import { defaultRaftOptions } from '@base-kv/raft'
import { defaultCompactionOptions } from '@base-kv/range'
import { type Directory, Gateway, type GatewayOptions } from '@base-kv/server'
import type { Storage, StorageDeps, StorageOptions } from '@base-kv/storage'
import { noCopyRates, Store, type StoreDeps, type StoreOptions } from '@base-kv/store'
import { AppendingCoprocessor } from './coprocessor.ts'
import { forwarderOf } from './forwarder.ts'
import { type Process, type Served, SERVICE } from './machine.ts'
import { transportOf } from './wires.ts'

/** Replaces what the plan determines. */
export interface StoreOverrides {
  readonly options?: Partial<StoreOptions>
  readonly deps?: Partial<StoreDeps>
  readonly gateway?: GatewayOptions
  readonly openStorage?: (deps: StorageDeps) => Promise<Storage>
}

export async function openStore(process: Process, overrides: StoreOverrides = {}): Promise<Served> {
  const { machine, clock, timers, log, random } = process
  const { plan } = machine.world
  const storageOptions: Partial<StorageOptions> = {
    flushAgeMs: plan.flushAgeMs,
    flushBytesSoft: plan.flushBytesSoft,
    flushBytesMax: 4 * plan.flushBytesSoft,
    segmentsMax: plan.segmentsMax,
  }
  const { openStorage = (deps) => process.openStorage(storageOptions, deps) } = overrides
  const storage = await openStorage({ clock, timers, log })
  // It is not started: the clients of bare stores use no TTLs, and no transactions across ranges.
  const kv = new KvRuntime({}, { clock, timers, log })
  const store = new Store(
    {
      name: SERVICE,
      node: `m${machine.number}`,
      host: hostId(process.host),
      address: `m${machine.number}:1`,
      attributes: {},
      tickMs: plan.tickMs,
      range: {
        raft: { ...defaultRaftOptions, ...plan.raft },
        compaction: { ...defaultCompactionOptions, ...plan.compaction },
        ...(plan.replicaCheckMs === null ? {} : { replicaCheckMs: plan.replicaCheckMs }),
      },
      ...overrides.options,
    },
    {
      storage,
      poolReads: process.reads.pool,
      copyRates: noCopyRates,
      clock,
      timers,
      random: { below: (bound) => random.below(bound) },
      log,
      transport: transportOf(process, machine.world),
      soon: (run) => process.later(random.between(0, plan.pollMs), run),
      makeCoprocessor: () => new AppendingCoprocessor(kv),
      knownEpoch: () => null,
      gossipedStores: () => [],
      cpuUsage: () => 0,
      loopBusyMs: () => process.loopBusyMs,
      loopCpuMs: () => process.loopBusyMs,
      changed: () => process.gateway?.retryParked(),
      ...overrides.deps,
    },
  )
  const { electionTimeoutMs } = plan.raft
  const gateway = new Gateway(
    overrides.gateway ?? { patienceMs: 4 * electionTimeoutMs, parkedMax: 100, parkedBytesMax: 100_000 },
    {
      stores: new Map([[overrides.options?.name ?? SERVICE, store]]),
      forwarder: forwarderOf(process),
      directory: noDirectory,
      clock,
      timers,
    },
  )
  return {
    store,
    gateway,
    async stop() {
      await store.handOver(electionTimeoutMs)
      await store.close()
    },
  }
}

/** There is no gossip to name remote leaders, so a node asks its peers. */
const noDirectory: Directory = { leaderOfKey: () => null, leaderOfRange: () => null, ranges: () => [] }
