/** One call to the first endpoint that answers: what a command shows "as this endpoint sees it", or has it change. */
import { KvError, toKvError } from '@base-kv/base'
import { type ClientFlags, clientOptions } from './client-options.ts'

export interface EndpointCall {
  readonly path: string
  readonly request: Uint8Array
  /** Then no second endpoint is asked once the first may have done it. */
  readonly isChange?: boolean
}

/**
 * @throws KvError Unreachable when none answers in time; what an endpoint itself answers; OutcomeUnknown or DeadlineExceeded when
 * a change may have been made
 */
export async function askEndpoint(
  flags: ClientFlags,
  { path, request, isChange = false }: EndpointCall,
): Promise<Buffer> {
  const { endpoints, timeoutMs = 5_000, tls, token } = await clientOptions(flags)
  const { openChannel } = await import('@base-kv/rpc')
  const untilMs = performance.now() + timeoutMs
  // A stopped process takes the call and never answers: the next endpoint must have its turn in time.
  const shareMs = Math.floor(timeoutMs / endpoints.length)
  const failures: string[] = []
  for (const endpoint of endpoints) {
    const channel = openChannel(endpoint, { ...(tls && { tls }), ...(token && { token }) })
    // A node may need seconds to have a change taken by a second one.
    const deadlineMs = Math.max(1, isChange ? Math.round(untilMs - performance.now()) : shareMs)
    try {
      return await channel.unary(path, request, { deadlineMs })
    } catch (thrown) {
      const error = toKvError(thrown)
      const isOver = isChange && error.applied === 'unknown'
      if (isOver || !['Unreachable', 'DeadlineExceeded', 'OutcomeUnknown', 'TryLater'].includes(error.code)) throw error
      failures.push(`${endpoint}: ${error.message}`)
    } finally {
      channel.close()
    }
  }
  throw new KvError('Unreachable', `no node is reachable (${failures.join('; ')})`, {
    hint: 'is the cluster up? check a local one with `base-kv cluster status`, or set --endpoints',
  })
}
