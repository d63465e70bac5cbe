/**
 * grpc-js assembles a small message in Node.js's pool. The handler of a stream can keep a view on a message for as long as a
 * watch or long poll lasts, which would keep the whole block of the pool.
 */
export function unpooled(message: Buffer): Buffer {
  if (2 * message.length >= message.buffer.byteLength) return message
  const copy = Buffer.allocUnsafeSlow(message.length)
  copy.set(message)
  return copy
}
