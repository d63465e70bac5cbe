/**
 * Indexes a queue by origin (publishing broker and counter), which is how brokers refer to a message. A key per message
 * would cost as much as the message itself.
 *
 * The index therefore holds 32-bit hashes, in pages of consecutive sequence numbers. The newest page is part of the
 * session record, which every insert rewrites anyway, and becomes a separate record when full. Hashes can collide and
 * outlive their messages, so callers must check the message at each sequence number they get.
 */
import type { RangeWriter } from '@base-kv/range'
import type { SessionKeys } from './inbox-keys.ts'
import type { Session } from './session.ts'

const PAGE = 32
/** Bounds one look-up. Covers a queue of 131,072 messages. */
const PAGES_READ_MAX = 4_096
/** Bounds the deletions of one call. */
const PAGES_DELETED_MAX = 64

const HASH_BYTES = 4

export class Origins {
  readonly #session: Session
  readonly #keys: SessionKeys
  readonly #state: RangeWriter

  constructor(session: Session, keys: SessionKeys, state: RangeWriter) {
    this.#session = session
    this.#keys = keys
    this.#state = state
  }

  /** Must be called for every sequence number, in order. */
  add(sequence: number, origin: string): void {
    const { origins } = this.#session
    origins.push(hashOf(origin))
    if (origins.length < PAGE) return
    const page = Buffer.allocUnsafe(PAGE * HASH_BYTES)
    for (const [at, hash] of origins.entries()) page.writeUInt32BE(hash, at * HASH_BYTES)
    this.#state.put(this.#keys.origins(Math.floor(sequence / PAGE)), page)
    origins.length = 0
  }

  /** Yields candidate sequence numbers: from the newest page first, then from both ends of the queue inwards. */
  *find(origin: string): Generator<number, void, undefined> {
    const { origins, originsFrom, qos12 } = this.#session
    const hash = hashOf(origin)
    const newest = Math.floor(qos12.next / PAGE)
    for (let at = origins.length - 1; at >= 0; at--) if (origins[at] === hash) yield newest * PAGE + at
    let left = PAGES_READ_MAX
    for (let [first, last] = [originsFrom, newest - 1]; first <= last && left > 0; first++, last--, left -= 2) {
      yield* this.#findIn(last, hash)
      if (first < last) yield* this.#findIn(first, hash)
    }
  }

  /** Deletes the pages before `sequence`, where no message remains. */
  trimBefore(sequence: number): void {
    const session = this.#session
    const end = Math.min(Math.floor(sequence / PAGE), session.originsFrom + PAGES_DELETED_MAX)
    for (; session.originsFrom < end; session.originsFrom++) {
      this.#state.delete(this.#keys.origins(session.originsFrom))
    }
  }

  *#findIn(page: number, hash: number): Generator<number, void, undefined> {
    const stored = this.#state.get(this.#keys.origins(page))
    if (stored === undefined) return
    const view = new DataView(stored.buffer, stored.byteOffset, stored.length)
    for (let at = 0; at < PAGE; at++) if (view.getUint32(at * HASH_BYTES) === hash) yield page * PAGE + at
  }
}

/** FNV-1a. */
function hashOf(origin: string): number {
  let hash = 0x811c9dc5
  for (let at = 0; at < origin.length; at++) hash = Math.imul(hash ^ origin.charCodeAt(at), 0x0100_0193)
  return hash >>> 0
}
