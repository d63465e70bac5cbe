/**
 * Decides which other brokers are dead, so that their clients' wills can be published. Brokers send heartbeats through
 * the cluster, and one that is silent for too long counts as dead. But after this broker was paused, partitioned or had
 * a clock step, all others appear silent although they and their clients are alive.
 *
 * The detector therefore also monitors this broker's own heartbeats, which such a fault interrupts too. It declares
 * others dead only after receiving its own without a gap for a full timeout.
 */
import type { Host, Listener } from '../host.ts'
import type { LivePacket } from '../packets/packet.ts'

/** A broker is dead after this many heartbeat intervals of silence. */
const SILENT_HEARTBEATS = 3
/** A longer silence of this broker is a gap. A shorter one cannot make another broker appear dead. */
const GAP_HEARTBEATS = 2
/** A broker that is silent for this many heartbeat intervals is avoided, although it may be alive. */
const SUSPECT_HEARTBEATS = 1.5
const FORGET_MS = 3_600_000

export type MonitoredBroker = Pick<Host, 'id' | 'heartbeatMs'> & { readonly mq: Pick<Host['mq'], 'on'> }

interface LastHeard {
  readonly atMs: number
  readonly hasStopped: boolean
  readonly rulesDigest: string | undefined
}

export class FailureDetector {
  /** Called for each message of another broker. */
  onHeard: (name: string, hasStopped: boolean) => void = () => {}
  readonly #broker: MonitoredBroker
  readonly #wallMs: () => number
  readonly #others = new Map<string, LastHeard>()
  /** The first and last of this broker's own heartbeats since the last gap. */
  #sinceMs = 0
  #lastMs = 0

  /** Must run before the broker announces itself. */
  constructor(broker: MonitoredBroker, wallMs: () => number = Date.now) {
    this.#broker = broker
    this.#wallMs = wallMs
    for (const event of ['birth', 'heartbeat', 'stopped']) {
      const listener: Listener = ({ payload, properties }: LivePacket, done) => {
        this.#heard(String(payload), event === 'stopped', properties)
        done()
      }
      broker.mq.on(`$SYS/+/${event}`, listener, () => {})
    }
  }

  /** The other known brokers that are not dead. */
  get liveBrokers(): string[] {
    return [...this.#others.keys()].filter((name) => !this.isDead(name))
  }

  /** Whether this broker has been receiving for long enough to have a heartbeat from every live broker. */
  get isSteady(): boolean {
    return this.#isWithin(GAP_HEARTBEATS, this.#lastMs) && !this.#isWithin(SILENT_HEARTBEATS, this.#sinceMs)
  }

  /** The end of the last gap; null unless `isSteady`. */
  get steadySinceMs(): number | null {
    return this.isSteady ? this.#sinceMs : null
  }

  /** Whether another broker has failed or stopped. Always false until this detector is steady (`isSteady`). */
  isDead(name: string): boolean {
    return this.isSteady && this.#isSilent(name, SILENT_HEARTBEATS)
  }

  isSuspect(name: string): boolean {
    return this.#isSilent(name, SUSPECT_HEARTBEATS)
  }

  /** A lower bound of the time since the broker died; 0 if it is not dead. */
  deadForMs(name: string): number {
    if (!this.isDead(name)) return 0
    // It may have lived until just before its next heartbeat.
    const diedMs = Math.max(this.#others.get(name)?.atMs ?? 0, this.#sinceMs) + this.#broker.heartbeatMs
    return Math.max(0, this.#wallMs() - diedMs)
  }

  /** The digest of the access rules that another broker last announced, even if it has since died. */
  rulesDigestOf(name: string): string | undefined {
    return this.#others.get(name)?.rulesDigest
  }

  /** Whether this broker does the work that needs only one. Two can believe so during a failure. */
  get isCoordinator(): boolean {
    return this.isSteady && !this.liveBrokers.some((name) => name < this.#broker.id)
  }

  #heard(name: string, hasStopped: boolean, { rulesDigest }: LivePacket['properties'] = {}): void {
    const atMs = this.#wallMs()
    if (name !== this.#broker.id) {
      this.#others.set(name, {
        atMs,
        hasStopped,
        rulesDigest: hasStopped ? this.rulesDigestOf(name) : rulesDigest,
      })
      return this.onHeard(name, hasStopped)
    }
    if (!this.#isWithin(GAP_HEARTBEATS, this.#lastMs)) this.#sinceMs = atMs
    this.#lastMs = atMs
    for (const [other, last] of this.#others) if (atMs - last.atMs > FORGET_MS) this.#others.delete(other)
  }

  #isSilent(name: string, heartbeats: number): boolean {
    if (name === this.#broker.id) return false
    const last = this.#others.get(name)
    return !last || last.hasStopped || !this.#isWithin(heartbeats, last.atMs)
  }

  /** In either direction, because the clock may step backwards. */
  #isWithin(heartbeats: number, atMs: number): boolean {
    return Math.abs(this.#wallMs() - atMs) <= heartbeats * this.#broker.heartbeatMs
  }
}
