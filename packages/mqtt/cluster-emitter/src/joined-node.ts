/** The emitter's stream to one node, with the requests that the node has not yet acknowledged. */
import { v1 } from '@base-kv/protocol'
import type { ClientBidi, RpcChannel } from '@base-kv/rpc'

export interface JoinedNodeEvents {
  received(messages: readonly v1.LiveMessage.$Properties[]): void
  nodes(addresses: readonly string[]): void
  /** The number of processes connected to the node has changed. */
  processesChanged(): void
  /** The node has dropped messages because this process read too slowly. */
  missed(): void
  asked(question: v1.ClientQuestion.$Properties): v1.ClientConnection.$Properties | null
  /** The node has sent its first event and can take requests. */
  opened(node: JoinedNode): void
  /** The stream has ended, and its unacknowledged requests are lost. */
  closed(node: JoinedNode): void
}

type Request = v1.LiveRequest.$Properties

/** Exactly one of these is called. */
export interface RequestCallbacks {
  done(): void
  /** The stream ended before the node acknowledged the request. */
  lost(): void
}

export class JoinedNode {
  readonly address: string
  /** Processes connected to the node; 0 if it has not reported that. */
  processes = 0
  /** Infinite if the node has not reported it. */
  filtersMax = Infinity
  readonly #channel: RpcChannel
  readonly #stream: ClientBidi
  #sentCount = 0
  #ackedCount = 0
  #waiting: { readonly request: number; readonly callbacks: RequestCallbacks }[] = []
  #isOpen = false
  #isClosed = false

  constructor(channel: RpcChannel, tenant: string, events: JoinedNodeEvents) {
    this.address = channel.address
    this.#channel = channel
    const onEnd = (): void => {
      if (this.#isClosed) return
      this.#isClosed = true
      channel.close()
      const lost = this.#waiting
      this.#waiting = []
      for (const { callbacks } of lost) callbacks.lost()
      events.closed(this)
    }
    this.#stream = channel.bidi(
      '/basekv.v1.Live/Join',
      {
        onMessage: (bytes) => {
          const event = v1.LiveEvent.decode(bytes)
          if (event.filtersMax > 0) this.filtersMax = event.filtersMax
          if (!this.#isOpen) {
            this.#isOpen = true
            events.opened(this)
          }
          if (event.nodes.length > 0) events.nodes(event.nodes)
          if (event.programs > 0) {
            this.processes = event.programs
            events.processesChanged()
          }
          if (event.messages.length > 0) events.received(event.messages)
          if (event.missed > 0) events.missed()
          for (const question of event.questions) {
            const answer = { number: question.number ?? 0, connection: events.asked(question) }
            this.send({ answers: [answer] }, { done: () => {}, lost: () => {} })
          }
          this.#acknowledge(event.done)
        },
        onEnd,
      },
      { metadata: { tenant } },
    )
  }

  /** Stays true after the stream has ended. */
  get hasAnswered(): boolean {
    return this.#isOpen
  }

  get isOpen(): boolean {
    return this.#isOpen && !this.#isClosed
  }

  send(request: Request, callbacks: RequestCallbacks): void {
    this.#sentCount++
    this.#waiting.push({ request: this.#sentCount, callbacks })
    this.#stream.write(v1.LiveRequest.encode(request).finish())
  }

  close(): void {
    this.#stream.end()
    this.#channel.close()
  }

  #acknowledge(count: number): void {
    if (count === this.#ackedCount) return
    this.#ackedCount = count
    const pending = this.#waiting.findIndex(({ request }) => request > count)
    const due = this.#waiting.splice(0, pending < 0 ? this.#waiting.length : pending)
    for (const { callbacks } of due) callbacks.done()
  }
}
