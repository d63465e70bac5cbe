import { KvError, type KvErrorCode, receivedReason, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { RpcChannel } from '@base-kv/rpc'
import { WHAT_IF_MAX_MS } from '@base-kv/control'
import type { AdminNode } from './admin-node.ts'
import { ADMIN_PATH } from './admin-service.ts'
import { HttpError, type Problem } from './problem.ts'

const POST_DEADLINE_MS = WHAT_IF_MAX_MS + 5_000
const GET_DEADLINE_MS = 3_000

/**
 * Forwards a read to the other nodes, one at a time, until one that hosts the service answers.
 * @throws KvError that node's error, or TryLater if none answers
 */
export async function askHost(
  node: AdminNode,
  path: string,
  query: { store_name: string; range?: string },
  body?: object,
): Promise<unknown> {
  const request = v1.AdminRequest.encode({
    method: body ? 'POST' : 'GET',
    path: `${path}?${new URLSearchParams(query)}&local`,
    ...(body && { body: Buffer.from(JSON.stringify(body)) }),
  }).finish()
  for await (const channel of body ? responding(node.others()) : node.others()) {
    const bytes = await channel
      .unary(ADMIN_PATH, request, { deadlineMs: body ? POST_DEADLINE_MS : GET_DEADLINE_MS })
      .catch((thrown: unknown) => {
        // The caller has no time left for a second simulation.
        if (body && toKvError(thrown).code === 'DeadlineExceeded') throw thrown
        return null
      })
    const reply = bytes && v1.AdminReply.decode(bytes)
    if (!reply || reply.status >= 500) continue
    const json = JSON.parse(Buffer.from(reply.body).toString()) as Problem & { code: KvErrorCode }
    if (reply.status === 200) return json
    throw new HttpError(reply.status, json.code, json.detail, {
      ...(json.hint && { hint: json.hint }),
      reason: receivedReason(json.reason),
      ...(json.errors && { errors: json.errors }),
    })
  }
  throw new KvError('TryLater', `no node that hosts ${query.store_name} responded`)
}

/** The channels in the order in which their nodes answer a probe, so that a stalled node uses up none of a long deadline. */
async function* responding(channels: readonly RpcChannel[]): AsyncGenerator<RpcChannel> {
  const request = v1.AdminRequest.encode({ method: 'GET', path: '/healthz' }).finish()
  const probes = new Map(
    channels.map((channel) => {
      const probe = channel.unary(ADMIN_PATH, request, { deadlineMs: GET_DEADLINE_MS })
      return [
        channel,
        probe.then(
          () => ({ channel, isLive: true }),
          () => ({ channel, isLive: false }),
        ),
      ]
    }),
  )
  while (probes.size > 0) {
    const { channel, isLive } = await Promise.race(probes.values())
    probes.delete(channel)
    if (isLive) yield channel
  }
}
