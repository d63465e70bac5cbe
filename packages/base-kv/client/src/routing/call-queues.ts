/** A client's limits on concurrent calls. Each kind has its own queue, so that a backlog of one does not delay the others. */
import { limits } from '@base-kv/base'
import { CallQueue, type CallQueueDeps } from './call-queue.ts'
import { RangeCallQueue } from './range-call-queue.ts'

export interface CallQueues {
  /** Requests on the pipelines, except for renewals. */
  readonly operations: CallQueue
  readonly renewals: CallQueue
  /**
   * Requests that need an HTTP/2 stream of their own, until their first reply. HTTP/2 would queue them too, but nghttp2 takes
   * more than 5,000 waiting frames for a flood, and closes the connection.
   */
  readonly calls: RangeCallQueue
  /** Watches, and calls that wait for a lock or a turn. Each keeps its room across reconnections. */
  readonly longStreams: CallQueue
}

export function callQueues(inFlightMax: number, deps: CallQueueDeps): CallQueues {
  const longStreams = {
    noun: 'watches and lock waits',
    countMax: limits.clientStreamsMax,
    isLongLived: true,
    hint: 'close some, watch a common prefix instead of many keys, or open another client',
  }
  return {
    operations: new CallQueue({ noun: 'operations', countMax: inFlightMax, bytesMax: limits.pendingBytesMax }, deps),
    renewals: new CallQueue({ noun: 'renewals', countMax: inFlightMax, bytesMax: limits.pendingBytesMax }, deps),
    calls: new RangeCallQueue(deps),
    longStreams: new CallQueue(longStreams, deps),
  }
}
