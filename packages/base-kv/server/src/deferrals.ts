/** Refusals by a coprocessor that the leader's gateway handles itself. Anywhere else they are ordinary errors. */
import { KvError } from '@base-kv/base/internal'

/** The obstacle is short-lived: the gateway parks the operation. The service calls `retryParked` when it clears. */
export class Blocked extends KvError {
  constructor(message: string) {
    super('TryLater', message, {
      hint: 'retry; if this persists, look in `base-kv status` for a range without a quorum',
    })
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
