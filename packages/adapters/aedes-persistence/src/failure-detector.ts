/**
 * Decides which other brokers are dead, so that their clients' wills can be published. Brokers send heartbeats through
 * the cluster, and one that is silent for too long counts as dead. But after this broker was paused, partitioned or had
 * a clock step, all others appear silent although they and their clients are alive.
 *
 * The detector therefore also monitors this broker's own heartbeats, which such a fault interrupts too. It declares
 * others dead only after receiving its own without a gap for a full timeout.
 */
import type { Broker } from './aedes-types.ts'

/** A broker is dead after this many heartbeat intervals of silence, as in aedes. */
export const SILENT_HEARTBEATS = 3
/** A longer silence of this broker is a gap. A shorter one cannot make another broker appear dead. */
const GAP_HEARTBEATS = 2

/** The members of an aedes broker that the detector uses. */
export interface MonitoredBroker extends Broker {
  /** Last heartbeat of each broker, as Unix time in milliseconds. */
  readonly brokers: Readonly<Record<string, number | undefined>>
  readonly opts: { readonly heartbeatInterval: number }
  readonly mq: { on(topic: string, listener: (message: unknown, done: () => void) => void, done: () => void): unknown }
}

export class FailureDetector {
  readonly #broker: MonitoredBroker
  readonly #wallMs: () => number
  /** The first and last of this broker's own heartbeats since the last gap. */
  #sinceMs = 0
  #lastMs = 0

  /** Must run before the broker announces itself. @param wallMs the clock with which aedes records heartbeats */
  constructor(broker: MonitoredBroker, wallMs: () => number = Date.now) {
    this.#broker = broker
    this.#wallMs = wallMs
    const onHeartbeat = (_message: unknown, done: () => void): void => {
      if (!this.#isWithin(GAP_HEARTBEATS, this.#lastMs)) this.#sinceMs = wallMs()
      this.#lastMs = wallMs()
      done()
    }
    // Matches the birth message and heartbeats.
    broker.mq.on(`$SYS/${broker.id}/+`, onHeartbeat, () => {})
  }

  /** The other known brokers that are not dead. */
  get liveBrokers(): string[] {
    const { id, brokers } = this.#broker
    return Object.keys(brokers).filter((name) => name !== id && !this.isDead(name))
  }

  /** Whether this broker has been receiving for long enough to have a heartbeat from every live broker. */
  get isSteady(): boolean {
    return this.#isWithin(GAP_HEARTBEATS, this.#lastMs) && !this.#isWithin(SILENT_HEARTBEATS, this.#sinceMs)
  }

  /** The end of the last gap; null unless `isSteady`. */
  get steadySinceMs(): number | null {
    return this.isSteady ? this.#sinceMs : null
  }

  /** Whether the named broker has failed. Always false until this detector is steady (`isSteady`). */
  isDead(name: string): boolean {
    return this.isSteady && !this.#isWithin(SILENT_HEARTBEATS, this.#broker.brokers[name] ?? 0)
  }

  /** In either direction, because the clock may step backwards. */
  #isWithin(heartbeats: number, atMs: number): boolean {
    return Math.abs(this.#wallMs() - atMs) <= heartbeats * this.#broker.opts.heartbeatInterval
  }
}
