/**
 * The life cycle of a broker's connections, including takeover. Before a connection gets its CONNACK, its predecessor is
 * told to close and finishes its packets, the predecessor's will is published, and the session version is raised. The last step fences the
 * predecessor even if its broker is paused or partitioned.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { CLEAN_EXPIRY_SECONDS } from '@base-kv/state-client'
import type { v1 } from '@base-kv/protocol'
import { Connection, type ConnectionDeps } from './connection.ts'
import type { Host, Link } from '../host.ts'
import { hasSameOwner, SessionLost } from './owned-session.ts'
import type { Client, LivePacket, Packet } from '../packets/packet.ts'
import { Reason, reasonError } from '../packets/reasons.ts'
import type { SessionLife } from './session-life.ts'
import type { Sessions } from './sessions.ts'
import { type TakeoverNotice, type TakeoverNotices, versionText } from './takeover-notices.ts'
import type { OrphanedWills, Wills } from './wills.ts'
import { within } from '../within.ts'

/** How long the previous broker has to publish or discard a will. Only it knows whether DISCONNECT arrived. */
const HANDOVER_MS = 2_000
const POLL_MS = 25
/** How long a closing broker waits for its connections' last writes. */
const CLOSE_MS = 10_000
const CONCURRENCY = 32

export interface ConnectionsDeps extends ConnectionDeps {
  readonly sessions: Sessions
  readonly life: SessionLife
  readonly wills: Wills
  readonly notices: TakeoverNotices
  /** A failure may have left a will or an attached session behind. */
  requestScan(): void
  /** The client's session was attached or released. */
  changed(client: string): void
}

const takenOver = (): Error => reasonError(Reason.sessionTakenOver, 'another connection uses this client ID')

export class Connections {
  /** Runs `Connection.recheck` for all. */
  readonly recheckAll = this.#sweep((connection) => connection.recheck())
  readonly #broker: Host
  readonly #deps: ConnectionsDeps
  readonly #all = new WeakMap<Client, Connection>()
  /** The newest connection of each client ID, until it has been cleaned up. */
  readonly #newest = new Map<string, { readonly connection: Connection; readonly cleanedUp: Promise<void> }>()
  readonly #notices = new WeakMap<Connection, TakeoverNotice>()
  /** The connections that have cancelled a delayed will. */
  readonly #cancellers = new WeakSet<Connection>()
  readonly #timer: NodeJS.Timeout

  constructor(deps: ConnectionsDeps) {
    const { broker } = deps
    this.#broker = broker
    this.#deps = deps
    broker.mq.onGap?.(this.recheckAll)
    const renew = this.#sweep(async ({ session, link }) => {
      if (!session?.isClean) return
      await deps.sessions
        .renew(session.owned)
        .catch((thrown: unknown) => thrown instanceof SessionLost && link.close(thrown))
    })
    this.#timer = setInterval(renew, (CLEAN_EXPIRY_SECONDS * 1_000) / 3).unref()
  }

  readonly orphanedWills: OrphanedWills = {
    remainingDelayMs: async (client, delaySeconds) =>
      this.#deps.life.remainingDelayMs(delaySeconds, await this.#deps.sessions.read(client)),
    closeWithoutWill: (client) => {
      const connection = this.byId(client)
      connection?.discardWill()
      connection?.link.close(reasonError(Reason.unspecified, 'other brokers have taken this one for dead'))
    },
    failed: () => this.#deps.requestScan(),
  }

  /** The sum of `Connection.queued`. */
  get queued(): number {
    let count = 0
    for (const { connection } of this.#newest.values()) count += connection.queued
    return count
  }

  of(client: Client): Connection | undefined {
    return this.#all.get(client)
  }

  byId(clientId: string): Connection | undefined {
    return this.#newest.get(clientId)?.connection
  }

  /** Call it when CONNECT has arrived. */
  accept(link: Link): Connection {
    const connection = new Connection(link, this.#deps)
    this.#all.set(link.client, connection)
    return connection
  }

  /** Call it when the client is authenticated. If it rejects, refuse the connection. */
  async open(client: Client): Promise<void> {
    const connection = this.of(client)
    if (!connection) return
    const { id } = client
    const previous = this.#newest.get(id)
    previous?.connection.link.close(takenOver())
    const will = connection.link.requestedWill
    const opened = Promise.resolve(previous?.cleanedUp).then(() => this.#takeOver(connection, will))
    const cleanUp = async (): Promise<void> => {
      // If cleanup fails, the next scan finds the will and the session. A clean session is removed when it expires.
      await this.#cleanUp(connection, will).catch(() => this.#deps.requestScan())
      if (this.byId(id) === connection) this.#newest.delete(id)
      this.#deps.changed(id)
    }
    opened.catch(() => this.#deps.requestScan())
    this.#newest.set(id, { connection, cleanedUp: opened.then(cleanUp, cleanUp) })
    await opened
    this.#deps.changed(id)
  }

  /** Closes the connection that the notice replaces, if there is one. Resolves when it is cleaned up. */
  async replaced(clientId: string, notice: TakeoverNotice): Promise<void> {
    const { connection, cleanedUp } = this.#newest.get(clientId) ?? {}
    if (!connection?.session || versionText(connection.session.owned.version) !== notice.replaces) return
    this.#notices.set(connection, notice)
    connection.link.close(takenOver())
    await cleanedUp
  }

  async close(): Promise<void> {
    clearInterval(this.#timer)
    const all = [...this.#newest.values()]
    for (const { connection } of all)
      connection.link.close(reasonError(Reason.shuttingDown, 'the broker is shutting down'))
    await within(CLOSE_MS, Promise.all(all.map(({ cleanedUp }) => cleanedUp)))
  }

  async #takeOver(connection: Connection, will: Packet | null): Promise<void> {
    const broker = this.#broker
    const { sessions, life, wills, notices, throttle } = this.#deps
    const { client, requestedSession } = connection.link
    if (client.closed) return
    const asked = requestedSession ?? life.requestOf(client)
    const read = () => throttle.run(() => Promise.all([sessions.read(client.id), wills.find(client.id)]))
    let [found, earlier] = await read()
    const untilMs = performance.now() + HANDOVER_MS
    const { session: before } = found
    if (
      before?.broker &&
      before.broker !== broker.id &&
      (await notices.send(client.id, before, !life.resumes(asked, found)))
    ) {
      ;[found, earlier] = await read()
      if (found.session && !hasSameOwner(before, found.session)) throw new SessionLost(client.id)
    }
    const resumes = life.resumes(asked, found)
    // Resuming the session in time cancels a delayed will [MQTT-3.1.3-9].
    const isDelayed = earlier !== null && life.remainingDelayMs(earlier.delaySeconds, found) > 0
    const isCancelled = isDelayed && resumes
    if (earlier && !isCancelled) {
      // The owner of a will that is due may be publishing it.
      const isWaiting = isDelayed && Boolean(found.session?.detachedMs)
      await this.#publishEarlierWill(client.id, earlier.broker, found, isWaiting ? 0 : untilMs)
    }
    await throttle.run(async () => {
      if (client.closed) return
      connection.attach(await life.attach(client, asked, found))
      if (isCancelled) this.#cancellers.add(connection)
      await wills.cancelDelay(client.id)
      if (will) await wills.put(client.id, will)
      else if (earlier && isCancelled) await wills.discard({ client: client.id, broker: earlier.broker })
    })
  }

  /** Leaves it to its owner until `untilMs`. */
  async #publishEarlierWill(
    client: string,
    firstOwner: string,
    found: v1.GetSessionReply.$Properties,
    untilMs: number,
  ): Promise<void> {
    const broker = this.#broker
    const { sessions, wills } = this.#deps
    let owner: string | undefined = firstOwner
    for (let ms = POLL_MS; owner !== undefined && owner !== broker.id && performance.now() < untilMs; ms *= 1.5) {
      await sleep(Math.min(ms, Math.max(0, untilMs - performance.now())))
      owner = (await wills.find(client))?.broker
    }
    if (owner === undefined) return
    // The will may belong to a third connection that has completed its takeover meanwhile.
    const { session } = await sessions.read(client)
    if (session && !hasSameOwner(found.session, session)) throw new SessionLost(client)
    await wills.claimAndPublish({ client, broker: owner }, broker)
  }

  async #cleanUp(connection: Connection, requestedWill: Packet | null): Promise<void> {
    const ended = await connection.ended()
    const { life, wills, inboxes, requestScan, throttle } = this.#deps
    const { session, link } = connection
    if (!session) return
    const reassigned = this.#deps.jobs.reassign(link.client.id, connection.unfinishedJobs)
    // A failed attempt to resume must not leave an absent client without any will.
    const hasFailedToResume = this.#cancellers.has(connection) && !link.client.connackSent
    const will: LivePacket | null = hasFailedToResume ? requestedWill : ended
    const notice = this.#notices.get(connection)
    const { expirySeconds } = link.requestedSession ?? life.requestOf(link.client)
    const delayMs = notice?.endsSession ? 0 : Math.min(will?.properties?.delaySeconds ?? 0, expirySeconds) * 1_000
    if (!session.isClean) life.disconnected(session.owned, expirySeconds)
    if (requestedWill)
      await throttle.run(() => wills.end(link.client, will, this.#broker, { delayMs, failed: requestScan }))
    if (session.isClean) await throttle.run(() => inboxes.delete(session.owned))
    else await throttle.run(() => life.release(session.owned, expirySeconds))
    // A clean member's next CONNACK here waits, or a rolling restart would stop the member that is being given its jobs.
    await reassigned
  }

  /** @returns a function that visits all connections; calls during a pass cause one more pass */
  #sweep(visit: (connection: Connection) => Promise<void>): () => void {
    let passes = 0
    const run = async (): Promise<void> => {
      for (; passes > 0; passes--) {
        const left = [...this.#newest.values()].values()
        const worker = async (): Promise<void> => {
          for (const { connection } of left) await visit(connection)
        }
        await Promise.all(Array.from({ length: CONCURRENCY }, worker))
      }
    }
    return () => {
      if (passes < 2 && ++passes === 1) void run()
    }
  }
}
