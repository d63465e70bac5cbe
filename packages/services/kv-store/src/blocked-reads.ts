/** The reads that wait at a replica for exclusive locks. They run with the entry that releases the last one. */
import type { KvError, Timers } from '@base-kv/base'
import { Blocked, IdleAnswer } from '@base-kv/server'
import { type Span, successor } from './spans.ts'
import { LOCKED, type WaitQueue } from './txn/wait-queue.ts'
import { type Answer, Waiters } from './waiters.ts'

const TIMEOUT_MS = 2_000
/** Waiting reads count towards the admission control of all clients. The gateway parks further ones, within its limits. */
const READS_PER_OBSTACLE_MAX = 256

interface BlockedRead {
  readonly span: Span
  read(): Answer
}

export class BlockedReads {
  readonly #queue: WaitQueue
  readonly #reads: Waiters<BlockedRead>
  readonly #countByObstacle = new Map<unknown, number>()

  constructor(queue: WaitQueue, timers: Timers) {
    this.#queue = queue
    this.#reads = new Waiters(timers)
  }

  get hasWaiters(): boolean {
    return this.#reads.size > 0
  }

  wait(span: Span, read: () => Answer): Answer {
    const obstacle = this.#queue.obstacleOf(span)
    const refuse = (): Answer => IdleAnswer.reject(new Blocked(LOCKED, obstacle))
    if ((this.#countByObstacle.get(obstacle) ?? 0) >= READS_PER_OBSTACLE_MAX) return refuse()
    // The read of one key runs before the next prepare on that key is proposed, so it needs no place in the queue.
    const release = span.end === successor(span.start) ? null : this.#queue.holdSpan(span)
    this.#count(obstacle, 1)
    const onEnd = (): void => {
      this.#count(obstacle, -1)
      release?.()
    }
    return this.#reads.wait({ span, read }, TIMEOUT_MS, refuse, onEnd)
  }

  wake(isUnlocked: (span: Span) => boolean): void {
    this.#reads.wake(
      ({ span }) => isUnlocked(span),
      ({ read }) => read(),
    )
  }

  fail(error: KvError): void {
    this.#reads.fail(error)
  }

  #count(obstacle: unknown, change: number): void {
    const count = (this.#countByObstacle.get(obstacle) ?? 0) + change
    if (count === 0) this.#countByObstacle.delete(obstacle)
    else this.#countByObstacle.set(obstacle, count)
  }
}
