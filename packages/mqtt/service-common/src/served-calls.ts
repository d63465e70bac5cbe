/** gRPC handlers for clients that do not use the library. Each calls the library method of the same name. */
import { KvError, toKvError } from '@base-kv/base'
import type { Decoder, Encoder } from '@base-kv/state-client'
import type { CallContext, UnaryHandler } from '@base-kv/rpc'
import { readMessage } from './read-message.ts'

/** @param run calls the library on behalf of `call` */
export function servedCall<Request, Reply>(
  request: Decoder<Request>,
  reply: Encoder<Reply>,
  run: (message: Request, call: CallContext) => Promise<Reply>,
): UnaryHandler {
  return (body, call, answer) => {
    const message = readMessage(request, body)
    if (message instanceof KvError) {
      answer(message)
      return
    }
    run(message, call).then(
      (done) => answer(null, reply.encode(done).finish()),
      (thrown: unknown) => answer(toKvError(thrown)),
    )
  }
}
