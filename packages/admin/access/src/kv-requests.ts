/** The keys that each request of the KV service touches. Requests are decoded as the service decodes them. */
import { v1 } from '@base-kv/protocol'
import type { User } from './user.ts'

/** @throws if the request cannot be decoded */
export type KeyCheck = (user: User, store: string, request: Uint8Array) => boolean

const writesKey =
  (type: { decode(request: Uint8Array): { readonly key: Uint8Array } }): KeyCheck =>
  (user, store, request) =>
    user.hasKey('write', store, type.decode(request).key)

export function allowsTxn(user: User, store: string, txn: v1.TxnRequest.$Properties): boolean {
  const mayRead = (key: Uint8Array | null | undefined): boolean => user.hasKey('read', store, key)
  const mayWrite = (key: Uint8Array | null | undefined): boolean => user.hasKey('write', store, key)
  return (
    (txn.checks ?? []).every(
      ({ key, span }) =>
        ((span && !key?.length) || mayRead(key)) && (!span || user.hasSpan('read', store, span.span ?? {})),
    ) &&
    (txn.gets ?? []).every(mayRead) &&
    [...(txn.writes ?? []), ...(txn.otherwise ?? [])].every(
      ({ key, lease, increment, putKeepTtl }) =>
        (((increment || putKeepTtl) && !key?.length) || mayWrite(key)) &&
        (!increment || mayWrite(increment.key)) &&
        (!putKeepTtl || mayWrite(putKeepTtl.key)) &&
        (!lease || mayRead(lease.key)),
    )
  )
}

/** By the name of the RPC, with a lower-case initial. That is also the name of its field in a pipeline operation. */
export const keyChecks = {
  get: (user, store, request) => user.hasKey('read', store, v1.GetRequest.decode(request).key),
  scan: (user, store, request) => user.hasSpan('read', store, v1.ScanRequest.decode(request)),
  openSnapshot: (user, store, request) =>
    user.hasSpan('read', store, v1.OpenSnapshotRequest.decode(request).span ?? {}),
  readSnapshot: (user, store, request) =>
    user.hasSpan('read', store, v1.ReadSnapshotRequest.decode(request).scan ?? {}),
  count: (user, store, request) => user.hasSpan('read', store, v1.KeySpan.decode(request)),
  watch: (user, store, request) => user.hasSpan('read', store, v1.WatchRequest.decode(request).span ?? {}),
  put: writesKey(v1.PutRequest),
  delete: writesKey(v1.DeleteRequest),
  compareAndSet: writesKey(v1.CompareAndSetRequest),
  renew: writesKey(v1.KeyAt),
  increment: writesKey(v1.IncrementRequest),
  awaitLock: writesKey(v1.AwaitLockRequest),
  awaitTurn(user, store, request) {
    const { key, span } = v1.AwaitLockRequest.decode(request)
    return user.hasKey('write', store, key) && (!span || user.hasSpan('write', store, span))
  },
  batch: (user, store, request) =>
    v1.BatchRequest.decode(request).ops.every((op) =>
      [op.put, op.delete, op.increment].every((write) => !write || user.hasKey('write', store, write.key)),
    ),
  remove: (user, store, request) =>
    v1.RemoveRequest.decode(request).keys.every(({ key }) => user.hasKey('write', store, key)),
  deleteRange(user, store, request) {
    const span = v1.DeleteRangeRequest.decode(request)
    return user.hasSpan('write', store, span.all ? {} : span)
  },
  txn: (user, store, request) => allowsTxn(user, store, v1.TxnRequest.decode(request)),
} as const satisfies Record<string, KeyCheck>

/** Only a pipeline has this operation. Its body is opaque and may name any key of the store. */
const call: KeyCheck = (user, store, request) =>
  user.has(v1.CallRequest.decode(request).write ? 'write' : 'read', store)

const checksByField: ReadonlyMap<string, KeyCheck> = new Map(Object.entries({ ...keyChecks, call }))

/** Checks every request in a pipeline operation. A kind of request without a check is denied. */
export function allowsOperation(user: User, store: string, op: v1.RawPipelineOp.$Properties): boolean {
  for (const field of Object.keys(op)) {
    const request = (op as Record<string, unknown>)[field]
    if (ArrayBuffer.isView(request) && !checksByField.get(field)?.(user, store, request as Uint8Array)) return false
  }
  return true
}
