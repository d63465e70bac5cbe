/**
 * Encodes a v1.FetchReply without decoding the stored messages. Each is copied once and its sequence number is
 * appended, which works because protobuf takes the last occurrence of a field.
 */
import type { Encoder } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'

export interface StoredMessage {
  readonly sequence: number
  readonly stored: Uint8Array
}

export interface Fetched {
  readonly result: v1.InboxResult
  readonly messages: readonly StoredMessage[]
  readonly isEnd: boolean
  readonly nowMs: number
  readonly queueEnd?: number
  readonly nextMessageBytes?: number | null
}

/** Tags of `FetchReply.messages` and `QueuedMessage.sequence`. */
const MESSAGE = 0x12
const SEQUENCE = 0x08
/** Per message: two tags, a 32-bit length and a sequence number up to 2^53. */
const OVERHEAD_BYTES = 1 + 5 + 1 + 8

export const fetchReply: Encoder<Fetched> = {
  encode: ({ messages, ...rest }) => ({
    finish() {
      const head = v1.FetchReply.encode(rest).finish()
      const bytes = messages.reduce((sum, { stored }) => sum + stored.length + OVERHEAD_BYTES, head.length)
      const reply = Buffer.allocUnsafe(bytes)
      reply.set(head)
      let at = head.length
      for (const { sequence, stored } of messages) {
        reply[at] = MESSAGE
        at = writeVarint(reply, stored.length + 1 + varintBytes(sequence), at + 1)
        reply.set(stored, at)
        at += stored.length
        reply[at] = SEQUENCE
        at = writeVarint(reply, sequence, at + 1)
      }
      return reply.subarray(0, at)
    },
  }),
}

/** @returns the offset after the varint */
function writeVarint(bytes: Uint8Array, value: number, from: number): number {
  let at = from
  for (; value >= 0x80; value = Math.floor(value / 0x80)) bytes[at++] = (value % 0x80) | 0x80
  bytes[at] = value
  return at + 1
}

function varintBytes(value: number): number {
  let bytes = 1
  for (let rest = value; rest >= 0x80; rest /= 0x80) bytes++
  return bytes
}
