/**
 * A range recognises the repeat of a write only when it applies it. An ended lease, a failed prepare, a lock or a full disk
 * can refuse the repeat before that, so the node then looks its request ID up. See docs/internals/exactly-once.md.
 */
import { isSearch, KvError } from '@base-kv/base'
import { needsPlainSearch } from '@base-kv/rpc'
import type { Gateway, GatewayReply, GatewayRequest } from '@base-kv/server'
import { KvCommand } from './kv-commands.ts'
import { toKey } from './spans.ts'
import { encodeDecision, uncommitted } from './txn/txn-table.ts'

/** Wraps the callback of a write, so that it gets the response to an earlier attempt in place of a refusal. */
export function preferringRecorded(gateway: Gateway, request: GatewayRequest, reply: GatewayReply): GatewayReply {
  const { requestId } = request
  if (!requestId?.isRetry) return reply
  return (error, response, position) => {
    // An error with a position comes from apply. A caller with a `seen` repeats a temporary refusal by itself.
    if (error?.applied !== 'no' || position !== undefined || (error.retry && !isSearch(requestId.seen)))
      reply(error, response, position)
    else lookUp(gateway, request, error, reply)
  }
}

/**
 * Sends the request ID with the decision of a transaction that does not exist. Every leader logs that command. Apply
 * returns the recorded response if there is one, and otherwise rejects the command, which changes and records nothing.
 */
function lookUp(gateway: Gateway, request: GatewayRequest, refusal: KvError, reply: GatewayReply): void {
  const body = encodeDecision(uncommitted({ home: toKey(request.key), attempt: 0 }))
  // The rejection is a TryLater, which the gateway would repeat for as long as it may wait.
  const lookup = { ...request, kind: KvCommand.decide, body, maxWaitMs: 1, isInternal: true }
  gateway.execute(lookup, (error, response, position) => {
    if (!error) return reply(null, response, position)
    if (error.reason === 'transactionAborted' || error.reason === 'belowHorizon') return reply(refusal)
    const isForSender = error.applied === 'unknown' || needsPlainSearch(request.requestId?.seen ?? 0, error, position)
    if (isForSender && position !== undefined) return reply(error, undefined, position)
    // A node without the service, or a leader of release 0.8.0 at level 1, cannot look anything up.
    const isUnsupported = error.code === 'NotFound' || error.code === 'Unimplemented'
    if (refusal.retry || isUnsupported || error.code === refusal.code) return reply(refusal)
    const code = error.retry ? 'TryLater' : 'OutcomeUnknown'
    reply(new KvError(code, `${refusal.message}; the response to an earlier attempt is unavailable: ${error.message}`))
  })
}
