import { rangeNamer, showBytesShort } from '@base-kv/base'
import { nodeOrStore, showRef, type StoreRef } from '@base-kv/health'
import type { Format } from './print.ts'

/** How a table refers to the ranges of one service and to their members. */
export interface Names {
  range(id: string): string
  members(members: readonly StoreRef[]): string
}

/** Short range IDs and node names. `-o wide` shows the full range IDs, and each node's store. */
export const namesFor = (format: Format, rangeIds: readonly string[]): Names =>
  format === 'wide'
    ? { range: (id) => id, members: (members) => members.map(showRef).join(', ') }
    : { range: rangeNamer(rangeIds), members: (members) => members.map(nodeOrStore).join(' ') }

/** The START and END cells of a range. */
export const boundaryCells = ({
  startKey,
  endKey,
}: Partial<Record<'startKey' | 'endKey', Uint8Array | null>>): string[] => [
  startKey ? showBytesShort(startKey) : '(first)',
  endKey ? showBytesShort(endKey) : '(last)',
]
