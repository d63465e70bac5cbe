/** Keeps a connected client's messages that are not in its queue, until the queued messages before them are sent. */
import { bufferedBytes } from '../packets/message-limits.ts'
import type { LivePacket, Packet } from '../packets/packet.ts'

interface Entry {
  readonly packet: LivePacket
  /** Its `brokerCounter`. */
  readonly number: number
  /** The value of `Overflow.arrivals` before it was added. */
  readonly arrival: number
}

export class Overflow {
  /** By origin broker, in the order of their numbers. */
  readonly #byBroker = new Map<string | undefined, Entry[]>()
  #arrivals = 0
  #count = 0
  #bytes = 0

  get count(): number {
    return this.#count
  }

  get bytes(): number {
    return this.#bytes
  }

  /** The number of messages that were ever added. */
  get arrivals(): number {
    return this.#arrivals
  }

  /** The caller bounds the size. */
  add(packet: LivePacket): void {
    const { brokerId, brokerCounter: number = 0 } = packet
    const entries = this.#byBroker.get(brokerId) ?? []
    const at = entries.findLastIndex((one) => one.number < number) + 1
    entries.splice(at, 0, { packet, number, arrival: this.#arrivals++ })
    this.#byBroker.set(brokerId, entries)
    this.#count++
    this.#bytes += bufferedBytes(packet)
  }

  /** Removes the messages that the broker of this queued message has published before it. */
  takeBefore({ brokerId, brokerCounter = 0 }: Packet): Packet[] {
    return this.#take(brokerId, brokerCounter, ({ packet }) => {
      // A concurrent batch can be ahead in the queue of the messages that this one must follow.
      const concurrent = packet.properties?.concurrent
      return !concurrent || brokerCounter < concurrent.first || brokerCounter > concurrent.last
    })
  }

  /** Removes the messages that had been added when `arrivals` had this value. */
  takeArrived(arrivals: number): Packet[] {
    return [...this.#byBroker.keys()].flatMap((broker) => this.#take(broker, Infinity, (one) => one.arrival < arrivals))
  }

  #take(broker: string | undefined, numberMax: number, isDue: (entry: Entry) => boolean): Packet[] {
    const entries = this.#byBroker.get(broker)
    if (!entries) return []
    const taken: Packet[] = []
    let kept = 0
    for (const one of entries) {
      if (one.number > numberMax) break
      if (isDue(one)) taken.push(one.packet)
      else entries[kept++] = one
    }
    entries.splice(kept, taken.length)
    if (entries.length === 0) this.#byBroker.delete(broker)
    this.#count -= taken.length
    for (const packet of taken) this.#bytes -= bufferedBytes(packet)
    return taken
  }
}
