import { v1 } from '@base-kv/protocol'
import type { AdminNode } from './admin-node.ts'
import { ADMIN_PATH } from './admin-service.ts'

/** A node that hangs must not hold the answer up. */
const TIMEOUT_MS = 1_000

/** Sends a GET of `path` to all other nodes, and returns the responses that arrive in time. */
export async function askOthers<Json>(node: Pick<AdminNode, 'others'>, path: string): Promise<Json[]> {
  const request = v1.AdminRequest.encode({ method: 'GET', path }).finish()
  const answers = await Promise.allSettled(
    node.others().map(async (channel) => {
      const { status, body } = v1.AdminReply.decode(
        await channel.unary(ADMIN_PATH, request, { deadlineMs: TIMEOUT_MS }),
      )
      return status === 200 ? [JSON.parse(Buffer.from(body).toString()) as Json] : []
    }),
  )
  return answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []))
}
