/** How the queues for locks differ from those for the turns of transactions. */
import { limits } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import type { RangeReader } from '@base-kv/range'
import { type Span, toSpan } from '../spans.ts'

/** What a waiter for a turn does with its keys. A waiter that does not say may read its key or a span that starts there. */
export type TurnRole = 'reads' | 'onlyWrites' | 'unknown'

export interface WaitTerms {
  /** The keys that the waiter reads, if it names them. */
  readonly span: Span | null
  readonly onlyWrites: boolean
  /** Added to the time for which an offer lasts. */
  readonly holdMs: number
}

export interface QueuePolicy {
  /** How long a new queue makes no offer after a waiter has brought a ticket, because an earlier ticket may be on its way. */
  readonly settleMs: number
  /** Whether the first waiter must wait for the key to be deleted. */
  isHeld(reader: RangeReader, key: string): boolean
  termsOf(request: v1.LockPoll): WaitTerms
}

export const lockPolicy: QueuePolicy = {
  settleMs: 300,
  isHeld: (reader, key) => reader.get(key) !== undefined,
  termsOf: () => ({ span: null, onlyWrites: false, holdMs: 0 }),
}

export const turnPolicy: QueuePolicy = {
  settleMs: 0,
  isHeld: () => false,
  termsOf: ({ span, onlyWrites, holdMs }) => ({
    span: span ? toSpan(span) : null,
    onlyWrites,
    holdMs: Math.min(holdMs, limits.turnHoldMsMax),
  }),
}
