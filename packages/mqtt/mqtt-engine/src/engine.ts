/** Puts the engine of one broker together. docs/internals/mqtt.md describes the path of a message. */
import type { BrokerState } from '@base-kv/state-client'
import { BatchGate } from './publishing/batch-gate.ts'
import { Connections } from './sessions/connections.ts'
import { Departures } from './groups/departures.ts'
import { Dispatcher } from './publishing/dispatcher.ts'
import { FailureDetector } from './sessions/failure-detector.ts'
import { GroupPublisher } from './groups/group-publisher.ts'
import type { Host } from './host.ts'
import { JobHandover } from './groups/job-handover.ts'
import { MemberStates } from './groups/member-states.ts'
import { MessageMemory } from './delivery/message-memory.ts'
import { OrphanScan } from './sessions/orphan-scan.ts'
import type { Client, Done, Packet } from './packets/packet.ts'
import { Publisher } from './publishing/publisher.ts'
import { QueueScreen } from './publishing/queue-screen.ts'
import type { RetainedMessages } from './retained/retained-messages.ts'
import { RetainedOrder } from './retained/retained-order.ts'
import { RetainedVersions } from './retained/retained-versions.ts'
import { SessionLife } from './sessions/session-life.ts'
import type { Sessions } from './sessions/sessions.ts'
import { TakeoverNotices } from './sessions/takeover-notices.ts'
import { newThrottle } from './call-limits.ts'
import { Wills } from './sessions/wills.ts'

/** Topics whose retained version a broker remembers for its clean sessions. */
const BROKER_TOPICS = 50_000

export interface EngineDeps {
  readonly state: BrokerState
  readonly sessions: Sessions
  readonly retained: RetainedMessages
  /** The memory limit of the process. Default: that of its cgroup, or the machine's memory. */
  readonly memoryBytes?: number | undefined
  /** Whether messages also go to shared subscriptions. */
  isSharing(): boolean
  /** The application's own write for retained messages, if it has one. It turns off their ordering. */
  retainOverride?(): ((packet: Packet) => Promise<void>) | null
}

/** Sessions, queues, retained messages, wills and shared subscriptions for the connections of a host. */
export class Engine {
  readonly connections: Connections
  readonly wills: Wills
  readonly departures: Departures
  readonly #publisher: Publisher
  readonly #members: MemberStates
  readonly #scan: OrphanScan

  /** Must run before the host announces itself. */
  constructor(broker: Host, deps: EngineDeps) {
    const { state, sessions, retained } = deps
    const { tenant, queueMax } = sessions.options
    const detector = new FailureDetector(broker)
    const isLeaving = (client: string): boolean => Boolean(connections.byId(client)?.link.client.closed)
    const members = (this.#members = new MemberStates({ tenant, state, detector, isLeaving }))
    const dispatcher = new Dispatcher(broker, { tenant, state, limitsLongAbsent: queueMax > 0 })
    const screen = new QueueScreen({ broker, sessions, detector })
    const groups = new GroupPublisher(broker, { tenant, state, dispatcher, members, screen })
    const memory = new MessageMemory(deps.memoryBytes)
    const jobs = new JobHandover({ broker, tenant, state, groups, memory, isLeaving })
    const notices = new TakeoverNotices({ broker, detector, received: (...notice) => connections.replaced(...notice) })
    this.departures = new Departures({ broker, state, sessions, detector, members, jobs, notices })
    const life = new SessionLife(broker, { state, sessions, detector, jobs })
    const wills = (this.wills = new Wills({ tenant, broker, detector }, state))
    const scan = async (): Promise<void> => {
      // Wills first: a dead broker's last heartbeat times their delay better than the detaching of their sessions.
      const published = wills.publishAbandoned(broker, connections.orphanedWills)
      await published.catch(() => {})
      const isConnected = (client: string): boolean => connections.byId(client) !== undefined
      await Promise.all([
        published,
        life.releaseOrphans(isConnected, deps.isSharing() ? this.departures.beginScan() : null),
      ])
    }
    this.#scan = new OrphanScan({ broker, detector, scan, recovered: () => connections.recheckAll() })
    const connections: Connections = (this.connections = new Connections({
      broker,
      publishGate: new BatchGate(),
      memory,
      throttle: newThrottle(),
      retained,
      liveVersions: new RetainedVersions(BROKER_TOPICS),
      inboxes: state.inboxes,
      sessions,
      life,
      wills,
      notices,
      jobs,
      requestScan: () => this.#scan.request(),
      changed: (client) => this.#members.forget(client),
    }))
    this.#publisher = new Publisher(broker, {
      tenant,
      state,
      dispatcher,
      retained: new RetainedOrder(broker, { tenant, ...deps }),
      groups,
      screen,
      isSharing: () => deps.isSharing(),
    })
  }

  /** Calls back when the message is stored for all its persistent subscribers, and emitted. */
  publish(packet: Packet, client: Client | null, done: Done): void {
    this.#publisher.publish(packet, client, done)
  }

  /** Offline members of groups may now hold jobs that they may not receive. */
  rulesChanged(): void {
    this.#scan.request()
  }

  /** Another broker has announced a connection with this client ID, which may be older than the one here. */
  connectedElsewhere(clientId: string): void {
    this.#members.forget(clientId)
    void this.connections.byId(clientId)?.recheck()
  }

  /**
   * Closes the connections, and resolves when they no longer need the emitter and the clean ones have left their groups.
   * Delayed wills are left to other brokers.
   */
  async close(): Promise<void> {
    this.#scan.close()
    await this.connections.close()
    this.wills.close()
    await this.departures.settled()
  }
}
