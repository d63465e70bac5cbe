/** The watch polls at one replica. */
import { KvError, type Timers } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import type { RangeReader } from '@base-kv/range'
import { holds, type Span } from '../spans.ts'
import { type Answer, Waiters } from '../waiters.ts'
import type { HistoryEvent } from './history.ts'
import { Poll, type PolledRange } from './poll.ts'

const POLL_TIMEOUT_MS = 5_000

export interface PolledReplica extends PolledRange {
  whenUnlocked(span: Span, read: () => Answer): Answer
}

export interface ReplicaPollsDeps {
  readonly timers: Timers
  readonly epoch: string
  readonly isStopped: boolean
}

export class ReplicaPolls {
  readonly #replica: PolledReplica
  readonly #deps: ReplicaPollsDeps | undefined
  readonly #waiting: Waiters<Poll>
  /** Recorded by the entry that is being applied. */
  #events: HistoryEvent[] = []

  constructor(replica: PolledReplica, deps: ReplicaPollsDeps | undefined) {
    this.#replica = replica
    this.#deps = deps
    this.#waiting = new Waiters(deps?.timers)
  }

  /** Whether `wake` must run after the current entry. */
  get hasEvents(): boolean {
    return this.#events.length > 0
  }

  recorded(event: HistoryEvent): void {
    this.#events.push(event)
  }

  /** Runs on the leader for every valid command. @returns why the command should not be logged now */
  admit(_kind: number, _body: Uint8Array): KvError | null {
    return null
  }

  /** @param query the reader of this query, which is told when a watcher that has caught up gets events */
  poll(request: v1.WatchPoll, query?: RangeReader): Answer {
    if (this.#deps?.isStopped) throw new KvError('TryLater', 'the node is stopping')
    const poll = new Poll(request, this.#replica, this.#deps?.epoch ?? '', query)
    // A watcher that is catching up must see every acknowledged transaction.
    if (!request.wait) return this.#replica.whenUnlocked(poll.span, () => poll.answer(poll.read()))
    const result = poll.read()
    if (!poll.mayWait || !result.complete || result.parts.some(({ events }) => events.length > 0))
      return poll.answer(result)
    return this.#waiting.wait(poll, POLL_TIMEOUT_MS, () => poll.answer(poll.read(this.#replica.state.counter)))
  }

  wake(): void {
    const events = this.#events
    const [first] = events
    if (!first) return
    this.#events = []
    this.#waiting.wake(
      ({ span }) => events.some(({ key }) => holds(span, key)),
      (poll) => poll.answer(poll.read(first.position - 1)),
    )
  }

  fail(error: KvError): void {
    this.#waiting.fail(error)
  }
}
