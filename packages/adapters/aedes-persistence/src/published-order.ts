/**
 * Restores publishing order from each broker's counter. A queue is in storage order, and a message that was in flight
 * during a node failure can be stored after later ones. It is moved before them if they are at most one page away.
 */
import type { Packet } from './aedes-types.ts'

/** A larger difference means that the broker restarted after its clock stepped backwards. */
const COUNTER_GAP_MAX = 1_000_000

/** Buffers at most two pages. */
export async function* inPublishedOrder(
  pages: AsyncIterable<readonly Packet[]>,
): AsyncGenerator<Packet, void, undefined> {
  const held: Packet[] = []
  for await (const page of pages) {
    const before = held.length
    for (const packet of page) held.splice(insertionIndex(packet, held), 0, packet)
    yield* held.splice(0, before)
  }
  yield* held
}

/** The index before the messages that the same broker published later, or else the end. */
function insertionIndex({ brokerId, brokerCounter = 0 }: Packet, held: readonly Packet[]): number {
  let index = held.length
  for (let at = held.length - 1; at >= 0; at--) {
    const other = held[at]
    if (other?.brokerId !== brokerId) continue
    const laterBy = (other?.brokerCounter ?? 0) - brokerCounter
    if (laterBy <= 0 || laterBy > COUNTER_GAP_MAX) return index
    index = at
  }
  return index
}
