/** How much history a command can add, judged before it is applied. */
import { KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { firstKey, KvCommand } from '../kv-commands.ts'
import { toKey } from '../spans.ts'
import { decodeIntent } from '../txn/txn-table.ts'
import { bothBranches, decodeTxn } from '../txn/txn.ts'
import { eventBytes, type HistoryEvent } from './history.ts'

export interface Estimate {
  /** The first recorded key, by which the command is recognised when it is applied. */
  readonly key: string
  /** An upper bound. */
  readonly bytes: number
}

const LONGEST_INTEGER = Buffer.from(String(Number.MIN_SAFE_INTEGER))

type Written = Pick<HistoryEvent, 'key' | 'value'>

/** @param body must be valid @returns null if the command writes no recorded key */
export const estimateCommand = (
  kind: number,
  body: Uint8Array,
  isRecorded: (key: string) => boolean,
): Estimate | null => estimateWrites(writesOf(kind, body), isRecorded)

export function estimateWrites(writes: readonly Written[], isRecorded: (key: string) => boolean): Estimate | null {
  const recorded = writes.filter(({ key }) => isRecorded(key))
  const [first] = recorded
  return first ? { key: first.key, bytes: recorded.reduce((sum, write) => sum + eventBytes(write), 0) } : null
}

function writesOf(kind: number, body: Uint8Array): readonly Written[] {
  switch (kind) {
    case KvCommand.put:
    case KvCommand.delete:
    case KvCommand.compareAndSet: {
      const key = firstKey(body)
      // The body stands in for the value, which is smaller.
      return key instanceof KvError ? [] : [{ key: toKey(key), value: body }]
    }
    case KvCommand.increment: {
      const key = firstKey(body)
      return key instanceof KvError ? [] : [{ key: toKey(key), value: LONGEST_INTEGER }]
    }
    case KvCommand.batch:
    case KvCommand.txn:
      return bothBranches(decodeTxn(kind, body).txn)
    case KvCommand.prepare:
      return bothBranches(decodeIntent(body).txn)
    case KvCommand.remove:
    case KvCommand.expire:
      return v1.RemoveRequest.decode(body).keys.map(({ key }) => ({ key: toKey(key), value: null }))
    default:
      return []
  }
}
