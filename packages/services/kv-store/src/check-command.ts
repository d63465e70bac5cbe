/** Rejects malformed and oversized commands before they are logged. */
import { KvError, limits, needsUpgrade } from '@base-kv/base/internal'
import { v1 } from '@base-kv/protocol/internal'
import {
  batches,
  checkKey,
  checkKeysAt,
  checkValue,
  EMPTY,
  KvCommand,
  type KvLimits,
  type Sized,
  tryDecode,
} from './kv-commands.ts'
import { putSizes } from './request-readers.ts'
import { checkIncrement } from './state/increment.ts'
import { decodeIntent } from './txn/txn-table.ts'
import { checkTxn, decodeTxn } from './txn/txn.ts'

export function checkCommand(kind: number, body: Uint8Array, level: number, kvLimits: KvLimits): KvError | null {
  if (kind < KvCommand.put || kind > KvCommand.increment)
    return new KvError('BadRequest', `kv.store has no command ${kind}`)
  if (kind === KvCommand.increment && level < 3) return needsUpgrade('increment')
  if (kind > KvCommand.batch && level < 2)
    return needsUpgrade(kind === KvCommand.registerFeed ? 'watch' : 'transactions, TTLs and locks')
  return tryDecode(() => checkBody(kind, body, kvLimits))
}

/** @throws if the body cannot be decoded */
function checkBody(kind: number, body: Uint8Array, kvLimits: KvLimits): KvError | null {
  switch (kind) {
    case KvCommand.put:
      return checkPut(putSizes(body), kvLimits)
    case KvCommand.delete:
      return checkKey(v1.DeleteRequest.decode(body).key)
    case KvCommand.compareAndSet:
      return checkPut(v1.CompareAndSetRequest.decode(body), kvLimits)
    case KvCommand.batch:
      return checkBatch(batches.decode(body), kvLimits)
    case KvCommand.txn:
      // Apply also reads this body as a LeaderTime.
      v1.LeaderTime.decode(body)
      return checkTxn(decodeTxn(kind, body).txn, body.length, kvLimits)
    case KvCommand.renew:
      v1.LeaderTime.decode(body)
      return checkKeysAt([v1.KeyAt.decode(body)])
    case KvCommand.increment:
      return checkIncrement(body)
    case KvCommand.remove:
    case KvCommand.expire:
      return checkKeysAt(v1.RemoveRequest.decode(body).keys)
    // Nodes build the remaining commands from validated requests, so they only have to decode.
    case KvCommand.prepare:
      decodeIntent(body)
      return null
    case KvCommand.registerFeed:
    case KvCommand.dropFeed:
      v1.WatchFeed.decode(body)
      return null
    default:
      v1.TxnDecision.decode(body)
      return null
  }
}

const checkPut = ({ key, value }: { readonly key: Sized; readonly value: Sized }, kvLimits: KvLimits): KvError | null =>
  checkKey(key) ?? checkValue(value, kvLimits)

function checkBatch({ ops = [] }: v1.BatchRequest.$Properties, kvLimits: KvLimits): KvError | null {
  if (!ops || ops.length === 0) {
    return new KvError('BadRequest', 'the batch is empty', { hint: 'give at least one put or delete' })
  }
  if (ops.length > limits.batchOpsMax) {
    return new KvError('BadRequest', `the batch has ${ops.length} operations, the limit is ${limits.batchOpsMax}`)
  }
  for (const op of ops) {
    const key = op.put?.key ?? op.delete?.key ?? EMPTY
    const bad = op.put || op.delete ? checkKey(key) : new KvError('BadRequest', 'a batch operation is empty')
    if (bad) return bad
    const badValue = op.put?.value ? checkValue(op.put.value, kvLimits) : null
    if (badValue) return badValue
  }
  return null
}
