/**
 * The life cycle of a broker's connections, including takeover. Before a connection gets its CONNACK, its predecessor is
 * told to close, the predecessor's will is published, and the session version is raised. The last step fences the
 * predecessor even if its broker is paused or partitioned.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { CLEAN_EXPIRY_SECONDS } from '@base-kv/broker-state/internal'
import type { v1 } from '@base-kv/protocol/internal'
import { type HostBroker, type Link, nextNumber } from './aedes-internals.ts'
import type { Client, Packet } from './aedes-types.ts'
import { Connection, type ConnectionDeps } from './connection.ts'
import { SessionLost } from './owned-session.ts'
import type { Sessions } from './sessions.ts'
import type { WillScan } from './will-scan.ts'
import type { Wills } from './wills.ts'
import { within } from './within.ts'

/** How long the previous broker has to publish or discard a will. Only it knows whether DISCONNECT arrived. */
const HANDOVER_MS = 2_000
const POLL_MS = 25
/** How long a closing broker waits for its connections' last writes. */
const CLOSE_MS = 10_000
const CONCURRENCY = 32

export interface ConnectionsDeps extends ConnectionDeps {
  readonly sessions: Sessions
  readonly wills: Wills
  readonly willScan: WillScan
}

interface TakeoverNotice extends Packet {
  readonly replaces?: string
}

const takeoverTopic = (broker: string): string => `$SYS/${broker}/takeover/clients`
const versionText = (version?: v1.SessionVersion.$Properties | null): string =>
  `${version?.incarnation} ${version?.mod}`

export class Connections {
  readonly #broker: HostBroker
  readonly #deps: ConnectionsDeps
  readonly #all = new WeakMap<Client, Connection>()
  /** The newest connection of each client ID, until it has been cleaned up. */
  readonly #newest = new Map<string, { readonly connection: Connection; readonly cleanedUp: Promise<void> }>()
  readonly #timer: NodeJS.Timeout

  constructor(deps: ConnectionsDeps) {
    const { broker } = deps
    this.#broker = broker
    this.#deps = deps
    broker.mq.on(takeoverTopic(broker.id), ({ payload, replaces }: TakeoverNotice, done) => {
      const connection = this.byId(String(payload))
      if (connection?.session && versionText(connection.session.owned.version) === replaces) connection.link.close()
      done()
    })
    broker.mq.onGap?.(this.#sweep((connection) => connection.recheck()))
    const renew = this.#sweep(async ({ session, link }) => {
      if (!session) return
      await deps.sessions.renew(session.owned).catch((thrown: unknown) => thrown instanceof SessionLost && link.close())
    })
    const seconds = Math.min(deps.sessions.options.expirySeconds || Infinity, CLEAN_EXPIRY_SECONDS)
    this.#timer = setInterval(renew, (seconds * 1_000) / 3).unref()
  }

  of(client: Client): Connection | undefined {
    return this.#all.get(client)
  }

  byId(clientId: string): Connection | undefined {
    return this.#newest.get(clientId)?.connection
  }

  accept(link: Link): void {
    this.#all.set(link.client, new Connection(link, this.#deps))
  }

  async open(client: Client): Promise<void> {
    const connection = this.of(client)
    if (!connection) return
    const { id } = client
    const previous = this.#newest.get(id)
    previous?.connection.link.close()
    const will = connection.link.requestedWill
    const opened = Promise.resolve(previous?.cleanedUp).then(() => this.#takeOver(connection, will))
    const cleanUp = async (): Promise<void> => {
      // If cleanup fails, the next will scan finds the will, and a clean session is removed when it expires.
      await this.#cleanUp(connection, will !== null).catch(() => this.#deps.willScan.request())
      if (this.byId(id) === connection) this.#newest.delete(id)
    }
    opened.catch(() => this.#deps.willScan.request())
    this.#newest.set(id, { connection, cleanedUp: opened.then(cleanUp, cleanUp) })
    await opened
  }

  async close(): Promise<void> {
    clearInterval(this.#timer)
    const all = [...this.#newest.values()]
    for (const { connection } of all) connection.link.close()
    await within(CLOSE_MS, Promise.all(all.map(({ cleanedUp }) => cleanedUp)))
  }

  async #takeOver(connection: Connection, will: Packet | null): Promise<void> {
    const [broker, { sessions, wills }, { client }] = [this.#broker, this.#deps, connection.link]
    if (client.closed) return
    const [found, firstOwner] = await Promise.all([sessions.read(client.id), wills.ownerOf(client.id)])
    const untilMs = performance.now() + HANDOVER_MS
    if (found.session?.broker && found.session.broker !== broker.id) await this.#notify(client.id, found.session)
    let owner = firstOwner
    for (let ms = POLL_MS; owner !== null && owner !== broker.id && performance.now() < untilMs; ms *= 1.5) {
      await sleep(Math.min(ms, Math.max(0, untilMs - performance.now())))
      owner = await wills.ownerOf(client.id)
    }
    if (owner !== null) {
      // The will may belong to a third connection that has completed its takeover meanwhile.
      const { session } = await sessions.read(client.id)
      if (session && versionText(session.version) !== versionText(found.session?.version))
        throw new SessionLost(client.id)
      await wills.claimAndPublish({ client: client.id, broker: owner }, broker)
    }
    if (client.closed) return
    connection.attach(await sessions.attach(client, broker.id, found))
    if (will) await wills.put(client.id, will)
  }

  #notify(client: string, session: v1.Session.$Properties): Promise<void> {
    const broker = this.#broker
    const notice: TakeoverNotice = {
      topic: takeoverTopic(session.broker ?? ''),
      payload: Buffer.from(client),
      replaces: versionText(session.version),
      brokerId: takeoverTopic(broker.id),
      brokerCounter: nextNumber(broker),
    }
    return within(HANDOVER_MS, new Promise((resolve) => void broker.mq.emit(notice, resolve)))
  }

  async #cleanUp(connection: Connection, hasWill: boolean): Promise<void> {
    const will = await connection.ended()
    const { session, link } = connection
    if (!session) return
    if (hasWill) await this.#deps.wills.end(link.client, will, this.#broker)
    if (link.client.clean) await this.#deps.inboxes.delete(session.owned)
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
