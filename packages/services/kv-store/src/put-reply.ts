/** Field 1, as a varint. */
const REVISION_TAG = 0x08

/** Encodes a PutReply. Every replica calls this for every put, and protobufjs takes three times as long. */
export function encodePutReply(revision: number): Uint8Array {
  let last = 1
  for (let limit = 0x80; revision >= limit; limit *= 0x80) last++
  const reply = Buffer.allocUnsafe(last + 1)
  reply[0] = REVISION_TAG
  // A revision can have 53 bits, so a shift would truncate it.
  for (let at = 1, rest = revision; at <= last; at++, rest = Math.floor(rest / 0x80))
    reply[at] = (rest & 0x7f) | (at < last ? 0x80 : 0)
  return reply
}
