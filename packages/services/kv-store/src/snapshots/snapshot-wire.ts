/** The names of snapshots, and the messages and errors that their stores share. */
import { KvError, parseStoreId, type StoreId } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { Gateway, GatewayRequest } from '@base-kv/server'
import { keyBytes } from '@base-kv/storage'
import { EMPTY, KV_STORE } from '../kv-commands.ts'
import { toKey } from '../spans.ts'
import type { Decision, TxnId } from '../txn/txn-table.ts'

/** What a client passes to read a snapshot: its ID, and one of its stores, which knows the others. */
export const snapshotName = (id: string, store: StoreId): string => `${id}.${store}`

/** @throws KvError BadRequest */
export function parseSnapshotName(name: string): { readonly id: string; readonly store: StoreId } {
  const [, id, text = ''] = /^([\da-f-]{36})\.(.{36})$/.exec(name) ?? []
  const store = parseStoreId(text)
  if (id && store) return { id, store }
  throw new KvError('BadRequest', 'the snapshot ID is malformed', { hint: 'pass the ID of an open snapshot unchanged' })
}

export const txnIdToWire = ({ home, attempt }: TxnId): v1.TxnId.$Properties => ({ home: keyBytes(home), attempt })

export const toTxnId = (id: v1.TxnId.$Properties | null | undefined): TxnId => ({
  home: toKey(id?.home),
  attempt: id?.attempt ?? 0,
})

/** Without its spans. */
export const decisionToWire = ({ id, revision, succeeded }: Decision): v1.TxnDecision.$Properties => ({
  id: txnIdToWire(id),
  revision,
  succeeded,
})

export const toDecision = ({ id, revision, succeeded }: v1.TxnDecision.$Properties): Decision => ({
  id: toTxnId(id),
  revision: revision ?? 0,
  succeeded: succeeded ?? false,
  spans: [],
})

export const noRoom = (why: string): KvError =>
  new KvError('TryLater', `there is no room for another snapshot: ${why}`, {
    hint: 'close the snapshots that are no longer needed',
  })

/**
 * Sends a query to one store, which may be this node's. It is never sent twice.
 * @throws KvError
 */
export function askStore(
  gateway: Gateway,
  store: StoreId,
  kind: number,
  body: Uint8Array,
  consumer?: GatewayRequest['consumer'],
): Promise<Uint8Array> {
  const request = {
    store: KV_STORE,
    key: EMPTY,
    write: false,
    kind,
    consistency: v1.Consistency.STALE,
    body,
    ...(consumer && { consumer }),
  }
  return new Promise((resolve, reject) => {
    gateway.queryAt(store, request, (error, reply = EMPTY) => (error ? reject(error) : resolve(reply)))
  })
}
