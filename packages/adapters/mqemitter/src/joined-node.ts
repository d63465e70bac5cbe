/** One node at which the emitter has joined: what it was asked, and what it has done of that. */
import { v1 } from '@base-kv/protocol'
import type { ClientBidi, RpcChannel } from '@base-kv/rpc'

export interface JoinedNodeEvents {
  heard(messages: readonly v1.LiveMessage.$Properties[]): void
  nodes(addresses: readonly string[]): void
  /** Others have joined there, or left. */
  programs(): void
  /** It has dropped some: they were not taken in time. */
  missed(): void
  /** It is there: what it does not know yet can be told. */
  opened(node: JoinedNode): void
  /** It has gone, with what it had not done. */
  left(node: JoinedNode): void
}

type Request = v1.LiveRequest.$Properties

/** One of them is called. */
export interface RequestEnds {
  done(): void
  /** The node has gone before it said that it did it. */
  lost(): void
}

export class JoinedNode {
  readonly address: string
  /** That have joined there; 0: it has not said so. */
  programs = 0
  /** Infinite if the node has not reported it. */
  filtersMax = Infinity
  readonly #channel: RpcChannel
  readonly #stream: ClientBidi
  #asked = 0
  #done = 0
  #waiting: { readonly request: number; readonly ends: RequestEnds }[] = []
  #isOpen = false
  #isOver = false

  constructor(channel: RpcChannel, tenant: string, events: JoinedNodeEvents) {
    this.address = channel.address
    this.#channel = channel
    const over = (): void => {
      if (this.#isOver) return
      this.#isOver = true
      channel.close()
      const lost = this.#waiting
      this.#waiting = []
      for (const { ends } of lost) ends.lost()
      events.left(this)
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
            this.programs = event.programs
            events.programs()
          }
          if (event.messages.length > 0) events.heard(event.messages)
          if (event.missed > 0) events.missed()
          this.#did(event.done)
        },
        onEnd: over,
      },
      { metadata: { tenant } },
    )
  }

  /** Also when it has gone since. */
  get hasAnswered(): boolean {
    return this.#isOpen
  }

  get isOpen(): boolean {
    return this.#isOpen && !this.#isOver
  }

  ask(request: Request, ends: RequestEnds): void {
    this.#asked++
    this.#waiting.push({ request: this.#asked, ends })
    this.#stream.write(v1.LiveRequest.encode(request).finish())
  }

  close(): void {
    this.#stream.end()
    this.#channel.close()
  }

  #did(count: number): void {
    if (count === this.#done) return
    this.#done = count
    const pending = this.#waiting.findIndex(({ request }) => request > count)
    const due = this.#waiting.splice(0, pending < 0 ? this.#waiting.length : pending)
    for (const { ends } of due) ends.done()
  }
}
