/** Routes and executes the commands that clients send, as unary calls or as pipeline operations. */
import { KvError } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import type { UnaryHandler } from '@base-kv/rpc'
import type { GatewayReply, GatewayRequest } from '@base-kv/server'
import type { ClientRequest, Command, RequestDeps } from './commands/command.ts'
import { commands } from './commands/table.ts'
import { executeOnce } from './idempotent-call.ts'
import { KvCommand, refuseUnlessKvStore, tryDecode } from './kv-commands.ts'
import { preferringRecorded } from './recorded-reply.ts'
import { refuseOtherService } from './refuse-other-service.ts'
import { refuseLongRequest } from './request-readers.ts'

type ClientWrite = Command & { readonly request: ClientRequest }

const clientWrites = [...commands.values()].filter((command): command is ClientWrite => command.request !== null)

export const writeOf = (op: v1.RawPipelineOp.$Properties): ClientWrite | undefined =>
  clientWrites.find(({ request }) => op[request.operation])

export function routeWrite(
  { kind, request }: ClientWrite,
  { store, requestId = null, deadline = null }: Pick<GatewayRequest, 'store' | 'requestId' | 'deadline'>,
  body: Uint8Array,
): GatewayRequest | KvError {
  // For the plain writes, the gateway refuses an unknown store.
  const refusal =
    kind <= KvCommand.batch ? refuseOtherService(store) : (refuseUnlessKvStore(store) ?? refuseLongRequest(body))
  const key = refusal ?? tryDecode(() => request.routingKey(body))
  return key instanceof KvError ? key : { store, key, write: true, kind, consistency: 0, body, requestId, deadline }
}

export function executeWrite(
  write: ClientWrite,
  request: GatewayRequest,
  reply: GatewayReply,
  deps: RequestDeps,
): void {
  if (write.request.execute) write.request.execute(request, reply, deps)
  else deps.gateway.execute(request, preferringRecorded(deps.gateway, request, reply))
}

export function writeCalls(deps: RequestDeps): Record<string, UnaryHandler> {
  const calls: Record<string, UnaryHandler> = {}
  for (const write of clientWrites) {
    const method = write.request.operation.replace(/^./, (first) => first.toUpperCase())
    calls[`/basekv.v1.KV/${method}`] = (body, call, reply) => {
      const request = routeWrite(write, { store: call.storeName(), deadline: call }, body)
      const key = call.get('idempotency_key')
      if (request instanceof KvError) reply(request)
      else if (key === undefined) executeWrite(write, request, reply, deps)
      else
        executeOnce({ key, call, request }, reply, (identified, answer) =>
          executeWrite(write, identified, answer, deps),
        )
    }
  }
  return calls
}
