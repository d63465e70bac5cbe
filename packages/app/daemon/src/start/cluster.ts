/** Connects the open stores to routing, gossip and membership. Nothing listens or dials yet. */
import { join } from 'node:path'
import { VERSION } from '@base-kv/config'
import { realClock, realRandom, realTimers } from '@base-kv/process'
import { Inboxes } from '@base-kv/state-client'
import { BrokerMonitor, LiveHub } from '@base-kv/pubsub'
import { type DescribedStore, Overlay, type OverlayOptions } from '@base-kv/overlay'
import type { RpcChannel } from '@base-kv/rpc'
import { defaultGatewayOptions, describeStores, type NodePeers } from '@base-kv/server'
import { countTenant, gatewayCaller } from '@base-kv/service-common'
import { type Balancing, withPlacementVersion } from '../balancing/balancing.ts'
import { ClusterLevel } from '../cluster-level.ts'
import { LandscapeDirectory } from '../landscape-directory.ts'
import { ConnectionChecks } from '../membership/connection-checks.ts'
import type { OwnFindings } from '../membership/gossip-records.ts'
import { LocalLifecycle } from '../membership/local-lifecycle.ts'
import { lostWriteProblems } from '../membership/lost-writes.ts'
import { Membership } from '../membership/membership.ts'
import { connectionProblem, expiryProblems, gossipProblem, loadProblem } from '../membership/own-problems.ts'
import { RecoveryRecords } from '../membership/recovery-records.ts'
import type { Roster } from '../membership/roster.ts'
import { MeteredGateway } from '../metrics/metered-gateway.ts'
import { MqttClients } from '../admin/mqtt-clients.ts'
import { MqttView } from '../admin/mqtt-view.ts'
import type { NodeContext } from './context.ts'
import type { ClusterHooks } from './core.ts'
import type { Local } from './stores.ts'

/** The service whose epoch identifies the cluster. Gossip packets with another epoch are dropped. */
const IDENTITY_STORE = 'kv.store'

type NodeFacts = Parameters<typeof describeStores>[0]

/** Covers a peer's first attempt to connect that times out, and the pause before a busy node reports the second. */
const STARTING_MS = 15_000
/**
 * A node that has lost its disk looks new until a former peer dials it. However long the outage, a peer does so every second
 * if its connections are refused, and within four if its packets were dropped. A longer wait would outlast the default
 * timeout of a new cluster's first request.
 */
const FORMER_PEERS_WAIT_MS = 4_000
/** How long an operator's request waits for a client's session. */
const SESSION_READ_MS = 3_000

export interface Cluster extends ClusterHooks {
  readonly directory: LandscapeDirectory
  readonly gateway: MeteredGateway
  readonly about: NodeFacts
  readonly live: LiveHub
  readonly brokers: BrokerMonitor
  readonly mqtt: MqttView
  readonly overlay: Overlay
  readonly membership: Membership
  readonly level: ClusterLevel
  readonly lifecycle: LocalLifecycle
  readonly recoveryRecords: RecoveryRecords
  /** This node's stores, now. */
  describe(): DescribedStore[]
  stopMembership(): void
}

/** @param balancing returns null until the node has joined. Gossip runs before that. */
export function createCluster(node: NodeContext, local: Local, balancing: () => Balancing | null): Cluster {
  const { config, log, plan, view, stopSteps } = node
  const { stores, storages, identity, peers, clusterClock } = local
  const directory = new LandscapeDirectory(() => view.serving?.overlay.landscape() ?? null, realClock)
  const gateway = new MeteredGateway(
    { ...defaultGatewayOptions, ...(plan && { writeBytesMax: plan.writeBytes }) },
    { stores, forwarder: peers, directory, clock: realClock, timers: realTimers },
  )
  const startingUntilMs = realClock.monotonicMs() + STARTING_MS
  const about: NodeFacts = {
    version: VERSION,
    adminAddress: config.admin.bind,
    pid: process.pid,
    disconnected: (service) => membership.disconnected(service),
    isStarting: () => realClock.monotonicMs() < startingUntilMs,
    uptimeMs: () => Math.round(realClock.monotonicMs() - node.startedMs),
  }
  const describe = (): DescribedStore[] => clusterClock.withOffset(describeStores(about, { stores, storages }))
  const live = new LiveHub({ filtersMax: config.limits.liveFiltersMax }, { log, nodes: () => liveNodes(overlay) })
  const brokers = new BrokerMonitor({ clock: realClock, timers: realTimers, log, peers: () => peerChannels(peers) })
  live.onHeartbeat((tenant, heartbeat) => brokers.receive(tenant, heartbeat))
  stopSteps.add('MQTT broker monitor', () => brokers.stop())
  const mqtt = new MqttView({
    monitor: brokers,
    clock: realClock,
    clients: new MqttClients({
      live,
      clock: realClock,
      timers: realTimers,
      monitor: brokers,
      inboxes() {
        const untilMs = realClock.monotonicMs() + SESSION_READ_MS
        const deadline = { remainingMs: () => untilMs - realClock.monotonicMs() }
        const caller = gatewayCaller(gateway, { store: 'inbox.store', clock: clusterClock, deadline })
        return new Inboxes(caller)
      },
    }),
    count: (tenant) => countTenant(tenant, { gateway, clock: clusterClock }),
  })
  // Gossip and the peer handshake join one cluster: the one that either of them meets first.
  const shareEpoch = (): void => {
    const epoch = identity.epochOf(IDENTITY_STORE) ?? overlay.epoch ?? overlay.epochOf(IDENTITY_STORE)
    if (epoch !== null) overlay.setEpoch(BigInt(epoch))
  }
  const overlay: Overlay = new Overlay(
    overlayOptions(node, local, (...first) => level.bootstrap(...first)),
    {
      clock: realClock,
      timers: realTimers,
      random: realRandom,
      log,
      openChannel: node.openChannel,
      openDatagrams: node.io.openDatagrams,
      describe: () => {
        shareEpoch()
        const described = withPlacementVersion(describe())
        return balancing()?.withNodeStatistics(described) ?? described
      },
      retired: (gossiped) => membership.roster.retired(gossiped),
      onChange: () => {
        membership.changed()
        lifecycle.cancelMoves()
        live.nodesChanged()
        level.landscapeChanged()
        balancing()?.landscapeChanged()
      },
      onChoices: () => {
        lifecycle.apply()
        recoveryRecords.apply()
        membership.changed()
        balancing()?.registersChanged()
      },
      onFaults: () => membership.reviewFindings(),
      onBroken: node.onPoison,
    },
  )
  shareEpoch()
  const connectionChecks: ConnectionChecks = new ConnectionChecks({
    overlay,
    peers,
    timers: realTimers,
    openChannel: (address) => node.openChannel(address, node.tlsOption),
    onChecked: () => membership.reviewFindings(),
  })
  if (node.security.tls) connectionChecks.start()
  const membership: Membership = new Membership(
    { bootstrapsAlone: config.bootstrap.expect === 1, stores: [...stores.values()].map(({ id }) => id) },
    {
      overlay,
      identity,
      peers,
      log,
      timers: realTimers,
      onReconciled: () => view.serving?.monitor.clusterChanged(),
      findings: () => ownFindings(node, overlay, membership.roster, connectionChecks),
    },
  )
  const level = new ClusterLevel({ stores, identity, overlay, roster: membership.roster, timers: realTimers, log })
  stopSteps.add('feature level', () => level.stop())
  const lifecycle = new LocalLifecycle({ node: config.node.name }, { overlay, stores, log, timers: realTimers })
  const recoveryRecords = new RecoveryRecords({ overlay, stores, log })
  const stopMembership = (): void => {
    connectionChecks.stop()
    membership.stop()
    lifecycle.stop()
  }
  // For a start that fails. A running node stops them earlier, before it transfers its leaderships.
  stopSteps.add('membership', stopMembership)
  return {
    directory,
    gateway,
    about,
    live,
    brokers,
    mqtt,
    overlay,
    membership,
    level,
    lifecycle,
    recoveryRecords,
    describe,
    stopMembership,
    gossipEpoch: (service) => (service === IDENTITY_STORE ? overlay.epoch : null),
    identityChanged() {
      shareEpoch()
      peers.admissionsChanged()
      membership.changed()
    },
    recordLostWrites: (peer) => membership.recordLostWrites(peer, realClock.wallMs()),
    routesChanged() {
      gateway.retryParked()
      overlay.changed()
    },
  }
}

function ownFindings(
  { config, security }: NodeContext,
  overlay: Overlay,
  roster: Roster,
  checks: ConnectionChecks,
): OwnFindings {
  const { name } = config.node
  const problems = [
    ...lostWriteProblems(overlay.choices(), () => roster.members(), realClock.wallMs()),
    ...security.chains.flatMap(({ setting, links }) => expiryProblems(name, setting, links, realClock.wallMs())),
    ...security.loadFailures().map((failure) => loadProblem(name, failure)),
    ...checks.failed().map((failure) => connectionProblem(name, failure)),
    ...overlay.faults().map((fault) => gossipProblem(name, fault)),
  ]
  return { problems, accessDigest: security.accessDigest }
}

function overlayOptions(node: NodeContext, local: Local, bootstrap: ClusterLevel['bootstrap']): OverlayOptions {
  const { config, io, host, address, balancers } = node
  const { stores, identity } = local
  const { expect } = config.bootstrap
  return {
    host,
    cluster: config.cluster.name,
    address,
    seeds: config.cluster.seeds,
    secret: config.cluster.secret,
    deadKeptMs: config.cluster.deadKeptMs,
    proposalsFile: io.keptFile(join(config.dataDir, 'proposals.json')),
    bootstrap: {
      expect,
      formerPeersWaitMs: node.hasNoFormerPeers ? 0 : FORMER_PEERS_WAIT_MS,
      isNewCluster: () => !identity.knowsAnyEpoch,
      file: io.keptFile(join(config.dataDir, 'founding.json')),
      services: [...stores].map(([service, store]) => ({
        name: service,
        store: store.id,
        patienceMs: balancers.of.get(service)?.bootstrapDelayMs,
        // A node that needs no agreement must not bootstrap a service that a member is known to have.
        epoch: () => (expect === 1 ? identity.epochOf(service) : (store.epoch?.epoch ?? null)),
        knownEpoch: () => identity.epochOf(service),
        begin: ({ range, voters }) => bootstrap(store, range, voters),
      })),
    },
    ...node.tlsOption,
  }
}

const liveNodes = (overlay: Overlay): string[] =>
  overlay.members().flatMap(({ address, state }) => (state === 'alive' || state === 'suspect' ? address : []))

/** By host, for the connected nodes. */
const peerChannels = (peers: NodePeers): Map<string, RpcChannel> =>
  new Map(
    peers.known().flatMap(({ host, store }) => {
      const channel = peers.channelOf(store)
      return channel ? [[host, channel] as const] : []
    }),
  )
