/**
 * Executes a unary write that has the metadata `idempotency-key`. The caller retries it, as it does any unary call. The node
 * repeats it only if it has stopped waiting for a replaced leader, whose answer might still have come.
 */
import { assert, isSearch, KvError, toKvError } from '@base-kv/base'
import { clientIdFromHex } from '@base-kv/range'
import { ANONYMOUS, type CallContext, deriveWriteId, needsPlainSearch, type UnaryReply, writeOnce } from '@base-kv/rpc'
import { type GatewayReply, type GatewayRequest, LeaderReplaced } from '@base-kv/server'
import { EMPTY } from './kv-commands.ts'

export interface IdempotentCall {
  readonly key: string
  readonly call: CallContext
  readonly request: GatewayRequest
}

/** @throws KvError BadRequest if the key is invalid */
export function executeOnce(
  { key, call, request }: IdempotentCall,
  reply: UnaryReply,
  execute: (request: GatewayRequest, reply: GatewayReply) => void,
): void {
  const owner = call.permit?.owner ?? ANONYMOUS
  // The body is not decoded, so that a node that lacks one of its fields derives the same ID.
  const id = deriveWriteId({ key, owner, head: [call.path], body: request.body })
  const client = clientIdFromHex(id.client)
  assert(client !== null, 'a derived client ID is valid')
  const send = (seen: number, mayBeApplied = false): Promise<Uint8Array | number> =>
    new Promise((resolve, reject) => {
      const requestId = { client, sequence: id.sequence, seen, isRetry: true }
      execute({ ...request, requestId }, (error, response = EMPTY, position) => {
        if (!error) resolve(response)
        else if (error instanceof LeaderReplaced) resolve(send(seen, true))
        else if (needsPlainSearch(seen, error, position)) resolve(send(0, mayBeApplied))
        // With a `seen` that was valid, the table may have evicted this very write.
        else if (error.reason === 'belowHorizon' && position !== undefined && (!mayBeApplied || isSearch(seen)))
          resolve(position)
        else if (mayBeApplied && error.applied === 'no') reject(new LeaderReplaced())
        else reject(error)
      })
    })
  writeOnce(send).then(
    (response) => reply(null, response),
    (thrown: unknown) => reply(withDoubt(toKvError(thrown))),
  )
}

/** These errors can precede the search for an earlier request. They keep their codes, on which retry policies depend. */
function withDoubt(error: KvError): KvError {
  if (!error.retry && error.code !== 'NoSpace') return error
  const message = `${error.message}; an earlier request with this idempotency key may have been applied`
  return new KvError(error.code, message, { hint: error.hint, cause: error })
}
