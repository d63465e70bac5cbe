/** Detects the zeroed sectors that a power cut leaves if a file's length was persisted before its contents. */
export const SECTOR = 512

/**
 * Counts the sectors whose part of `bytes` is all zeros.
 * @param at the file offset of `bytes`
 * @param bytesMin sectors with fewer of the bytes are ignored
 */
export function countEmptySectors(bytes: Buffer, at: number, bytesMin = 1): number {
  let count = 0
  for (let from = 0, to = SECTOR - (at % SECTOR); from < bytes.length; from = to, to += SECTOR) {
    const end = Math.min(to, bytes.length)
    if (bytes[from] === 0 && end - from >= bytesMin && isEmpty(bytes, from, end)) count++
  }
  return count
}

function isEmpty(bytes: Buffer, from: number, to: number): boolean {
  for (let at = from; at < to; at++) if (bytes[at] !== 0) return false
  return true
}
