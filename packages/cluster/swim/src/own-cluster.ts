/** Which packets are this cluster's: those of its name, and of its epoch as soon as both sides have one. */
import type { SwimCounts } from './counts.ts'
import { decodePacket, type Header, type Packet } from './wire.ts'

export class OwnCluster {
  readonly name: string
  /** 0 before this node belongs to one. */
  epoch = 0n
  readonly #counts: SwimCounts
  readonly #adoptsEpoch: boolean

  constructor(name: string, counts: SwimCounts, adoptsEpoch = false) {
    this.#adoptsEpoch = adoptsEpoch
    this.name = encodeURIComponent(name)
    this.#counts = counts
  }

  /** Undefined: it is none of ours, and counted as what it is. */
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

  /** In words for the operator of the other node; null when nothing is wrong. */
  whyNot(bytes: Uint8Array): string | null {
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
