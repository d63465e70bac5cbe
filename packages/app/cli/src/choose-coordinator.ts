import { KvError, toKvError } from '@base-kv/base'
import type { ClusterHealth } from '@base-kv/health'
import { callAdmin } from './call-admin.ts'
import { type ClientFlags, clientOptions } from './client-options.ts'

const PROBE_TIMEOUT_MS = 5_000
const REPORT_TIMEOUT = '10s'

/**
 * Narrows the endpoints to the one that reaches the most nodes. Cluster-wide commands are used when nodes are in trouble,
 * and the first endpoint may be hung, slow, partitioned, starting or part of another cluster.
 * @throws KvError if no endpoint answers
 */
export async function chooseCoordinator(flags: ClientFlags): Promise<ClientFlags> {
  const { endpoints, timeoutMs = PROBE_TIMEOUT_MS } = await clientOptions(flags)
  const timeout = `${Math.min(timeoutMs, PROBE_TIMEOUT_MS)}ms`
  const errors: KvError[] = []
  const answers = await Promise.all(
    endpoints.map((endpoint) =>
      callAdmin<ClusterHealth & { servedBy?: string }>(
        { ...flags, endpoints: endpoint, timeout },
        { path: '/cluster/health' },
      ).then(
        ({ nodes, problems, servedBy }) => {
          // Gossip reaches a node through others, but the coordinator has to ask it directly.
          const brokenLinks = problems.filter(({ code, node }) => code === 'LinkDown' && node === servedBy).length
          const isDegraded = problems.some(({ code, node }) => code === 'NodeDegraded' && node === servedBy)
          return [{ endpoint, reach: nodes.filter(({ state }) => state === 'up').length - brokenLinks, isDegraded }]
        },
        (thrown: unknown) => {
          errors.push(toKvError(thrown))
          return []
        },
      ),
    ),
  )
  const [best] = answers.flat().sort((a, b) => b.reach - a.reach || Number(a.isDegraded) - Number(b.isDegraded))
  if (best) return { ...flags, endpoints: best.endpoint }
  throw errors.find(({ retry }) => !retry) ?? errors[0]
}

/** A node's health report; null if it gives none. */
export const healthAt = (coordinator: Partial<ClientFlags>): Promise<ClusterHealth | null> =>
  callAdmin<ClusterHealth>({ ...coordinator, timeout: REPORT_TIMEOUT }, { path: '/cluster/health' }).catch(() => null)

/** Whether the coordinator failed or timed out before it answered. */
const isUnanswered = (thrown: unknown): boolean =>
  ['Unreachable', 'OutcomeUnknown', 'DeadlineExceeded'].includes(toKvError(thrown).code)

/** For an idempotent command. Other errors than a missing answer are returned as they are. */
export function withRepeatHint(thrown: unknown): unknown {
  if (!isUnanswered(thrown)) return thrown
  const { code, message } = toKvError(thrown)
  return new KvError(code, message, { hint: 'repeat the command; that is safe, and completes it', cause: thrown })
}
