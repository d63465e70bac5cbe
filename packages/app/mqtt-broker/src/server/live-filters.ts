/** Listens on the emitter once for each filter of the connected clients. */
import type { Connection, Emitter, Listener } from '@base-kv/mqtt-engine'

interface Entry {
  readonly connections: Set<Connection>
  readonly listener: Listener
  readonly registered: Promise<void>
}

export class LiveFilters {
  readonly #emitter: Emitter
  readonly #entries = new Map<string, Entry>()

  constructor(emitter: Emitter) {
    this.#emitter = emitter
  }

  /**
   * Resolves when messages arrive.
   * @throws KvError BadRequest if the broker has too many filters
   */
  async add(filter: string, connection: Connection): Promise<void> {
    const entry = this.#entries.get(filter) ?? this.#listen(filter)
    entry.connections.add(connection)
    await entry.registered
  }

  /** Also call it after `add` has failed. */
  remove(filter: string, connection: Connection): void {
    const entry = this.#entries.get(filter)
    if (!entry?.connections.delete(connection) || entry.connections.size > 0) return
    this.#entries.delete(filter)
    this.#emitter.removeListener(filter, entry.listener)
  }

  #listen(filter: string): Entry {
    const connections = new Set<Connection>()
    const listener: Listener = (packet, done) => {
      for (const connection of connections) connection.deliverLive(packet)
      done()
    }
    const registered = new Promise<void>((resolve, reject) => {
      this.#emitter.on(filter, listener, (error) => (error ? reject(error) : resolve()))
    })
    const entry = { connections, listener, registered }
    this.#entries.set(filter, entry)
    return entry
  }
}
