import { v1 } from '@base-kv/protocol'
import type { AdminNode } from './admin-node.ts'
import { ADMIN_PATH } from './admin-service.ts'

/** A node that hangs must not hold the answer up. */
const PATIENCE_MS = 1_000

/** What all other nodes that answer in time say to a GET of `path`. */
export async function askOthers<Json>(node: Pick<AdminNode, 'others'>, path: string): Promise<Json[]> {
  const request = v1.AdminRequest.encode({ method: 'GET', path }).finish()
  const answers = await Promise.allSettled(
    node.others().map(async (channel) => {
      const { status, body } = v1.AdminReply.decode(
        await channel.unary(ADMIN_PATH, request, { deadlineMs: PATIENCE_MS }),
      )
      return status === 200 ? [JSON.parse(Buffer.from(body).toString()) as Json] : []
    }),
  )
  return answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []))
}
