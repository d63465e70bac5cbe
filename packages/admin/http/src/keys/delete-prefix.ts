/** `DELETE /kv/PREFIX?recurse`. */
import { DEFAULT_STORE } from '../endpoint.ts'
import { intervalOf } from './interval.ts'
import type { KeyRequest } from './key-route.ts'
import { badRequest } from './parameters.ts'

/**
 * Not atomic. It ignores an `Idempotency-Key`, which a proxy may add to every request.
 * @throws KvError
 */
export async function deletePrefix({
  parameters,
  headers,
  reply,
  authorize,
}: KeyRequest<unknown>): Promise<{ deleted: number }> {
  const prefix = parameters.keyOrEmpty
  const all = parameters.flag('all')
  if (headers['if-match'] !== undefined || headers['if-none-match'] !== undefined)
    throw badRequest('a prefix has no revision to check', 'remove if-match and if-none-match')
  // An empty prefix is usually an unset shell variable.
  if (prefix.length === 0 && !all)
    throw badRequest('an empty prefix matches every key', 'add `all` if that is intended')
  // Otherwise `all` could become a habit, and disable the check above.
  if (prefix.length > 0 && all) throw badRequest('both a prefix and all are given', 'send one of them')
  const span = all ? {} : { prefix }
  const client = authorize((user) => user.hasSpan('write', DEFAULT_STORE, intervalOf(span)), 'large')
  // Interrupting the caller stops the deletion, as it does with the CLI.
  const closed = new AbortController()
  reply.raw.once('close', () => closed.abort())
  return { deleted: await client.deleteRange({ ...span, all }, { signal: closed.signal }) }
}
