/**
 * The life of a stored session. A persistent one is attached while its client is connected and cannot expire then, not
 * even in an outage. Its broker detaches it, which starts the expiry interval; if that broker dies, another one does.
 */
import {
  allPages,
  type BrokerState,
  CLEAN_EXPIRY_SECONDS,
  isCleanSession,
  isQueueMaxRaised,
  queueMaxOf,
} from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import type { DeparturesScan } from '../groups/departures.ts'
import { readRecord, type Recorded } from '../delivery/exchange-record.ts'
import type { FailureDetector } from './failure-detector.ts'
import type { Host, SessionRequest } from '../host.ts'
import type { JobHandover } from '../groups/job-handover.ts'
import { type OwnedSession, SessionLost } from './owned-session.ts'
import type { Client } from '../packets/packet.ts'
import type { Sessions } from './sessions.ts'

type Session = v1.Session.$Properties
type Found = v1.GetSessionReply.$Properties

/** The stored expiry interval of a resumed session that ends with its connection. A stored 0 means never. */
const UNTIL_DISCONNECT = 0xffff_ffff
/**
 * Detaching a session disconnects its client if the broker was only paused. A session with a longer expiry interval is
 * therefore left until its broker has been dead for this long.
 */
const DEAD_BROKER_GRACE_SECONDS = 600

/** A session's queue at the moment when a connection takes it over. */
export interface AttachedQueue {
  /** The sequence numbers of its messages are at least `start`, and below `end`. */
  readonly start: number
  readonly end: number
  readonly incarnation: number
  readonly queueMax: number
  readonly dropsOldest: boolean
  /** An earlier connection may have sent the messages below this sequence number without marking them. */
  readonly unmarkedEnd: number
}

export interface AttachedSession {
  readonly owned: OwnedSession
  /** It has no queue and no stored subscriptions. */
  readonly isClean: boolean
  /** Session Present in CONNACK. */
  readonly wasPresent: boolean
  readonly subscriptions: readonly v1.Subscription.$Properties[]
  readonly queue: AttachedQueue
  readonly recorded: Recorded
}

export interface SessionLifeDeps {
  readonly state: BrokerState
  readonly sessions: Sessions
  readonly detector: FailureDetector
  readonly jobs: JobHandover
}

interface Disconnection {
  readonly version: OwnedSession['version']
  readonly expirySeconds: number
  readonly atMs: number
}

export class SessionLife {
  readonly #broker: Host
  readonly #deps: SessionLifeDeps
  /** By client ID, until the session is released. */
  readonly #disconnections = new Map<string, Disconnection>()

  constructor(broker: Host, deps: SessionLifeDeps) {
    this.#broker = broker
    this.#deps = deps
  }

  /** What an MQTT 3 client asks for. */
  requestOf({ clean }: Client): SessionRequest {
    const { expirySeconds } = this.#deps.sessions.options
    return { cleanStart: Boolean(clean), expirySeconds: clean ? 0 : expirySeconds || Infinity }
  }

  /** Whether a connection with this request continues the stored session. */
  resumes({ cleanStart }: SessionRequest, { session }: Found): boolean {
    if (cleanStart || !session || isCleanSession(session)) return false
    // The store has checked the expiry of a detached session.
    return Boolean(session.detachedMs) || this.#disconnectedMs(session) < expiryOf(session) * 1_000
  }

  /** How much longer a will with this delay waits. It is due at the latest when the session ends. */
  remainingDelayMs(delaySeconds: number, { session }: Found): number {
    if (!session || isCleanSession(session)) return 0
    return Math.min(delaySeconds, expiryOf(session)) * 1_000 - this.#disconnectedMs(session)
  }

  /**
   * Makes the connection the session's owner, which fences all earlier ones.
   * @param found an earlier `read`
   */
  async attach(to: Client, asked: SessionRequest, found: Found): Promise<AttachedSession> {
    const { state, sessions } = this.#deps
    const { options } = sessions
    const client = to.id
    const principal = this.#broker.access?.principalOf(to)
    const resumes = this.resumes(asked, found)
    const isClean = !resumes && asked.expirySeconds === 0
    const ends = Boolean(found.session && !resumes && !(isClean && isCleanSession(found.session)))
    if (ends) await this.#end(client, found, () => !to.closed)
    if (found.expired) await this.#deps.jobs.afterExpiry(client, found.expired)
    // These steps can take long, and a clean start would erase the session of a connection that has come meanwhile.
    if ((ends || found.expired) && (await sessions.read(client)).session) throw new SessionLost(client)
    const { session } = await state.inboxes.attach({
      ...options,
      client,
      broker: this.#broker.id,
      clean: asked.cleanStart || isClean,
      expirySeconds: isClean ? CLEAN_EXPIRY_SECONDS : storedExpiry(asked.expirySeconds),
      expiresAttached: isClean,
      rewrites: Boolean(found.session),
      allowsBacklog: !isClean,
    })
    const wasPresent = Boolean(session?.version?.mod)
    const owned = { tenant: options.tenant, client, version: session?.version ?? null }
    const queue: AttachedQueue = {
      start: session?.qos12?.start ?? 0,
      end: session?.qos12?.next ?? 0,
      incarnation: session?.version?.incarnation ?? 0,
      queueMax: session?.queueMax ?? 0,
      dropsOldest: Boolean(session?.dropOldest),
      unmarkedEnd: 0,
    }
    if (!wasPresent)
      return { owned, queue, isClean, wasPresent, subscriptions: [], recorded: { exchanges: [], unmarkedEnd: 0 } }
    const subscriptions =
      (session?.stamp === found.session?.stamp ? found : await sessions.read(client)).subscriptions ?? []
    const [recorded] = await Promise.all([
      readRecord(owned, state.inboxes),
      // A failure must not keep the client from its queue. Its next connection tries again.
      sessions
        .resume(owned, { subscriptions, stamp: session?.stamp ?? 0, principal })
        .catch((thrown: unknown) => this.#broker.failed(thrown)),
    ])
    const resumed = { ...queue, unmarkedEnd: Math.min(recorded.unmarkedEnd, queue.end) }
    return { owned, queue: resumed, isClean, wasPresent, subscriptions, recorded }
  }

  /** Call it before `release`. If that fails, `releaseOrphans` needs the time and the interval, which DISCONNECT may set. */
  disconnected({ client, version }: OwnedSession, expirySeconds: number): void {
    this.#disconnections.set(client, { version, expirySeconds, atMs: performance.now() })
  }

  /**
   * Ends a session or starts its expiry interval. Does nothing if another connection has taken it over.
   * @param isRaised see `QUEUE_MAX_RAISE`. Attaching lowers it, so only an orphan can have it.
   */
  async release(owned: OwnedSession, expirySeconds: number, isRaised = false): Promise<void> {
    const { state, sessions } = this.#deps
    const { client, version } = owned
    if (expirySeconds > 0 && !isRaised) {
      await state.inboxes.detach({ ...owned, expirySeconds: storedExpiry(expirySeconds) })
    } else {
      const found = await sessions.read(client)
      if (found.session && isSameVersion(found.session.version, version))
        await (expirySeconds > 0
          ? this.#detachRaised(owned, found.session, expirySeconds)
          : this.#end(client, found, () => false))
    }
    if (this.#disconnectionOf(client, version)) this.#disconnections.delete(client)
  }

  /**
   * Releases the attached sessions of dead brokers, and those of this broker that have no connection.
   * @param departures also gets each session
   * @throws the first failure; the next scan finds that session again
   */
  async releaseOrphans(isConnected: (client: string) => boolean, departures: DeparturesScan | null): Promise<void> {
    const { state, sessions, detector } = this.#deps
    const { tenant } = sessions.options
    const failures: unknown[] = []
    const settled = [...this.#disconnections].filter(([client]) => !isConnected(client))
    const failed = (thrown: unknown): void => void failures.push(thrown)
    const release = async ({ client, session }: v1.ListedSession.$Properties): Promise<void> => {
      if (!client || !session?.broker) return
      // A broker up to 0.6.0 may have detached a session without restoring its `queueMax`.
      if (session.detachedMs && (isCleanSession(session) || !isQueueMaxRaised(session))) return
      const known = this.#disconnectionOf(client, session.version)
      const expiry = known?.expirySeconds ?? expiryOf(session)
      const deadSeconds = Math.floor((known ? performance.now() - known.atMs : this.#disconnectedMs(session)) / 1_000)
      const isOrphan =
        session.broker === this.#broker.id
          ? !isConnected(client)
          : detector.isDead(session.broker) &&
            (expiry <= DEAD_BROKER_GRACE_SECONDS || deadSeconds >= DEAD_BROKER_GRACE_SECONDS)
      if (!isOrphan && !session.detachedMs) return
      // An expired session is detached too, because deleting it would delete a will that is not yet published.
      const owned = { tenant, client, version: session.version ?? null }
      await this.release(owned, Math.max(1, expiry - deadSeconds), isQueueMaxRaised(session))
    }
    for await (const page of allPages((from) => state.inboxes.listSessions({ tenant, from }, failed))) {
      await Promise.all(
        (page.sessions ?? []).map((one) =>
          release(one)
            .then(() => departures?.visit(one))
            .catch(failed),
        ),
      )
    }
    await departures?.finish().catch(failed)
    if (failures.length > 0) throw failures[0]
    // Those that remain were taken over.
    for (const [client, one] of settled)
      if (this.#disconnections.get(client) === one) this.#disconnections.delete(client)
  }

  /**
   * Has the effect of `detach`, and restores the session's `queueMax`, which only `attach` can. That call checks no version, so a
   * connection that has attached since the session was read is closed, and its client connects again.
   */
  async #detachRaised({ tenant, client }: OwnedSession, session: Session, expirySeconds: number): Promise<void> {
    await this.#deps.state.inboxes.attach({
      tenant,
      client,
      broker: session.broker ?? '',
      queueMax: queueMaxOf(session),
      dropOldest: Boolean(session.dropOldest),
      expirySeconds: storedExpiry(expirySeconds),
      expiresAttached: true,
      rewrites: true,
      allowsBacklog: true,
    })
  }

  async #end(client: string, found: Found, shouldRetry: () => boolean): Promise<void> {
    await this.#deps.jobs.beforeDelete(client, found)
    await this.#deps.sessions.delete(client, found, shouldRetry)
  }

  #disconnectionOf(client: string, version: Session['version']): Disconnection | undefined {
    const known = this.#disconnections.get(client)
    return isSameVersion(known?.version, version) ? known : undefined
  }

  #disconnectedMs({ detachedMs, broker }: Session): number {
    return detachedMs ? Math.max(0, Date.now() - detachedMs) : this.#deps.detector.deadForMs(broker ?? '')
  }
}

const isSameVersion = (one: Session['version'], other: Session['version']): boolean =>
  one?.incarnation === other?.incarnation && one?.mod === other?.mod

function storedExpiry(seconds: number): number {
  if (seconds === 0) return UNTIL_DISCONNECT
  if (seconds >= UNTIL_DISCONNECT) return 0
  // A persistent session must not be mistaken for a clean one.
  return seconds === CLEAN_EXPIRY_SECONDS ? seconds + 1 : seconds
}

const expiryOf = ({ expirySeconds }: Session): number =>
  expirySeconds === UNTIL_DISCONNECT ? 0 : expirySeconds || Infinity
