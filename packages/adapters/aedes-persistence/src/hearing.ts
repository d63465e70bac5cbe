/**
 * Whether a broker can tell which others are dead. Each says again and again that it is there, through the cluster, and who is
 * silent for too long is taken for dead: the wills of its clients are published. But who was paused itself, by a debugger, a
 * machine that slept or a loop that took long, has heard nobody meanwhile; so has who was cut off; and where the clock has
 * jumped all were heard long ago. Right after that all others seem dead, and their clients live.
 *
 * So a broker listens to itself, too: what keeps others' words from it keeps its own from it. It judges others only when it has
 * heard itself without a gap for as long as they may be silent.
 */
import type { Broker } from './aedes-types.ts'

/** Who was not heard for so many heartbeats is dead, as aedes has it. */
const SILENT_HEARTBEATS = 3
/** What is longer is a gap. In a shorter one it misses less of others than makes them dead. */
const GAP_HEARTBEATS = 2

/** The part of aedes that is needed. */
export interface HeardBroker extends Broker {
  /** When they were heard last: milliseconds since 1970. */
  readonly brokers: Readonly<Record<string, number | undefined>>
  readonly opts: { readonly heartbeatInterval: number }
  readonly mq: { on(topic: string, listener: (message: unknown, done: () => void) => void, done: () => void): unknown }
}

export class Hearing {
  readonly #broker: HeardBroker
  readonly #wallMs: () => number
  /** When it heard itself first without a gap since, and last. */
  #sinceMs = 0
  #lastMs = 0

  /** To be called before the broker says that it is there. @param wallMs the clock by which aedes notes when it heard others */
  constructor(broker: HeardBroker, wallMs: () => number = Date.now) {
    this.#broker = broker
    this.#wallMs = wallMs
    const heard = (_message: unknown, done: () => void): void => {
      if (!this.#isWithin(GAP_HEARTBEATS, this.#lastMs)) this.#sinceMs = wallMs()
      this.#lastMs = wallMs()
      done()
    }
    // Its birth, and its heartbeats.
    broker.mq.on(`$SYS/${broker.id}/+`, heard, () => {})
  }

  /** Other brokers that were heard, and are not dead. */
  get living(): string[] {
    const { id, brokers } = this.#broker
    return Object.keys(brokers).filter((name) => name !== id && !this.isDead(name))
  }

  /** It has listened for long enough to have heard all that live. */
  get isSteady(): boolean {
    return this.#isWithin(GAP_HEARTBEATS, this.#lastMs) && !this.#isWithin(SILENT_HEARTBEATS, this.#sinceMs)
  }

  /** Since when this broker has heard itself without a gap; null unless `isSteady`. */
  get steadySinceMs(): number | null {
    return this.isSteady ? this.#sinceMs : null
  }

  /** As far as anybody can know. */
  isDead(name: string): boolean {
    return this.isSteady && !this.#isWithin(SILENT_HEARTBEATS, this.#broker.brokers[name] ?? 0)
  }

  /** On either side: a clock may be put back, too. */
  #isWithin(heartbeats: number, atMs: number): boolean {
    return Math.abs(this.#wallMs() - atMs) <= heartbeats * this.#broker.opts.heartbeatInterval
  }
}
