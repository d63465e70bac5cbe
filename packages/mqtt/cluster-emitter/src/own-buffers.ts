/**
 * The buffers of a deserialized message are views on the frame in which it arrived. A listener that keeps a small message would
 * keep the whole frame in memory, with all its other messages.
 */

/** Covers the message and its `properties`. */
const DEPTH = 2

/** Replaces each buffer that is less than half of its backing memory by a copy. */
export function withOwnBuffers<Message extends object>(message: Message, depth = DEPTH): Message {
  const fields = message as Record<string, unknown>
  for (const [name, value] of Object.entries(fields)) {
    if (value instanceof Uint8Array) {
      if (2 * value.length >= value.buffer.byteLength) continue
      const copy = new Uint8Array(value)
      fields[name] = Buffer.isBuffer(value) ? Buffer.from(copy.buffer) : copy
    } else if (
      depth > 1 &&
      typeof value === 'object' &&
      value !== null &&
      !Array.isArray(value) &&
      !ArrayBuffer.isView(value)
    )
      withOwnBuffers(value, depth - 1)
  }
  return message
}
