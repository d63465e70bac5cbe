/**
 * A transaction that only gets keys of one range runs as a linearizable read. As a command it would be logged and synced, and
 * every replica would read every key. Whatever the read cannot answer at one instant is left to the command.
 */
import { v1 } from '@base-kv/protocol'
import type { Gateway, GatewayReply, GatewayRequest } from '@base-kv/server'
import { KvQuery } from '../kv-commands.ts'
import { toSpan } from '../spans.ts'
import { extentOf, type RoutedTxn, type Txn } from './txn.ts'

const onlyGets = ({ checks, spans, writes, otherwise }: Txn): boolean =>
  checks.length + spans.length + writes.length + otherwise.length === 0

/** A request with an ID is logged, because its repeat must get the first response. */
export function mayRunAsRead(gateway: Gateway, request: GatewayRequest, { txn, turn }: RoutedTxn): boolean {
  if (request.requestId || turn || !onlyGets(txn)) return false
  const range = toSpan(gateway.likelyBoundaryOf(request.store, request.key))
  return (extentOf(txn)?.end ?? '') <= range.end
}

/** @param runAsCommand is called instead of `reply` if the range declines, or its leader runs release 0.8.0 */
export function runAsRead(
  gateway: Gateway,
  request: GatewayRequest,
  reply: GatewayReply,
  runAsCommand: () => void,
): void {
  const read = { ...request, write: false, kind: KvQuery.txnGets, consistency: v1.Consistency.LINEARIZABLE }
  gateway.execute(read, (error, response) => {
    if (error ? error.reason === 'unknownKind' : !response?.length) runAsCommand()
    else reply(error, response)
  })
}
