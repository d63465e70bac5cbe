/**
 * Recognises a message that was published with RETAIN and arrives after a newer one of its topic. That can happen when
 * a broker stalls, when two brokers relay through different nodes, and when a QoS 0 message overtakes the queue.
 */
import { sharedTimes } from '@base-kv/base'
import type { LivePacket } from '../packets/packet.ts'

/** A broker must forget a version before its tombstone expires, because the topic's next version can then be lower. */
const REMEMBER_MS = sharedTimes.retainedTombstoneMs / 2

interface Newest {
  readonly version: number
  /** Orders the messages of one batch, which share a version. */
  readonly counter: number
  readonly atMs: number
}

/** A moment in the life of a `RetainedVersions`. */
export interface VersionsMark {
  readonly atMs: number
  readonly evictions: number
}

export class RetainedVersions {
  readonly #topicsMax: number
  /** By topic, least recently updated first. */
  readonly #newest = new Map<string, Newest>()
  #evictions = 0

  constructor(topicsMax: number) {
    this.#topicsMax = topicsMax
  }

  mark(): VersionsMark {
    return { atMs: performance.now(), evictions: this.#evictions }
  }

  /** Whether every version that was recorded after the mark is certain to be remembered. */
  remembersSince({ atMs, evictions }: VersionsMark): boolean {
    return evictions === this.#evictions && performance.now() - atMs < REMEMBER_MS
  }

  /** @returns false if a newer message of the topic has been recorded */
  record({ topic = '', brokerCounter: counter = 0, properties }: LivePacket): boolean {
    const version = properties?.retainedVersion
    if (!version) return true
    const atMs = performance.now()
    const known = this.#newest.get(topic)
    if (known && atMs - known.atMs < REMEMBER_MS) {
      const order = version - known.version || counter - known.counter
      if (order <= 0) return order === 0
    }
    this.#newest.delete(topic)
    this.#newest.set(topic, { version, counter, atMs })
    // In bulk, because finding a Map's first entry takes longer with every deletion.
    if (this.#newest.size > 2 * this.#topicsMax) {
      this.#evictions++
      for (const oldest of [...this.#newest.keys()].slice(0, this.#topicsMax)) this.#newest.delete(oldest)
    }
    return true
  }
}
