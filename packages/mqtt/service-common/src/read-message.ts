import { KvError } from '@base-kv/base'
import type { Decoder } from '@base-kv/state-client'

/**
 * Decodes untrusted bytes.
 * @returns BadRequest if they are malformed
 */
export function readMessage<Message>(decoder: Decoder<Message>, bytes: Uint8Array): Message | KvError {
  try {
    return decoder.decode(bytes)
  } catch (thrown) {
    return new KvError('BadRequest', `cannot decode the request: ${(thrown as Error).message}`)
  }
}

/**
 * As `readMessage`, for queries, which report errors by throwing.
 * @throws KvError BadRequest
 */
export function queryMessage<Message>(decoder: Decoder<Message>, bytes: Uint8Array): Message {
  const message = readMessage(decoder, bytes)
  if (message instanceof KvError) throw message
  return message
}
