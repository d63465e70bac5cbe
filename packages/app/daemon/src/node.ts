/**
 * Assembles a node and injects its disk, network, time and randomness. Components close in reverse order of opening.
 */
import { readFileSync } from 'node:fs'
import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { BackupService } from '@base-kv/backup/internal'
import { type HostId, hostId, KvError, limits, type Log, withResolvers } from '@base-kv/base/internal'
import { adminService } from '@base-kv/http/internal'
import { type Eviction, MEMBERS_FILE, NodeIdentity } from '@base-kv/identity/internal'
import { KV_STORE, KvRuntime } from '@base-kv/kv-store/internal'
import { LiveHub } from '@base-kv/live/internal'
import { clusterService, Overlay } from '@base-kv/overlay/internal'
import { defaultRaftOptions } from '@base-kv/raft/internal'
import { defaultCompactionOptions } from '@base-kv/range/internal'
import { type ChannelOpener, type RpcServer, peerService, type ServiceTable } from '@base-kv/rpc/internal'
import {
  defaultGatewayOptions,
  describeStores,
  forwardService,
  type Gateway,
  NodePeers,
  storeService,
} from '@base-kv/server/internal'
import { Sweeper } from '@base-kv/serving/internal'
import { MemoryBudget, type Storage } from '@base-kv/storage/internal'
import { Store } from '@base-kv/store/internal'
import { AdminView } from './admin-view.ts'
import { Balancing, withPlacementVersion } from './balancing.ts'
import { chooseBalancers } from './choose-balancers.ts'
import { ClusterClock } from './cluster-clock.ts'
import { ClusterLevel } from './cluster-level.ts'
import type { NodeConfig } from './config/index.ts'
import { type MemoryPlan, memoryPlan } from './config/memory-plan.ts'
import { checkOwner, claimDataDir, OWNER_FILE } from './data-dir-owner.ts'
import { hostedServices, serviceOf } from './hosted-services.ts'
import { keyExposure } from './key-exposure.ts'
import { LandscapeDirectory } from './landscape-directory.ts'
import { recordBackup } from './last-backups.ts'
import { MainThread } from './main-thread.ts'
import { type EvictionOutcome, settleEviction } from './membership/eviction.ts'
import { HealthMonitor } from './membership/health-monitor.ts'
import { identifyPeer } from './membership/identify-peer.ts'
import { LocalLifecycle } from './membership/local-lifecycle.ts'
import { RecoveryRecords } from './membership/recovery-records.ts'
import { StartGate } from './membership/start-gate.ts'
import { Membership } from './membership/membership.ts'
import { ErrorCounts } from './metrics/error-counts.ts'
import { MeteredGateway } from './metrics/metered-gateway.ts'
import { type NodeIoDeps, realNodeIo } from './node-io.ts'
import { realClock, realLoopBusyMs, realLoopCpuMs, realRandom, realTimers } from './real-deps.ts'
import { NodeSecurity } from './security/node-security.ts'
import { StopSteps } from './stop-steps.ts'
import { resetUnboundStores } from './unbound-stores.ts'
import { backupPlan } from './backup-plan.ts'
import { refuseUnfinishedRestore } from './restore-node.ts'

/** The release version, which all package.json files share. */
export const VERSION: string = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8')).version

/** The service whose epoch identifies the cluster. Gossip packets with another epoch are dropped. */
const IDENTITY_STORE = 'kv.store'

/** Shutdown timeouts: for the two rounds of leadership transfers, and for calls in flight. */
const HAND_OVER_MS = 3_000
const HAND_OVER_LATE_MS = 500
const CALLS_END_MS = 2_000

export interface NodeDeps {
  readonly log: Log
  /**
   * Called after a storage write has failed. Nothing more is acknowledged; the process must exit at once with code 74.
   */
  onPoison(error: KvError): void
  /** The highest feature level that the node may enable. Tests lower it to model an earlier release. */
  readonly supportedLevel?: number | undefined
}

export interface RunningNode {
  readonly name: string
  readonly host: HostId
  /** The listen address, as `host:port`. */
  readonly address: string
  readonly gateway: Gateway
  readonly stores: ReadonlyMap<string, Store>
  /** Transfers leaderships, ends the calls in flight and closes everything. */
  stop(): Promise<void>
  /** The current shutdown step, or empty. */
  readonly stopsAt: string
  /** Resolves after the node has stopped itself, because it runs on a copy or has bootstrapped a second cluster. */
  readonly evicted: Promise<EvictionOutcome>
}

/** @throws KvError BadConfig (port in use, data directory locked or of another cluster), Corrupt or StorageFailed */
export async function startNode(config: NodeConfig, deps: NodeDeps, io: NodeIoDeps = realNodeIo): Promise<RunningNode> {
  const startedMs = realClock.monotonicMs()
  const log = deps.log.child({ node: config.node.name })
  const host = hostId(randomUUID())
  const address = config.rpc.advertise ?? config.rpc.bind
  const security = await NodeSecurity.load(config, { clock: realClock, timers: realTimers, log })
  for (const warning of await security.warnings()) log.warn('configuration warning', { warning })
  const { tls, access } = security
  const token = config.auth?.nodeToken ?? null
  const openChannel: ChannelOpener = (to, options) => io.openChannel(to, token ? { ...options, token } : options)
  const balancers = await chooseBalancers(config, log)
  const stopSteps = new StopSteps()
  const plan = config.limits.memoryBytes ? memoryPlan(config.limits.memoryBytes) : null

  try {
    const storages = new Map<string, Storage>()
    const stores = new Map<string, Store>()
    const dropped = { oldest: 0, newest: 0 }
    const ready = {
      gateway: null as Gateway | null,
      overlay: null as Overlay | null,
      balancing: null as Balancing | null,
      membership: null as Membership | null,
    }
    const changed = () => {
      ready.gateway?.retryParked()
      ready.overlay?.changed()
    }
    // Gossip and the peer handshake join one cluster: the one that either of them meets first.
    const shareEpoch = (): void => {
      const { overlay } = ready
      const epoch = identity.epochOf(IDENTITY_STORE) ?? overlay?.epoch ?? overlay?.epochOf(IDENTITY_STORE) ?? null
      if (epoch !== null) overlay?.setEpoch(BigInt(epoch))
    }
    const bootstrapsAlone = config.bootstrap.expect === 1
    const eviction = withResolvers<Eviction>()
    const evictionOutcome = withResolvers<EvictionOutcome>()
    const identity: NodeIdentity = new NodeIdentity(
      { host, node: config.node.name, address, bind: config.rpc.bind, dataDir: config.dataDir, bootstrapsAlone },
      {
        clock: realClock,
        log,
        stores,
        file: io.keptFile(join(config.dataDir, MEMBERS_FILE)),
        identify: (at) => identifyPeer(openChannel(at, { log, ...(tls ? { tls } : {}) })),
        gossipEpoch: (service) => (service === IDENTITY_STORE ? (ready.overlay?.epoch ?? null) : null),
        onChange: () => {
          shareEpoch()
          peers.admissionsChanged()
          ready.membership?.changed()
        },
        onEvicted: eviction.resolve,
      },
    )
    const clusterClock = new ClusterClock({ clock: realClock, timers: realTimers })
    stopSteps.add('clock samples', () => clusterClock.close())
    const peers = new NodePeers(
      {
        cluster: config.cluster.name,
        host,
        node: config.node.name,
        address,
        peers: config.cluster.seeds,
        ...(plan && { queueBytesMax: plan.peerQueueBytes }),
        ...(tls ? { tls } : {}),
      },
      {
        log,
        stores,
        identity,
        openChannel,
        onChange: () => {
          changed()
          view.serving?.monitor.noteLinks()
        },
        onClock: (...sample) => clusterClock.sampled(...sample),
      },
    )
    stopSteps.add('links to peers', () => peers.close())
    const kv = new KvRuntime(plan ? { timersPerClassMax: plan.expiryTimersPerClass } : {}, {
      clock: realClock,
      clusterClock,
      timers: realTimers,
      log,
    })

    const busy = new MainThread(realTimers)
    stopSteps.add('event-loop monitor', () => busy.close())

    const owner = io.keptFile(join(config.dataDir, OWNER_FILE))
    await checkOwner(owner, config.node.name)
    await refuseUnfinishedRestore(config.dataDir, io.keptFile)
    const view = new AdminView(
      { cluster: config.cluster.name, host, address, token, ...(tls ? { tls } : {}) },
      { clock: realClock, timers: realTimers, random: realRandom, openChannel: io.openChannel },
    )
    const admin = await io.startAdminServer(
      {
        bind: config.admin.bind,
        keys: { ...keyExposure(config), ...(plan && { bodyBytesMax: plan.requestBytes }) },
        ...(tls ? { tls } : {}),
      },
      { log, clock: realClock, node: view, access },
    )
    stopSteps.add('the admin API', () => admin.close())

    const memory = new MemoryBudget(config.storage.memoryBytes)
    // Open the stores concurrently, because each waits for the disk several times.
    const opened = await Promise.allSettled(
      config.stores.map(async (name) => {
        const storage = await io.openStorage(
          { ...storageOptions(config, name, deps.onPoison), memory },
          {
            clock: realClock,
            timers: realTimers,
            log: log.child({ store: name }),
          },
        )
        stopSteps.add(`storage of ${name}`, () => storage.close())
        return [name, storage] as const
      }),
    )
    for (const one of opened) {
      if (one.status === 'rejected') throw one.reason
      storages.set(...one.value)
    }

    for (const [name, storage] of storages) {
      const options = { ...storeOptions(config, name, host, address, plan), supportedLevel: deps.supportedLevel }
      const store = new Store(options, {
        storage,
        clock: clusterClock,
        timers: realTimers,
        random: realRandom,
        log: log.child({ store: name }),
        transport: peers,
        soon: (run) => void setImmediate(run),
        makeCoprocessor: () => serviceOf(name).makeCoprocessor(config, { clock: clusterClock, dropped, kv }),
        knownEpoch: () => identity.epochOf(name),
        cpuUsage: () => busy.share,
        loopBusyMs: realLoopBusyMs,
        loopCpuMs: realLoopCpuMs,
        changed,
      })
      stopSteps.add(`store ${name}`, () => store.close())
      stores.set(name, store)
    }

    await claimDataDir(owner, config.node.name)
    await identity.start()
    stopSteps.add('member list', async () => {
      await identity.close()
      if (identity.eviction)
        evictionOutcome.resolve(await settleEviction(identity.eviction, { identity, stores, storages }))
    })
    await resetUnboundStores(storages, (service) => identity.epochOf(service) !== null)
    const startedEmpty = [...stores.values()].every((store) => store.ranges.next().done)

    const directory = new LandscapeDirectory(() => view.serving?.overlay.landscape() ?? null, realClock)
    const gateway = new MeteredGateway(
      { ...defaultGatewayOptions, ...(plan && { writeBytesMax: plan.writeBytes }) },
      {
        stores,
        forwarder: peers,
        directory,
        clock: realClock,
        timers: realTimers,
      },
    )
    ready.gateway = gateway

    const about = {
      version: VERSION,
      adminAddress: config.admin.bind,
      pid: process.pid,
      disconnected: (service: string) => ready.membership?.disconnected(service) ?? [],
      uptimeMs: () => Math.round(realClock.monotonicMs() - startedMs),
    }
    const describe = () => clusterClock.withOffset(describeStores(about, { stores, storages }))
    const live = new LiveHub({ filtersMax: config.limits.liveFiltersMax }, { log, nodes: () => liveNodes(overlay) })
    const level = new ClusterLevel({
      stores,
      identity,
      timers: realTimers,
      log,
      overlay: () => overlay,
      roster: () => membership.roster,
    })
    stopSteps.add('feature level', () => level.stop())
    const overlay: Overlay = new Overlay(
      {
        host,
        cluster: config.cluster.name,
        address,
        seeds: config.cluster.seeds,
        secret: config.cluster.secret,
        deadKeptMs: config.cluster.deadKeptMs,
        proposalsFile: io.keptFile(join(config.dataDir, 'proposals.json')),
        founding: {
          expect: config.bootstrap.expect,
          isNewCluster: () => !identity.knowsAnyEpoch,
          file: io.keptFile(join(config.dataDir, 'founding.json')),
          services: [...stores].map(([service, store]) => ({
            name: service,
            store: store.id,
            patienceMs: balancers.of.get(service)?.bootstrapDelayMs,
            // A node that needs no agreement must not bootstrap a service that a member is known to have.
            epoch: () => (bootstrapsAlone ? identity.epochOf(service) : (store.epoch?.epoch ?? null)),
            knownEpoch: () => identity.epochOf(service),
            begin: ({ range, voters }) => level.bootstrap(store, range, voters),
          })),
        },
        ...(tls ? { tls } : {}),
      },
      {
        clock: realClock,
        timers: realTimers,
        random: realRandom,
        log,
        openChannel,
        openDatagrams: io.openDatagrams,
        describe: () => {
          shareEpoch()
          const described = withPlacementVersion(describe())
          return ready.balancing?.withNodeStatistics(described) ?? described
        },
        retired: (gossiped) => membership.roster.retired(gossiped),
        onChange: () => {
          membership.changed()
          live.nodesChanged()
          level.landscapeChanged()
          ready.balancing?.landscapeChanged()
        },
        onChoices: () => {
          lifecycle.apply()
          recoveryRecords.apply()
          membership.changed()
          ready.balancing?.registersChanged()
        },
        onBroken: deps.onPoison,
      },
    )
    ready.overlay = overlay
    shareEpoch()
    const membership: Membership = new Membership(
      { bootstrapsAlone, stores: [...stores.values()].map(({ id }) => id) },
      { overlay, identity, peers, log, timers: realTimers, onReconciled: () => view.serving?.monitor.checkJoined() },
    )
    ready.membership = membership
    const lifecycle = new LocalLifecycle({ node: config.node.name }, { overlay, stores, log, timers: realTimers })
    const recoveryRecords = new RecoveryRecords({ overlay, stores, log })
    const stopMembership = () => {
      membership.stop()
      lifecycle.stop()
    }
    // For a start that fails. A running node stops them earlier, below.
    stopSteps.add('membership', stopMembership)

    const backups = new BackupService({
      stores,
      timers: realTimers,
      log,
      plan: () => {
        const known = [...config.stores, ...membership.roster.members().map(({ service }) => service)]
        return { cluster: config.cluster.name, version: VERSION, address, ...backupPlan(overlay, known) }
      },
      record: (complete) => recordBackup(overlay, complete, clusterClock.wallMs()),
    })
    stopSteps.add('backups', () => backups.close())

    const services: ServiceTable[] = [
      live.service,
      ...Object.values(hostedServices).map(({ calls }) => calls(gateway, clusterClock, kv)),
      storeService(about, {
        stores,
        storages,
        peers,
        directory,
        pin: async (...pin) => ready.balancing?.pin(...pin) ?? 'the node is starting',
        publishRecreation: async (service, record) => {
          await level.prepareRecreation(service)
          await recoveryRecords.publish(service, record)
        },
      }),
      backups.table,
      overlay.service,
      clusterService(overlay),
      adminService(admin),
      peerService(peers.handlers, { log }),
      forwardService(gateway, peers.frames),
    ]
    const gate = new StartGate(
      { timeoutMs: config.raft.electionTimeoutMs },
      { stores, identity, peers, timers: realTimers },
    )
    const grpcErrors = new ErrorCounts()
    const server = await io.startRpcServer({
      bind: config.rpc.bind,
      ...(plan && { limits: { unreadBytesMax: plan.unreadBytes, bufferedRequestBytesMax: plan.requestBytes } }),
      admit: (call) => gate.refusal(call.path) ?? access.admitCall(call),
      clientCertificate: access.isEnabled ? 'optional' : 'required',
      onFailure: ({ code }) => grpcErrors.record(code),
      services,
      log,
      ...(tls ? { tls } : {}),
    })
    stopSteps.add('calls and connections', () => server.close(CALLS_END_MS))
    stopSteps.add(
      'security file watcher',
      security.watch(() => server.recheckPermits?.()),
    )
    // Reject parked operations while their connections are open, so that clients learn that they were not applied.
    stopSteps.add('waiting operations', () => gateway.close())
    const kvStore = stores.get(KV_STORE)
    if (kvStore) kv.start(gateway, kvStore)
    stopSteps.add('expiry and watches', () => kv.stop())
    serving(server, true)
    peers.start()
    await overlay.start(server.address)
    lifecycle.apply()
    recoveryRecords.apply()
    membership.reconcile()
    await gate.open()
    const handOver = async (timeoutMs: number): Promise<void> => {
      await Promise.all([...stores.values()].map((store) => store.handOver(timeoutMs)))
    }
    // A peer may have transferred a leadership here before it received the leave message.
    stopSteps.add('remaining leaderships', () => handOver(HAND_OVER_LATE_MS))
    stopSteps.add('gossip leave', () => overlay.leave())
    stopSteps.add('leaderships', async () => {
      stopMembership()
      for (const store of stores.values()) store.leaves('pauses')
      await handOver(HAND_OVER_MS)
    })
    const sweepers = new Map(
      [...stores].flatMap(([name, store]) => {
        const { sweeping } = serviceOf(name)
        const deps = { gateway, clock: clusterClock, timers: realTimers, log }
        return sweeping ? [[name, new Sweeper({ ...sweeping, store: name, ranges: () => store.ranges }, deps)]] : []
      }),
    )
    stopSteps.add('garbage collection', () => sweepers.forEach((sweeper) => sweeper.stop()))
    const balancing = new Balancing(balancers, { config, overlay, stores, storages, peers, clusterClock, log })
    ready.balancing = balancing
    stopSteps.add('balancers', () => balancing.stop())
    const { roster } = membership
    const monitor = new HealthMonitor(
      { node: config.node.name, startedEmpty },
      {
        overlay,
        peers,
        roster,
        balancers: balancing.control,
        clock: realClock,
        describe,
      },
    )
    view.serving = {
      monitor,
      roster,
      level,
      overlay,
      peers,
      stores,
      storages,
      live,
      gateway,
      kv,
      clusterClock,
      sweepers,
      dropped,
      moves: balancing.moves,
      grpcErrors,
      version: VERSION,
      certificates: () => tls,
      balancers: balancing.control,
    }
    log.info('serves', { address: server.address, version: VERSION, pid: process.pid })

    let stopping: Promise<void> | null = null
    const node: RunningNode = {
      name: config.node.name,
      host,
      address: server.address,
      gateway,
      stores,
      evicted: eviction.promise.then(async ({ kind }) => {
        log.error('this node must stop serving', { cause: kind })
        await node.stop()
        return evictionOutcome.promise
      }),
      get stopsAt() {
        return stopSteps.current
      },
      stop() {
        stopping ??= (async () => {
          serving(server, false)
          view.close()
          await stopSteps.run()
          log.info('stopped')
        })()
        return stopping
      },
    }
    return node
  } catch (thrown) {
    await stopSteps.run().catch((error: unknown) => log.warn('shutdown was incomplete', { error: String(error) }))
    throw thrown
  }
}

const liveNodes = (overlay: Overlay): string[] =>
  overlay.members().flatMap(({ address, state }) => (state === 'alive' || state === 'suspect' ? address : []))

function serving(server: RpcServer, on: boolean): void {
  const services = Object.values(hostedServices).map(({ rpcName }) => rpcName)
  for (const service of ['', 'basekv.v1.BaseKVStore', ...services]) server.setHealth(service, on)
}

function storageOptions(config: NodeConfig, name: string, onPoison: (error: KvError) => void) {
  const { storage } = config
  return {
    directory: join(config.dataDir, 'stores', name),
    cluster: config.cluster.name,
    onPoison,
    flushAgeMs: storage.flushAgeMs,
    flushBytesSoft: storage.flushBytes,
    ...(config.limits.memoryBytes ? { flushBytesMax: Math.min(limits.flushBytesMax, 2 * storage.flushBytes) } : {}),
    diskFreeBytesMin: storage.diskFreeBytesMin,
    // The stores share a disk, so one ballast file is enough.
    ballastBytes: name === config.stores[0] ? storage.ballastBytes : 0,
    ...(storage.logEngine ? { logEngine: storage.logEngine } : {}),
    ...(storage.scrubBytesPerSecond ? { scrubBytesPerSecond: storage.scrubBytesPerSecond } : {}),
    logCacheBytes: storage.logCacheBytes,
  }
}

function storeOptions(config: NodeConfig, name: string, host: HostId, address: string, plan: MemoryPlan | null) {
  const { raft } = config
  return {
    name,
    node: config.node.name,
    host,
    address,
    attributes: config[serviceOf(name).section].attributes,
    tickMs: raft.tickMs,
    range: {
      raft: {
        ...defaultRaftOptions,
        electionTimeoutMs: raft.electionTimeoutMs,
        heartbeatIntervalMs: raft.heartbeatIntervalMs,
        lease: raft.lease,
        ...(plan && { inflightBytesMax: plan.appendBytes }),
      },
      compaction: defaultCompactionOptions,
      replicaCheckMs: config.storage.replicaCheckMs,
    },
  }
}
