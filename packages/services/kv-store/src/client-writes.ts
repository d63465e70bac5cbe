/** Routes and executes the commands that clients send, as unary calls or as pipeline operations. */
import { KvError } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import type { UnaryHandler } from '@base-kv/rpc'
import type { GatewayReply, GatewayRequest } from '@base-kv/server'
import { featureLevels } from '@base-kv/range'
import { explainOldLeader } from './caller.ts'
import type { ClientRequest, Command, RequestDeps } from './commands/command.ts'
import { commands } from './commands/table.ts'
import { executeOnce } from './idempotent-call.ts'
import { refuseUnlessKvStore, tryDecode } from './kv-commands.ts'
import { preferringRecorded } from './recorded-reply.ts'
import { refuseOtherService } from './refuse-other-service.ts'
import { refuseLongRequest } from './request-readers.ts'

type ClientWrite = Command & { readonly request: ClientRequest }

const clientWrites = [...commands.values()].filter((command): command is ClientWrite => command.request !== null)

export const writeOf = (op: v1.RawPipelineOp.$Properties): ClientWrite | undefined =>
  clientWrites.find(({ request }) => op[request.operation])

export function routeWrite(
  { kind, level, request }: ClientWrite,
  { store, stamp = null, deadline = null }: Pick<GatewayRequest, 'store' | 'stamp' | 'deadline'>,
  body: Uint8Array,
): GatewayRequest | KvError {
  // For a command of level 1, the gateway refuses an unknown store.
  const refusal =
    level === featureLevels.keys ? refuseOtherService(store) : (refuseUnlessKvStore(store) ?? refuseLongRequest(body))
  const key = refusal ?? tryDecode(() => request.routingKey(body))
  return key instanceof KvError ? key : { store, key, write: true, kind, consistency: 0, body, stamp, deadline }
}

export function executeWrite(
  write: ClientWrite,
  request: GatewayRequest,
  reply: GatewayReply,
  deps: RequestDeps,
): void {
  const answer: GatewayReply =
    write.level === featureLevels.keys
      ? reply
      : (error, response, position) => reply(error && explainOldLeader(error), response, position)
  if (write.request.execute) write.request.execute(request, answer, deps)
  else deps.gateway.execute(request, preferringRecorded(deps.gateway, request, answer))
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
      else executeOnce({ key, call, request }, reply, (stamped, answer) => executeWrite(write, stamped, answer, deps))
    }
  }
  return calls
}
