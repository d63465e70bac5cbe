/** Refusals by a coprocessor that the leader's gateway handles itself. Anywhere else they are ordinary errors. */
import { KvError } from '@base-kv/base'

/** The obstacle is short-lived: the gateway parks the operation. The service calls `retryParked` when it clears. */
export class Blocked extends KvError {
  /** What the operation waits for, compared by identity. Default: its range. Obstacles share the room for parking. */
  readonly obstacle?: unknown

  constructor(message: string, obstacle?: unknown) {
    super('TryLater', message, {
      hint: 'retry; if this persists, look in `base-kv status` for a range without a quorum',
    })
    this.obstacle = obstacle
  }
}

/**
 * Puts a command into the service's queue, after those that began before `sinceMs`. The service later calls `resume`, once,
 * which proposes `body` again before it returns.
 * @returns leaves the queue
 */
export type JoinQueue = (body: Uint8Array, sinceMs: number, resume: () => void) => () => void

/** The service orders the commands that wait for this obstacle: the gateway parks the command, and does not poll. */
export class Queued extends Blocked {
  readonly join: JoinQueue

  constructor(message: string, obstacle: unknown, join: JoinQueue) {
    super(message, obstacle)
    this.join = join
  }
}

/** The command has keys in other ranges: the gateway hands it to the service's coordinator. */
export class SpansRanges extends KvError {
  constructor() {
    super('TryLater', 'the keys are in different ranges, and this node is not ready to coordinate them')
  }
}

/** Pending query answers that wait for an event, as long polls do. Read admission does not count them as running. */
export const idleAnswers = new WeakSet<Promise<Uint8Array>>()

/** Like a member of `idleAnswers`, and so is every promise derived from it, such as the one with which a range measures load. */
export class IdleAnswer<T> extends Promise<T> {}
