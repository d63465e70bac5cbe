/** Transport to the MQTT services: the client library outside a node, or the gateway inside one. */
import type { Boundary } from '@base-kv/base'
import type { ServiceCall } from '@base-kv/client/internal'

export interface StateCaller {
  /**
   * @returns the encoded reply
   * @throws KvError
   */
  call(call: ServiceCall): Promise<Uint8Array>
  /** The cached boundary of the key's range, or null if unknown. */
  boundaryOf(key: Uint8Array): Boundary | null
  /** Unix time in milliseconds, used when a request omits `nowMs`. */
  wallMs(): number
}

/** A message of basekv.v1. */
export interface Encoder<Message> {
  encode(message: Message): { finish(): Uint8Array }
}

export interface Decoder<Message> {
  decode(bytes: Uint8Array): Message
}

/** `Decoded` is the message with defaults filled in. */
export interface Codec<Message, Decoded extends Message = Message> extends Encoder<Message>, Decoder<Decoded> {}
