/** Keeps a connected client's messages that are not in its queue, until the queued messages before them are sent. */
import { bufferedBytes } from '../packets/message-limits.ts'
import type { Packet } from '../packets/packet.ts'

export class Overflow {
  /** By origin broker, in publishing order. */
  readonly #byBroker = new Map<string | undefined, Packet[]>()
  #count = 0
  #bytes = 0

  get count(): number {
    return this.#count
  }

  get bytes(): number {
    return this.#bytes
  }

  /** The newest message of each broker. */
  get newest(): Packet[] {
    return [...this.#byBroker.values()].flatMap((packets) => packets.slice(-1))
  }

  /** The caller bounds the size. */
  add(packet: Packet): void {
    this.#count++
    this.#bytes += bufferedBytes(packet)
    const packets = this.#byBroker.get(packet.brokerId)
    if (packets) packets.push(packet)
    else this.#byBroker.set(packet.brokerId, [packet])
  }

  /** Removes the messages that the packet's broker has published up to that packet. */
  takeUpTo({ brokerId, brokerCounter = 0 }: Packet): Packet[] {
    const packets = this.#byBroker.get(brokerId)
    if (!packets) return []
    const later = packets.findIndex((one) => (one.brokerCounter ?? 0) > brokerCounter)
    if (later < 0) this.#byBroker.delete(brokerId)
    const taken = later < 0 ? packets : packets.splice(0, later)
    this.#count -= taken.length
    for (const packet of taken) this.#bytes -= bufferedBytes(packet)
    return taken
  }
}
