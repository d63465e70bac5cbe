/** Opens the data directory: the storage and the store of each service, and the member list. */
import { join } from 'node:path'
import { limits } from '@base-kv/base'
import { realClock, realLoopBusyMs, realLoopCpuMs, realRandom, realTimers } from '@base-kv/process'
import { Backlogs, type DroppedMessages } from '@base-kv/inbox-store'
import type { Overlay } from '@base-kv/overlay'
import { defaultRaftOptions } from '@base-kv/raft'
import { defaultCompactionOptions } from '@base-kv/range'
import { MemoryBudget, type Storage } from '@base-kv/storage'
import { Store } from '@base-kv/store'
import { nodeMemoryBytes } from '../config/memory-plan.ts'
import { type CpuUsage, silenceFactor } from '../cpu/cpu-usage.ts'
import { claimDataDir, OWNER_FILE } from '../data-dir-owner.ts'
import { serviceOf } from '../hosted-services.ts'
import { type EvictionOutcome, settleEviction } from '../membership/eviction.ts'
import { QueueOverflows } from '../metrics/queue-overflows.ts'
import { resetUnboundStores } from '../unbound-stores.ts'
import type { NodeContext } from './context.ts'
import type { Core } from './core.ts'

/** The core with its stores open. */
export interface Local extends Core {
  readonly storages: ReadonlyMap<string, Storage>
  readonly dropped: DroppedMessages
  readonly overflows: QueueOverflows
  readonly backlogs: Backlogs
  readonly startedEmpty: boolean
  /** Resolves during the shutdown that follows an eviction. */
  readonly evictionOutcome: Promise<EvictionOutcome>
}

/** @param overlay returns null until the stores are open */
export async function openStores(node: NodeContext, core: Core, overlay: () => Overlay | null): Promise<Local> {
  const { config, io, log, stopSteps } = node
  const { stores, identity, clusterClock, kv } = core
  const storages = await openStorages(node)
  const dropped = { oldest: 0, newest: 0 }
  const overflows = new QueueOverflows(log)
  const inboxStorage = storages.get('inbox.store')
  const backlogs = new Backlogs(inboxStorage && (() => inboxStorage.space))
  for (const [name, storage] of storages) {
    const store = new Store(storeOptions(node, name, core.cpu), {
      storage,
      poolReads: io.poolReads,
      copyRates: config.storage,
      clock: clusterClock,
      timers: realTimers,
      random: realRandom,
      log: log.child({ store: name }),
      transport: core.peers,
      soon: (run) => void setImmediate(run),
      makeCoprocessor: () =>
        serviceOf(name).makeCoprocessor(config, {
          clock: clusterClock,
          dropped,
          droppedOldest: overflows.report,
          backlogs,
          kv,
        }),
      knownEpoch: () => identity.epochOf(name),
      gossipedStores: () =>
        (overlay()?.landscape().stores ?? []).flatMap(({ live, descriptor }) =>
          live && descriptor.name === name ? descriptor : [],
        ),
      cpuUsage: () => core.cpu.share,
      loopBusyMs: realLoopBusyMs,
      loopCpuMs: realLoopCpuMs,
      changed: core.changed,
    })
    stopSteps.add(`store ${name}`, () => store.close())
    stores.set(name, store)
  }

  await claimDataDir(io.keptFile(join(config.dataDir, OWNER_FILE)), config.node.name)
  await identity.start()
  const outcome = Promise.withResolvers<EvictionOutcome>()
  stopSteps.add('member list', async () => {
    await identity.close()
    if (identity.eviction) outcome.resolve(await settleEviction(identity.eviction, { identity, stores, storages }))
  })
  await resetUnboundStores(storages, (service) => identity.epochOf(service) !== null)
  const startedEmpty = [...stores.values()].every((store) => store.ranges.next().done)
  return { ...core, storages, dropped, overflows, backlogs, startedEmpty, evictionOutcome: outcome.promise }
}

/** Opens them concurrently, because each waits for the disk several times. */
async function openStorages(node: NodeContext): Promise<Map<string, Storage>> {
  const { config, io, log, stopSteps } = node
  const memory = new MemoryBudget(config.storage.memoryBytes, nodeMemoryBytes(config))
  const opened = await Promise.allSettled(
    config.stores.map(async (name) => {
      const storage = await io.openStorage(
        { ...storageOptions(node, name), memory },
        { clock: realClock, timers: realTimers, log: log.child({ store: name }) },
      )
      stopSteps.add(`storage of ${name}`, () => storage.close())
      return [name, storage] as const
    }),
  )
  const storages = new Map<string, Storage>()
  for (const one of opened) {
    if (one.status === 'rejected') throw one.reason
    storages.set(...one.value)
  }
  return storages
}

function storageOptions({ config, onPoison }: NodeContext, name: string) {
  const { storage } = config
  return {
    directory: join(config.dataDir, 'stores', name),
    cluster: config.cluster.name,
    onPoison,
    flushAgeMs: storage.flushAgeMs,
    flushBytesSoft: storage.flushBytes,
    ...(config.limits.memoryBytes ? { flushBytesMax: Math.min(limits.flushBytesMax, 2 * storage.flushBytes) } : {}),
    diskFreeBytesMin: storage.diskFreeBytesMin,
    diskFreeShareMin: storage.diskFreePercentMin / 100,
    // The stores share a disk, so one ballast file is enough.
    ballastBytes: name === config.stores[0] ? storage.ballastBytes : 0,
    ...(storage.scrubBytesPerSecond ? { scrubBytesPerSecond: storage.scrubBytesPerSecond } : {}),
    ...(storage.verifyAtStartBytesMax ? { verifyAtStartBytesMax: storage.verifyAtStartBytesMax } : {}),
  }
}

function storeOptions({ config, host, address, plan, supportedLevel }: NodeContext, name: string, cpu: CpuUsage) {
  const { raft } = config
  return {
    name,
    node: config.node.name,
    host,
    address,
    attributes: config[serviceOf(name).section].attributes,
    tickMs: raft.tickMs,
    supportedLevel,
    range: {
      raft: {
        ...defaultRaftOptions,
        electionTimeoutMs: raft.electionTimeoutMs,
        silenceFactor: (): number => silenceFactor(cpu, raft.electionTimeoutMs),
        heartbeatIntervalMs: raft.heartbeatIntervalMs,
        lease: raft.lease,
        ...(plan && { inflightBytesMax: plan.appendBytes }),
      },
      compaction: defaultCompactionOptions,
      replicaCheckMs: config.storage.replicaCheckMs,
    },
  }
}
