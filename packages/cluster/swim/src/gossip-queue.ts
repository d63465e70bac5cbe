/**
 * The broadcast queue. It holds the latest update about each member and retransmits it a bounded number of times. The
 * least transmitted updates go first, so new ones overtake those that most members already have.
 */
import type { HostId } from '@base-kv/base'
import type { Update } from './member.ts'

/** Maximum candidates offered for one packet. It exceeds the number that fit. */
const OFFERED_MAX = 48

export class GossipQueue {
  // Indexed by transmit count. Invariant: a host is only in the map that #sent names.
  readonly #bySent: Map<HostId, Update>[] = []
  readonly #sent = new Map<HostId, number>()

  get size(): number {
    return this.#sent.size
  }

  /** Replaces any queued update about the same member. */
  add(update: Update): void {
    this.#remove(update.host)
    this.#put(update, 0)
  }

  /** Candidates for one packet, least transmitted first. Report those that were sent to `wasSent`. */
  next(): Update[] {
    const offered: Update[] = []
    for (const updates of this.#bySent) {
      for (const update of updates.values()) {
        if (offered.length === OFFERED_MAX) return offered
        offered.push(update)
      }
    }
    return offered
  }

  wasSent(updates: readonly Update[], sentMax: number): void {
    for (const update of updates) {
      const sent = this.#sent.get(update.host)
      // A suspect message added for the packet's recipient may differ from the queued update.
      if (sent === undefined || this.#bySent[sent]?.get(update.host) !== update) continue
      this.#remove(update.host)
      if (sent + 1 < sentMax) this.#put(update, sent + 1)
    }
  }

  #put(update: Update, sent: number): void {
    for (let i = this.#bySent.length; i <= sent; i++) this.#bySent.push(new Map())
    this.#bySent[sent]?.set(update.host, update)
    this.#sent.set(update.host, sent)
  }

  #remove(host: HostId): void {
    const sent = this.#sent.get(host)
    if (sent !== undefined) this.#bySent[sent]?.delete(host)
    this.#sent.delete(host)
  }
}
