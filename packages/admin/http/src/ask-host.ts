import { KvError, type KvErrorCode } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { AdminNode } from './admin-node.ts'
import { ADMIN_PATH } from './admin-service.ts'
import { HttpError, type Problem } from './problem.ts'

/** Longer than the time limit of a what-if projection. */
const POST_DEADLINE_MS = 25_000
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
  for (const channel of node.others()) {
    const bytes = await channel
      .unary(ADMIN_PATH, request, { deadlineMs: body ? POST_DEADLINE_MS : GET_DEADLINE_MS })
      .catch(() => null)
    const reply = bytes && v1.AdminReply.decode(bytes)
    if (!reply || reply.status >= 500) continue
    const json = JSON.parse(Buffer.from(reply.body).toString()) as Problem & { code: KvErrorCode }
    if (reply.status === 200) return json
    throw new HttpError(reply.status, json.code, json.detail, {
      ...(json.hint && { hint: json.hint }),
      ...(json.errors && { errors: json.errors }),
    })
  }
  throw new KvError('TryLater', `no node that hosts ${query.store_name} responded`)
}
