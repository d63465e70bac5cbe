/** What a command may write, judged before it is applied. */
import { KvError } from '@base-kv/base/internal'
import { v1 } from '@base-kv/protocol/internal'
import { firstKey, KvCommand } from './kv-commands.ts'
import { toKey } from './spans.ts'
import { decodeIntent } from './txn/txn-table.ts'
import { bothBranches, decodeTxn } from './txn/txn.ts'

export interface Written {
  readonly key: string
  /** The value, or a stand-in that is at least as long. Null if there is none. */
  readonly value: Uint8Array | null
}

const LONGEST_INTEGER = Buffer.from(String(Number.MIN_SAFE_INTEGER))

/** A renewal changes no value, so it has no writes. @param body must be valid */
export function writesOf(kind: number, body: Uint8Array): readonly Written[] {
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
