/**
 * Tests whether the network carries appends to a peer in time. Keepalives do not show that: they pass a link that drops
 * large packets, and nothing times them. Probes have a connection of their own, because on such a link they stall it.
 */
import { v1 } from '@base-kv/protocol'
import type { RpcChannel } from './channel-types.ts'
import type { PeerLinkOptions } from './peer-types.ts'
import { probePath } from './peer-wire.ts'

/** Larger than a jumbo frame. */
const REQUEST = v1.ProbeRequest.encode({ padding: new Uint8Array(10 * 1024) }).finish()
const INTERVAL_MS = 5_000
/** A link is slow once every probe has been late for this many timeouts. The first may have to connect. */
const SLOW_AFTER_TIMEOUTS = 4
/** The shortest of this many round trips is the network's. The others may include a wait for either event loop. */
const ROUND_TRIP_SAMPLES = 6

type Listeners = Pick<PeerLinkOptions, 'onClock' | 'onRoundTrip' | 'onSlowFrom'>

export class LinkProbe {
  readonly #channel: RpcChannel
  readonly #timeoutMs: number
  readonly #slowAfterMs: number
  readonly #listeners: Listeners
  /** The round trips of the last probes that were answered in time. */
  #roundTripsMs: readonly number[] = []
  #host = ''
  #isEnabled = false
  #nextMs = Number.NEGATIVE_INFINITY
  #running: Promise<void> | null = null
  /** When the link becomes slow unless a probe is answered in time. It outlasts the link's reconnects. */
  #slowFromMs = Infinity

  constructor(channel: RpcChannel, timeoutMs: number, listeners: Listeners) {
    this.#listeners = listeners
    this.#channel = channel
    this.#timeoutMs = timeoutMs
    this.#slowAfterMs = SLOW_AFTER_TIMEOUTS * timeoutMs
  }

  get isSlow(): boolean {
    return performance.now() >= this.#slowFromMs
  }

  /** The usual round trip, which one slow probe does not raise; 0 before the first. */
  get roundTripMs(): number {
    return this.#roundTripsMs.length > 0 ? Math.min(...this.#roundTripsMs.slice(-2)) : 0
  }

  connected({ hostId }: v1.HelloReply): void {
    if (hostId !== this.#host) this.#setSlowFrom(Infinity)
    this.#host = hostId
    this.#isEnabled = true
    void this.run()
  }

  disconnected(): void {
    this.#isEnabled = false
  }

  /** Call about once a second. */
  beat(): void {
    if (this.#slowFromMs < Infinity || performance.now() >= this.#nextMs) void this.run()
  }

  /** Resolves when a probe has been answered in time, or the link is slow or down. */
  run(): Promise<void> {
    return (this.#running ??= this.#probeUntilKnown().finally(() => (this.#running = null)))
  }

  close(): void {
    this.#isEnabled = false
    this.#channel.close()
  }

  #setSlowFrom(atMs: number): void {
    this.#slowFromMs = atMs
    this.#listeners.onSlowFrom?.(atMs)
  }

  async #probeUntilKnown(): Promise<void> {
    while (this.#isEnabled) {
      const host = this.#host
      const sentMs = performance.now()
      this.#nextMs = sentMs + INTERVAL_MS
      this.#setSlowFrom(Math.min(this.#slowFromMs, sentMs + this.#slowAfterMs))
      const reply = await this.#channel
        .unary(probePath, REQUEST, { deadlineMs: this.#slowAfterMs })
        .then((bytes) => v1.ProbeReply.decode(bytes))
        .catch(() => null)
      const roundTripMs = performance.now() - sentMs
      const isTimely = roundTripMs < this.#timeoutMs
      if (reply && host === this.#host) {
        if (isTimely) {
          this.#setSlowFrom(Infinity)
          this.#roundTripsMs = [...this.#roundTripsMs, roundTripMs].slice(-ROUND_TRIP_SAMPLES)
          this.#listeners.onRoundTrip(Math.min(...this.#roundTripsMs))
        }
        this.#listeners.onClock?.(reply.nowMs, roundTripMs)
      }
      // A probe that failed at once is repeated on the next beat, so that this loop cannot spin.
      if (isTimely || this.isSlow) return
    }
  }
}
