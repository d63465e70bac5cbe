/**
 * The IDs of a watch's events. A cursor grows with the number of ranges, and must come back in a header. So a long one is
 * replaced by `ref.REFERENCE` or `ref.REFERENCE.PREFIX`: a `CursorReference`, and bytes to put before its cursor.
 */
import { type Clock, KvError, limits } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { applyDelta, DeltaEncoder } from './byte-delta.ts'
import { badRequest } from './parameters.ts'

/** Cursors that several nodes keep in memory. */
export interface CursorBases {
  /** @returns the cursor's hash, or null if some node could not resume from it once this one has died */
  keep(cursor: Uint8Array, replaces?: Uint8Array): Promise<Uint8Array | null>
  /**
   * @returns null if no live node has it
   * @throws KvError TryLater if a node that may have it does not answer
   */
  find(hash: Uint8Array): Promise<Uint8Array | null>
}

export interface EventIdsDeps {
  readonly bases: CursorBases
  readonly clock: Clock
}

const MARK = 'ref.'
const CURSOR_CHARS_MAX = 1_024
const DELTA_BYTES_MAX = 512
/** A base is stored again at this interval, because its nodes may have restarted or evicted it. */
const REFRESH_MS = 15_000
const RETRY_MS = 2_000

interface Base {
  readonly cursor: Buffer
  readonly hash: Uint8Array
  readonly encoder: DeltaEncoder
  keptMs: number
}

export class EventIds {
  readonly #deps: EventIdsDeps
  #base: Base | undefined
  #failedMs = Number.NEGATIVE_INFINITY

  constructor(deps: EventIdsDeps) {
    this.#deps = deps
  }

  /**
   * Call it for one page at a time.
   * @returns what gives the ID for the cursor of the page or of one of its events
   */
  async forPage(pageCursor: string): Promise<(cursor: string) => string> {
    if (pageCursor.length <= CURSOR_CHARS_MAX) return (cursor) => cursor
    const page = Buffer.from(pageCursor, 'base64url')
    const reference = await this.#referTo(page)
    if (!reference) return (cursor) => cursor
    const pageId = MARK + Buffer.from(v1.CursorReference.encode(reference).finish()).toString('base64url')
    return (cursor) => {
      if (cursor === pageCursor) return pageId
      // The client library puts the event's position before the cursor of its page.
      const bytes = Buffer.from(cursor, 'base64url')
      if (!bytes.subarray(-page.length).equals(page)) return cursor
      return `${pageId}.${bytes.toString('base64url', 0, bytes.length - page.length)}`
    }
  }

  async #referTo(cursor: Buffer): Promise<v1.CursorReference.$Properties | null> {
    const { bases, clock } = this.#deps
    const base = this.#base
    const nowMs = clock.monotonicMs()
    const delta = base?.encoder.encode(cursor, DELTA_BYTES_MAX)
    if (base && delta) {
      if (nowMs - base.keptMs >= REFRESH_MS) {
        base.keptMs = nowMs
        void bases.keep(base.cursor)
      }
      return { base: base.hash, ...delta }
    }
    if (nowMs - this.#failedMs < RETRY_MS) return null
    const hash = await bases.keep(cursor, base?.hash)
    if (!hash) {
      this.#failedMs = clock.monotonicMs()
      return null
    }
    this.#base = { cursor, hash, encoder: new DeltaEncoder(cursor), keptMs: nowMs }
    return { base: hash, steps: [0, 0, cursor.length] }
  }
}

/**
 * @param id an event ID or a cursor
 * @throws KvError BadRequest, HistoryLost or TryLater
 */
export async function cursorOf(id: string, bases: CursorBases): Promise<string> {
  if (!id.startsWith(MARK)) return id
  const [, encoded, prefix = ''] = /^([\w-]+)(?:\.([\w-]+))?$/.exec(id.slice(MARK.length)) ?? []
  const reference = decodeReference(Buffer.from(encoded ?? '', 'base64url'))
  const base = await bases.find(reference.base)
  if (!base) {
    throw new KvError('HistoryLost', 'no node has the cursor that this event ID refers to any more', {
      hint: 'watch again with initial; IDs from a watch with full_ids survive a restart of all nodes',
    })
  }
  const cursor = applyDelta(base, reference, limits.requestBytesMax)
  if (!cursor) throw malformed()
  return Buffer.concat([Buffer.from(prefix, 'base64url'), cursor]).toString('base64url')
}

function decodeReference(bytes: Uint8Array): v1.CursorReference {
  let reference: v1.CursorReference
  try {
    reference = v1.CursorReference.decode(bytes)
  } catch {
    throw malformed()
  }
  if (reference.base.length === 0 || reference.steps.length === 0) throw malformed()
  return reference
}

const malformed = (): KvError => badRequest('the event ID is malformed', 'pass the ID of an event unchanged')
