/**
 * Polls that must see every transaction that committed before they arrived. Each waits only for the intents that it
 * found, so it cannot starve and need not hold back new ones.
 */
import type { KvError, Timers } from '@base-kv/base'
import { locked } from '../kv-commands.ts'
import { holds, type Span } from '../spans.ts'
import type { TxnId } from '../txn/txn-table.ts'
import { writtenKeys } from '../txn/txn.ts'
import { type Answer, Waiters } from '../waiters.ts'
import type { PolledRange } from './poll.ts'

const TIMEOUT_MS = 2_000

interface Waiting {
  readonly awaited: readonly TxnId[]
  read(): Answer
}

export class IntentWaits {
  readonly #range: PolledRange
  readonly #waiting: Waiters<Waiting>

  constructor(range: PolledRange, timers: Timers) {
    this.#range = range
    this.#waiting = new Waiters(timers)
  }

  /** Runs `read` once the transactions that are now about to write in `span` have ended. Rejects with `Blocked`. */
  after(span: Span, read: () => Answer): Answer {
    const { intents } = this.#range.state.txns
    const awaited = intents.filter(({ txn }) => writtenKeys(txn).some((key) => holds(span, key))).map(({ id }) => id)
    if (awaited.length === 0) return read()
    return this.#waiting.wait({ awaited, read }, TIMEOUT_MS, () => Promise.reject(locked()))
  }

  wake(): void {
    const { txns } = this.#range.state
    this.#waiting.wake(
      ({ awaited }) => awaited.every((id) => txns.intentsOf(id).length === 0),
      ({ read }) => read(),
    )
  }

  fail(error: KvError): void {
    this.#waiting.fail(error)
  }
}
