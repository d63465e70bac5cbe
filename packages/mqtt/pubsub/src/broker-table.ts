/**
 * One node's record of each MQTT broker, from the broker's heartbeats and from the records of other nodes. It is held in
 * memory only. A stopped or forgotten broker keeps a tombstone, which corrects any node that still considers it down.
 */
import type { Clock } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'

export const BROKERS_MAX = 1_000
const TEXT_CHARS_MAX = 128
const LISTENERS_MAX = 8
/** Two heartbeats are missing. */
const OVERDUE_MS = 5_000
/** Counting checks instead of time keeps a node that was paused from blaming the brokers. */
const OVERDUE_CHECKS_MAX = 3
const STOPPED_LISTED_MS = 3_600_000

const { BROKER_UP, BROKER_DOWN, BROKER_STOPPED, BROKER_FORGOTTEN } = v1.BrokerRecordState

type WireRecord = v1.BrokerRecord.$Properties

export interface KnownBroker {
  readonly id: string
  readonly tenant: string
  readonly state: 'up' | 'down' | 'stopped'
  readonly version: string
  readonly listeners: string[]
  /** As of the last heartbeat. */
  readonly clients: number
  /** Unix time, on the broker's clock. */
  readonly startedMs: number
  readonly heartbeatAgeMs: number
}

interface Entry {
  readonly tenant: string
  readonly heartbeat: Pick<KnownBroker, 'id' | 'version' | 'listeners' | 'clients' | 'startedMs'> & { sequence: number }
  /** Monotonic time. */
  readonly receivedMs: number
  state: v1.BrokerRecordState
  overdueChecks: number
}

export class BrokerTable {
  readonly #clock: Clock
  readonly #entries = new Map<string, Entry>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** Sorted by tenant and ID. */
  list(): KnownBroker[] {
    return [...this.#entries]
      .filter(([, entry]) => this.#isListed(entry))
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([, entry]) => {
        const { sequence: _sequence, id, ...rest } = entry.heartbeat
        const state = entry.state === BROKER_UP ? 'up' : entry.state === BROKER_DOWN ? 'down' : 'stopped'
        return { id, tenant: entry.tenant, state, ...rest, heartbeatAgeMs: this.#ageMs(entry) }
      })
  }

  /** @returns false if the table has no room for the broker */
  receive(tenant: string, heartbeat: v1.BrokerHeartbeat.$Properties): boolean {
    const entry = this.#entryOf({ tenant, heartbeat, state: heartbeat.stopped ? BROKER_STOPPED : BROKER_UP })
    const known = this.#entries.get(keyOf(entry))
    // Another run always replaces the record, because the broker's clock may have been set back.
    const isLate = known?.heartbeat.startedMs === entry.heartbeat.startedMs && !this.#isNewer(entry, known)
    return isLate || this.#put(entry)
  }

  /**
   * Adopts another node's records where they are newer.
   * @returns the records of those brokers that are newer here
   */
  merge(records: readonly WireRecord[]): WireRecord[] {
    return records.slice(0, BROKERS_MAX).flatMap((record) => {
      const entry = this.#entryOf(record)
      const known = this.#entries.get(keyOf(entry))
      if (known && this.#isNewer(known, entry)) return this.#recordOf(known)
      if (!known || this.#isNewer(entry, known)) this.#put(entry)
      return []
    })
  }

  /**
   * Marks a broker as down if it is overdue in three calls in a row.
   * @returns the records of all overdue brokers
   */
  check(): WireRecord[] {
    const overdue = [...this.#entries.values()].filter((entry) => this.#isOverdue(entry))
    for (const entry of overdue) if (++entry.overdueChecks >= OVERDUE_CHECKS_MAX) entry.state = BROKER_DOWN
    return overdue.map((entry) => this.#recordOf(entry))
  }

  /** The records of the listed brokers. */
  records(): WireRecord[] {
    return [...this.#entries.values()].flatMap((entry) => (this.#isListed(entry) ? this.#recordOf(entry) : []))
  }

  /**
   * Unlists a broker until its next heartbeat.
   * @returns its tombstone, if the broker is known
   */
  forget(tenant: string, id: string): WireRecord[] {
    const entry = this.#entries.get(keyOf({ tenant, heartbeat: { id } }))
    if (entry) entry.state = BROKER_FORGOTTEN
    return entry ? [this.#recordOf(entry)] : []
  }

  /** A full table evicts the oldest tombstone or else, for a running broker, the broker that has been down longest. */
  #put(entry: Entry): boolean {
    if (!this.#entries.has(keyOf(entry)) && this.#entries.size >= BROKERS_MAX) {
      const victim = [...this.#entries.values()].reduce((a, b) =>
        (b.state - a.state || a.receivedMs - b.receivedMs) > 0 ? b : a,
      )
      if (victim.state <= entry.state) return false
      this.#entries.delete(keyOf(victim))
    }
    this.#entries.set(keyOf(entry), entry)
    return true
  }

  #isNewer(one: Entry, other: Entry): boolean {
    const a = one.heartbeat
    const b = other.heartbeat
    if (a.startedMs === b.startedMs) return (a.sequence - b.sequence || one.state - other.state) > 0
    // Whatever the broker's clock said, a run that sends heartbeats has replaced one that does not.
    const areUnstopped = one.state <= BROKER_DOWN && other.state <= BROKER_DOWN
    if (areUnstopped && this.#isOverdue(one) !== this.#isOverdue(other)) return this.#isOverdue(other)
    return a.startedMs > b.startedMs
  }

  #isOverdue(entry: Entry): boolean {
    return entry.state === BROKER_DOWN || (entry.state === BROKER_UP && this.#ageMs(entry) >= OVERDUE_MS)
  }

  #isListed(entry: Entry): boolean {
    return entry.state <= BROKER_DOWN || (entry.state === BROKER_STOPPED && this.#ageMs(entry) < STOPPED_LISTED_MS)
  }

  #ageMs({ receivedMs }: Entry): number {
    return Math.round(this.#clock.monotonicMs() - receivedMs)
  }

  #recordOf(entry: Entry): WireRecord {
    return { tenant: entry.tenant, heartbeat: entry.heartbeat, state: entry.state, ageMs: this.#ageMs(entry) }
  }

  #entryOf({ tenant, heartbeat, ageMs, state }: WireRecord): Entry {
    return {
      tenant: printable(tenant),
      heartbeat: {
        id: printable(heartbeat?.id),
        version: printable(heartbeat?.version),
        listeners: (heartbeat?.listeners ?? []).slice(0, LISTENERS_MAX).map(printable),
        clients: heartbeat?.clients ?? 0,
        startedMs: heartbeat?.startedMs ?? 0,
        sequence: heartbeat?.sequence ?? 0,
      },
      receivedMs: this.#clock.monotonicMs() - (ageMs ?? 0),
      state: state ?? BROKER_UP,
      overdueChecks: 0,
    }
  }
}

const keyOf = ({ tenant, heartbeat }: { tenant: string; heartbeat: { id: string } }): string =>
  `${tenant}\n${heartbeat.id}`

/** Short ASCII text without control characters. It is copied, because a slice would keep all of a long string in memory. */
const printable = (text: string | null | undefined): string =>
  Buffer.from((text ?? '').slice(0, TEXT_CHARS_MAX).replaceAll(/[^ -~]/g, '?')).toString()
