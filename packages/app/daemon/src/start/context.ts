/** What all phases of a start share. */
import { randomUUID } from 'node:crypto'
import { type HostId, hostId, type KvError, type Log } from '@base-kv/base'
import { realClock, realRandom, realTimers } from '@base-kv/process'
import type { ChannelOpener, TlsOptions } from '@base-kv/rpc'
import { AdminView } from '../admin/admin-view.ts'
import { ReceivedCalls } from '../balancing/received-calls.ts'
import { chooseBalancers, type ChosenBalancers } from '../balancing/choose-balancers.ts'
import type { NodeConfig } from '../config/index.ts'
import { type MemoryPlan, memoryPlan } from '../config/memory-plan.ts'
import type { NodeIoDeps } from '../node-io.ts'
import { NodeSecurity } from '../security/node-security.ts'
import { openTokenVerifier } from '../security/open-token-verifier.ts'
import { StopSteps } from '../stop-steps.ts'

export interface NodeDeps {
  readonly log: Log
  /**
   * Called after a storage write has failed. Nothing more is acknowledged; the process must exit at once with code 74.
   */
  onPoison(error: KvError): void
  /** The highest feature level that the node may enable. Only tests lower it. */
  readonly supportedLevel?: number | undefined
  /**
   * The caller knows that this node has not lost a disk, so it bootstraps without waiting for an existing cluster.
   * Absent if it cannot know.
   */
  readonly hasNoFormerPeers?: boolean | undefined
}

export interface NodeContext extends NodeDeps {
  readonly config: NodeConfig
  readonly io: NodeIoDeps
  readonly startedMs: number
  readonly host: HostId
  /** The advertised address. */
  readonly address: string
  readonly security: NodeSecurity
  /** To be spread into options. Empty without TLS. */
  readonly tlsOption: { readonly tls?: TlsOptions }
  /** Sends the node token. */
  readonly openChannel: ChannelOpener
  readonly balancers: ChosenBalancers
  /** Null without a memory limit. */
  readonly plan: MemoryPlan | null
  readonly view: AdminView
  readonly calls: ReceivedCalls
  readonly stopSteps: StopSteps
}

/**
 * Loads the certificates, the users and the plugins.
 * @throws KvError BadConfig
 */
export async function loadContext(config: NodeConfig, deps: NodeDeps, io: NodeIoDeps): Promise<NodeContext> {
  const startedMs = realClock.monotonicMs()
  const log = deps.log.child({ node: config.node.name })
  const host = hostId(randomUUID())
  const address = config.rpc.advertise ?? config.rpc.bind
  const balancers = await chooseBalancers(config, log)
  const tokens = openTokenVerifier(config, io, log)
  const security = await NodeSecurity.load(config, { clock: realClock, timers: realTimers, log, tokens })
  const stopSteps = new StopSteps()
  stopSteps.add('token verification', () => tokens.stop())
  for (const warning of await security.warnings()) log.warn('configuration warning', { warning })
  const tlsOption = security.tls ? { tls: security.tls } : {}
  const token = config.auth?.nodeToken ?? null
  const calls = new ReceivedCalls()
  return {
    config,
    io,
    log,
    onPoison: deps.onPoison,
    supportedLevel: deps.supportedLevel,
    hasNoFormerPeers: deps.hasNoFormerPeers,
    startedMs,
    host,
    address,
    security,
    tlsOption,
    openChannel: (to, options) => io.openChannel(to, { ...options, ...(token && { token }), isNode: true }),
    balancers,
    plan: config.limits.memoryBytes ? memoryPlan(config.limits.memoryBytes) : null,
    view: new AdminView(
      { cluster: config.cluster.name, host, address, calls, token, ...tlsOption },
      { clock: realClock, timers: realTimers, random: realRandom, openChannel: io.openChannel },
    ),
    calls,
    stopSteps,
  }
}
