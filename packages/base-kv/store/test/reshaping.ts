/** Shared by the tests of splits and merges. */
import { type RangeId, rangeIdFromBytes } from '@base-kv/base'
import { type Delivery, put, type StoreCluster, type StoreNode } from '@base-kv/sim/stores'

const MERGE_MESSAGE = 110

export const letters = 'abcdefghijklmnopqrstuvwxyz'.split('')

/** Writes `value` to every letter, in one batch. */
export async function putLetters(c: StoreCluster, value = '1'): Promise<void> {
  await Promise.all(letters.map((key) => put(c, key, value)))
}

/** The `MergeMessageKind` of a message between two merging ranges; undefined for any other message. */
export const mergeKind = ({ message }: Delivery): number | undefined =>
  message.type === MERGE_MESSAGE ? message.body[1] : undefined

export const isAbout = ({ message }: Delivery, id: RangeId): boolean =>
  message.range.length > 0 && rangeIdFromBytes(message.range) === id

/** Whether an entry of the message has this `RangeCommand`. */
export const carries = ({ message }: Delivery, kind: number): boolean =>
  message.entries.some(({ data }) => data?.[1] === kind)

/** A filter under which the replica of range `id` on `node` receives no Raft messages. */
export const starve =
  (node: StoreNode, id: RangeId) =>
  (delivery: Delivery): boolean =>
    delivery.to !== node || !isAbout(delivery, id) || mergeKind(delivery) !== undefined
