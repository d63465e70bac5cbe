import { KvError } from '@base-kv/base'
import type { Decoder } from '@base-kv/broker-state'

/** Reads what came from outside. @returns BadRequest when it is no such message */
export function readMessage<Message>(decoder: Decoder<Message>, bytes: Uint8Array): Message | KvError {
  try {
    return decoder.decode(bytes)
  } catch (thrown) {
    return new KvError('BadRequest', `cannot decode the request: ${(thrown as Error).message}`)
  }
}

/** As `readMessage`, for queries, which answer by throwing. @throws KvError BadRequest */
export function queryMessage<Message>(decoder: Decoder<Message>, bytes: Uint8Array): Message {
  const message = readMessage(decoder, bytes)
  if (message instanceof KvError) throw message
  return message
}
