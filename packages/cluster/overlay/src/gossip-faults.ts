/** The reasons, other than being down, why this node cannot gossip with an address. */
import type { Clock, KvError } from '@base-kv/base'
import { defaultSwimTiming } from '@base-kv/swim'

/** A fault must stay listed until the next attempt to reach its seed has ended. */
const KEPT_MS = 2.5 * defaultSwimTiming.seedRetryMaxMs
const FAULTS_MAX = 100

export type GossipFault = { readonly address: string } & (
  | { readonly cause: 'udp' }
  /** Of a caller, only the IP address is known. */
  | { readonly cause: 'secret'; readonly isCaller?: boolean }
  /** The connection or the call was refused. */
  | { readonly cause: 'connection'; readonly error: KvError }
)

export class GossipFaults {
  readonly #clock: Clock
  readonly #onChange: () => void
  readonly #faults = new Map<string, { readonly fault: GossipFault; readonly atMs: number }>()

  constructor(clock: Clock, onChange: () => void) {
    this.#clock = clock
    this.#onChange = onChange
  }

  add(fault: GossipFault): void {
    const { address } = fault
    const isNew = !this.recent().some((one) => one.address === address && one.cause === fault.cause)
    if (isNew && this.#faults.size >= FAULTS_MAX) return
    this.#faults.set(address, { fault, atMs: this.#clock.monotonicMs() })
    if (isNew) this.#onChange()
  }

  delete(address: string): void {
    if (this.#faults.delete(address)) this.#onChange()
  }

  recent(): GossipFault[] {
    for (const [address, { atMs }] of this.#faults)
      if (this.#clock.monotonicMs() - atMs > KEPT_MS) this.#faults.delete(address)
    return [...this.#faults.values()].map(({ fault }) => fault)
  }
}
