/**
 * Calls that stay open indefinitely, such as watches. A node allows 4,096 calls on a connection, and HTTP/2 queues
 * further ones without a timeout or an error. So that other calls never wait in that queue, most long-lived streams use
 * connections of their own.
 */
import type { RpcChannel } from '@base-kv/rpc'
import { onAbort } from '../abort.ts'

/** A quarter of the calls that a node allows on a new connection. Most clients thus need only one connection. */
const SHARED_STREAMS_MAX = 64
/** Half of the node's limit, because a cancelled stream counts there until its reset has arrived. */
const DEDICATED_STREAMS_MAX = 2_048

interface Slots {
  readonly channel: RpcChannel
  free: number
}

/** The channels that carry the long-lived streams to one node. The client's limit bounds their number. */
export class StreamChannels {
  /** The first is the channel of the node's other calls. */
  readonly #all: Slots[]
  readonly #open: () => RpcChannel

  constructor(shared: RpcChannel, open: () => RpcChannel) {
    this.#all = [{ channel: shared, free: SHARED_STREAMS_MAX }]
    this.#open = open
  }

  /** A channel with room for one stream, which is counted until `signal` aborts. */
  take(signal: AbortSignal): RpcChannel {
    const slots = this.#all.find(({ free }) => free > 0) ?? this.#add()
    slots.free--
    onAbort(signal, () => slots.free++)
    return slots.channel
  }

  /** Closes all but the shared channel. */
  close(): void {
    for (const { channel } of this.#all.slice(1)) channel.close()
  }

  #add(): Slots {
    const slots = { channel: this.#open(), free: DEDICATED_STREAMS_MAX }
    this.#all.push(slots)
    return slots
  }
}
