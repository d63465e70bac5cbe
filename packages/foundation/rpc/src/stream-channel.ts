/** The base of all channels. A call with one request is a stream that carries one message. */
import { KvError } from '@base-kv/base'
import type { BidiEvents, CallOptions, ClientBidi, RpcChannel } from './channel-types.ts'
import { pullMessages } from './pull-messages.ts'

export abstract class StreamChannel implements RpcChannel {
  abstract readonly address: string
  abstract bidi(path: string, events: BidiEvents, options?: CallOptions): ClientBidi
  abstract close(): void

  unary(path: string, request: Uint8Array, options: CallOptions = {}): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      let reply: Buffer | undefined
      const events: BidiEvents = {
        onMessage(message) {
          reply = message
        },
        onEnd: (error) => {
          if (error !== undefined) reject(error)
          else if (reply !== undefined) resolve(reply)
          else reject(new KvError('OutcomeUnknown', `${this.address} answered ${path} without a message`))
        },
      }
      this.#ask(path, request, events, options)
    })
  }

  serverStream(path: string, request: Uint8Array, options: CallOptions = {}): AsyncIterable<Buffer> {
    return pullMessages((events) => this.#ask(path, request, events, options))
  }

  #ask(path: string, request: Uint8Array, events: BidiEvents, options: CallOptions): ClientBidi {
    const call = this.bidi(path, events, options)
    call.write(request)
    call.end()
    return call
  }
}
