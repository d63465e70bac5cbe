/** The gRPC service basekv.v1.Backup, and the backup sessions of one node. */
import { KvError, type Log, type RangeId, type Timers, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { CallContext, ReplyStream, ServiceTable, UnaryHandler } from '@base-kv/rpc'
import type { Store, StoreBackup } from '@base-kv/store'

export const HOLD_MS_MAX = 4_000
const SESSIONS_MAX = 4
const SESSION_ID_LENGTH_MAX = 64
const IDLE_MS_MAX = 60_000
const CHECK_INTERVAL_MS = 1_000
const EMPTY = new Uint8Array(0)

export const backupPath = (method: string): string => `/basekv.v1.Backup/${method}`

export interface BackupServiceDeps {
  readonly stores: ReadonlyMap<string, Store>
  readonly timers: Timers
  readonly log: Log
  plan(): v1.BackupPlanReply.$Properties
  /** Notes that a backup with all keys of these services has been written. */
  record(services: readonly string[]): Promise<void>
}

interface Session {
  readonly stores: ReadonlyMap<string, StoreBackup>
  idleMs: number
  cancelCheck(): void
  closing?: Promise<unknown>
}

export class BackupService {
  readonly #deps: BackupServiceDeps
  readonly #sessions = new Map<string, Session>()
  /** The errors of the last few sessions that this node aborted, by ID. */
  readonly #aborts = new Map<string, KvError>()

  readonly table: ServiceTable = {
    unary: {
      [backupPath('Plan')]: unary(async () => v1.BackupPlanReply.encode(this.#deps.plan()).finish()),
      [backupPath('Hold')]: unary((body) => this.#hold(decode(v1.BackupHoldRequest, body))),
      [backupPath('Confirm')]: unary((body) => this.#confirm(decode(v1.BackupSessionRequest, body).session)),
      [backupPath('Release')]: unary((body) => this.#release(decode(v1.BackupSessionRequest, body).session)),
      [backupPath('Record')]: unary((body) => this.#record(decode(v1.BackupRecordRequest, body).services)),
    },
    serverStream: {
      [backupPath('Read')]: async (body, call, stream) => this.#read(decode(v1.BackupReadRequest, body), call, stream),
    },
  }

  constructor(deps: BackupServiceDeps) {
    this.#deps = deps
  }

  /** Call it after the RPC server has stopped and before the stores close. */
  async close(): Promise<void> {
    await Promise.all([...this.#sessions.keys()].map((id) => this.#release(id)))
  }

  async #hold({ session: id, holdMs, services }: v1.BackupHoldRequest): Promise<Uint8Array> {
    if (id === '' || id.length > SESSION_ID_LENGTH_MAX || this.#sessions.has(id)) {
      throw new KvError('BadRequest', `session must be an unused ID of 1 to ${SESSION_ID_LENGTH_MAX} characters`)
    }
    if (holdMs < 1 || holdMs > HOLD_MS_MAX) throw new KvError('BadRequest', `hold_ms must be from 1 to ${HOLD_MS_MAX}`)
    if (this.#sessions.size >= SESSIONS_MAX)
      throw new KvError('TryLater', `${SESSIONS_MAX} backups are already running`)
    const chosen = [...this.#deps.stores].filter(([service]) => services.length === 0 || services.includes(service))
    const stores = new Map(chosen.map(([service, store]) => [service, store.openBackup()]))
    const session: Session = { stores, idleMs: 0, cancelCheck: () => {} }
    this.#sessions.set(id, session)
    this.#aborts.delete(id)
    this.#checkLater(id, session)
    try {
      const views = await Promise.all(
        [...stores].map(async ([service, store]) =>
          (await store.hold(holdMs)).map(({ id: rangeId, boundary: { start, end }, dataBytes }) => ({
            service,
            rangeId,
            startKey: start ?? EMPTY,
            endKey: end ?? EMPTY,
            dataBytes,
          })),
        ),
      )
      return v1.BackupHoldReply.encode({ views: views.flat() }).finish()
    } catch (thrown) {
      await this.#release(id)
      throw thrown
    }
  }

  async #confirm(id: string): Promise<void> {
    await Promise.all([...this.#touch(id).stores.values()].map((store) => store.confirm()))
  }

  async #record(services: readonly string[]): Promise<void> {
    const known = this.#deps.plan().services?.filter((service) => services.includes(service)) ?? []
    if (known.length > 0) await this.#deps.record(known)
  }

  async #read(
    { session: id, service, rangeId }: v1.BackupReadRequest,
    call: CallContext,
    stream: ReplyStream,
  ): Promise<void> {
    const store = this.#touch(id).stores.get(service)
    if (!store) throw new KvError('NotFound', `this node hosts no store ${service}`, { reason: 'serviceNotHosted' })
    // A view can be read only once, so the backup cannot succeed after a cancelled read.
    call.onCancel(() => void this.#release(id))
    try {
      for await (const chunk of store.read(rangeId as RangeId, () => this.#touch(id))) {
        if (!stream.write(v1.SnapshotChunk.encode(chunk).finish())) await stream.drained()
        if (call.cancelled) return
      }
    } catch (thrown) {
      throw this.#aborts.get(id) ?? thrown
    }
    stream.end()
  }

  async #release(id: string): Promise<void> {
    const session = this.#sessions.get(id)
    if (!session) return
    session.cancelCheck()
    session.closing ??= Promise.all([...session.stores.values()].map((store) => store.close()))
    await session.closing
    this.#sessions.delete(id)
  }

  #touch(id: string): Session {
    const session = this.#sessions.get(id)
    if (!session || session.closing)
      throw (
        this.#aborts.get(id) ??
        new KvError('TryLater', 'the backup session has ended', { hint: "see the node's log, then retry" })
      )
    session.idleMs = 0
    return session
  }

  #checkLater(id: string, session: Session): void {
    session.cancelCheck = this.#deps.timers.after(CHECK_INTERVAL_MS, () => {
      session.idleMs += CHECK_INTERVAL_MS
      if (session.idleMs < IDLE_MS_MAX) return this.#checkLater(id, session)
      const reason = 'its client is idle'
      this.#deps.log.warn('aborted a backup', { reason })
      this.#aborts.set(id, new KvError('TryLater', `the node aborted the backup: ${reason}`))
      for (const old of [...this.#aborts.keys()].slice(0, -SESSIONS_MAX)) this.#aborts.delete(old)
      void this.#release(id)
    })
  }
}

function unary(handle: (body: Buffer) => Promise<Uint8Array | void>): UnaryHandler {
  return (body, _call, reply) => {
    handle(body).then(
      (response) => reply(null, response ?? EMPTY),
      (thrown: unknown) => reply(toKvError(thrown)),
    )
  }
}

function decode<Message>(type: { decode(body: Uint8Array): Message }, body: Buffer): Message {
  try {
    return type.decode(body)
  } catch (cause) {
    throw new KvError('BadRequest', 'cannot decode the request', { cause })
  }
}
