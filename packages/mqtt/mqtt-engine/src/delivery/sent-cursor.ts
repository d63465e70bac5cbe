/**
 * How far a connection has sent its session's queue. The store does not mark every sent message. Instead, a cursor in the exchange
 * record stays ahead of them, and the next connection sets DUP on the unmarked messages below it [MQTT-3.3.1-1].
 *
 * Messages are sent in the order of the queue, an unmarked one only below the stored cursor, and only sent ones are removed.
 */
import { assert } from '@base-kv/base'
import type { ExchangeRecord } from './exchange-record.ts'
import type { QueueEntry } from './stored-queue.ts'

/** The stored cursor is kept between one and two times this far ahead of the sent messages. */
const LEAD = 1_000

export interface SentCursorDeps {
  readonly record: Pick<ExchangeRecord, 'unmarkedEnd' | 'saveUnmarkedEnd'>
  /** The stored cursor has moved on. */
  moved(): void
}

export class SentCursor {
  /** The latest write that moves the cursor on. It never rejects. */
  saved: Promise<void> | undefined
  readonly #deps: SentCursorDeps
  /** The cursor that earlier connections have left. */
  readonly #inherited: number
  /** `ExchangeRecord.unmarkedEnd` as it is known to be stored. */
  #stored: number
  /** The sequence number after the last sent message. */
  #sentEnd = 0

  constructor({ unmarkedEnd }: { readonly unmarkedEnd: number }, deps: SentCursorDeps) {
    this.#deps = deps
    this.#inherited = unmarkedEnd
    this.#stored = deps.record.unmarkedEnd
  }

  /** Whether an earlier connection may have sent the message without marking it. */
  mayHaveBeenSent(sequence: number): boolean {
    return sequence < this.#inherited
  }

  /** Whether the message may be sent without a mark now. Also moves the cursor on before the messages reach it. */
  covers(sequence: number): boolean {
    const { record, moved } = this.#deps
    if (sequence + LEAD > record.unmarkedEnd) {
      const cursor = sequence + 2 * LEAD
      this.saved = record.saveUnmarkedEnd(cursor).then(() => {
        this.#stored = Math.max(this.#stored, cursor)
        moved()
      })
    }
    return sequence < this.#stored
  }

  /** Call it for each message that is sent or discarded. */
  noteSent(sequence: number, isMarked: boolean): void {
    assert(sequence >= this.#sentEnd, 'messages are sent in the order of the queue')
    assert(isMarked || sequence < this.#stored, 'an unmarked message is sent only below the stored cursor')
    this.#sentEnd = sequence + 1
  }

  /** Call it before the messages are removed from the queue. */
  checkRemoval(entries: readonly QueueEntry[]): void {
    for (const { sequence } of entries)
      assert(sequence < this.#sentEnd, 'only sent messages are removed from the queue')
  }

  /**
   * Moves the cursor back to the messages that can have reached the client.
   * @param writtenEnd the first message that the socket has not been given
   */
  saveExact(writtenEnd: number): Promise<void> {
    const { record } = this.#deps
    return record.saveUnmarkedEnd(Math.min(record.unmarkedEnd, Math.max(writtenEnd, this.#inherited)))
  }
}
