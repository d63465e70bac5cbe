/** Accepts only packets with this cluster's name and, once both sides have an epoch, the same epoch. */
import type { SwimCounts } from './counts.ts'
import { decodePacket, type Header, type Packet } from './wire.ts'

export class ClusterFilter {
  readonly name: string
  /** 0 until this node belongs to an epoch. */
  epoch = 0n
  readonly #counts: SwimCounts
  readonly #adoptsEpoch: boolean

  constructor(name: string, counts: SwimCounts, adoptsEpoch = false) {
    this.#adoptsEpoch = adoptsEpoch
    this.name = encodeURIComponent(name)
    this.#counts = counts
  }

  /** Decodes a packet of this cluster. Any other is counted and yields undefined. */
  open(bytes: Uint8Array): Packet | undefined {
    const decoded = decodePacket(bytes)
    if ('refused' in decoded) {
      this.#counts[decoded.refused]++
      return undefined
    }
    const { header } = decoded.packet
    if (this.#isOurs(header)) {
      if (this.#adoptsEpoch && this.epoch === 0n) this.epoch = header.epoch
      return decoded.packet
    }
    this.#counts.foreign++
    return undefined
  }

  /** Why the packet is rejected, for the sender's operator. Null if it is accepted. */
  rejectionReason(bytes: Uint8Array): string | null {
    const decoded = decodePacket(bytes)
    if ('refused' in decoded) return decoded.refused === 'otherVersion' ? 'run the same version' : 'malformed'
    const { header } = decoded.packet
    if (this.#isOurs(header)) return null
    return header.cluster === this.name
      ? `another cluster of the same name: epoch ${this.epoch} here, ${header.epoch} there`
      : `another cluster: ${this.name.slice(0, 80)} here`
  }

  #isOurs({ cluster, epoch }: Header): boolean {
    return cluster === this.name && (epoch === this.epoch || epoch === 0n || this.epoch === 0n)
  }
}
