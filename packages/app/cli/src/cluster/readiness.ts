/**
 * A cluster is ready when every node responds, every range has a leader and all its voters, and every node knows the
 * leaders, so that any node gives a complete view.
 */
import { KvError, toKvError } from '@base-kv/base'
import { type ClusterDescription, openClient } from '@base-kv/client/internal'
import { type ClusterView, clusterView } from '@base-kv/health'
import { callAdmin } from '../call-admin.ts'
import { clusterHealth } from '../cluster-health.ts'
import { poll } from '../poll.ts'
import { clientCredentials } from '../security/client-credentials.ts'
import { asTyped } from '../program-name.ts'
import { StallTimer, STALL_TIMEOUT_MS } from './stall-timer.ts'

const POLL_MS = 50

export interface ReadinessOptions {
  readonly endpoints: readonly string[]
  /** Throws if waiting is pointless, for example because a process exited. */
  check(): void
  /** What a node that is still starting is doing, if one says so. */
  starting?(): string | undefined
  /** Receives progress messages during a long wait. */
  say?(text: string): void
}

/** @throws KvError TryLater if progress stalls */
export async function untilReady({
  endpoints,
  check,
  starting,
  say = () => {},
}: ReadinessOptions): Promise<ClusterView> {
  const stall = new StallTimer(say)
  let last = 'no node is reachable yet'
  const probe = async (): Promise<ClusterView | 'stalled' | undefined> => {
    if (stall.isOver()) return 'stalled'
    check()
    const progress = starting?.()
    if (progress) stall.continues(progress)
    const view = await fetchView(endpoints, DESCRIBE_TIMEOUT_MS).catch((thrown: unknown) => {
      last = toKvError(thrown).message
      return undefined
    })
    if (view) {
      const { up, ready } = progressOf(view)
      const isServing = up === endpoints.length && ready > 0 && ready === view.ranges.length
      const answers = isServing ? await Promise.all(endpoints.map((one) => readinessOf(one, view))) : []
      if (isServing && !answers.includes('waiting')) {
        for (const [at, endpoint] of endpoints.entries()) {
          if (answers[at] !== 'decommissioned') continue
          const name = view.nodes.find(({ address }) => address === endpoint)?.node ?? endpoint
          say(
            asTyped(
              `warning: ${name} is decommissioned; see \`base-kv cluster remove ${name}\` and \`base-kv node undrain ${name}\`\n`,
            ),
          )
        }
        for (const warning of await lowDiskWarnings(endpoints)) say(`warning: ${warning}\n`)
        return view
      }
      last = isServing ? 'some nodes fail GET /readyz?strict' : view.health
      const isCounting = ready > 0 && ready < view.ranges.length
      const ranges = isCounting ? `, ${ready} of ${view.ranges.length} ranges of kv.store ready` : ''
      stall.reached(up + ready, `${up} of ${endpoints.length} nodes reachable${ranges}`)
    }
    return undefined
  }
  const outcome = await poll(probe, { intervalMs: POLL_MS })
  if (outcome && outcome !== 'stalled') return outcome
  const report = await clusterHealth({ endpoints: endpoints.join() }).catch(() => undefined)
  const outage = report?.health.problems.find(({ severity }) => severity === 'critical')
  const reasons = [outage?.message ?? last, ...(await lowDiskWarnings(endpoints))].join('; ')
  throw new KvError(
    'TryLater',
    `the cluster is not ready and has made no progress for ${STALL_TIMEOUT_MS / 1_000} s: ${reasons}`,
    {
      hint: outage?.hint ?? 'see `base-kv cluster status` and `base-kv cluster logs n1`',
    },
  )
}

async function lowDiskWarnings(endpoints: readonly string[]): Promise<string[]> {
  const description = await describe(endpoints, DESCRIBE_TIMEOUT_MS).catch(() => undefined)
  return (description?.nodes ?? []).flatMap(({ store }) =>
    store?.lowSpace
      ? `${store.node} is low on disk space (storage.diskFreeBytesMin, storage.diskFreePercentMin), so it rejects writes and large snapshots`
      : [],
  )
}

/** Describing thousands of ranges takes a while. */
const DESCRIBE_TIMEOUT_MS = 10_000

/** Uses a new client each time, because a reused one would back off after a failed connection. */
async function describe(endpoints: readonly string[], timeoutMs: number): Promise<ClusterDescription> {
  const client = openClient({ endpoints, timeoutMs, unreachablePatienceMs: 0, ...(await clientCredentials({})) })
  try {
    return await client.describe({ timeoutMs })
  } finally {
    client.close()
  }
}

export const fetchView = async (endpoints: readonly string[], timeoutMs = 1_000): Promise<ClusterView> =>
  clusterView(await describe(endpoints, timeoutMs))

export async function nodeAnswers({ name, rpc }: { readonly name: string; readonly rpc: string }): Promise<boolean> {
  const view = await fetchView([rpc]).catch(() => undefined)
  return view?.nodes.some(({ node, state }) => node === name && state === 'up') ?? false
}

/**
 * A range is ready when every voter has applied an entry. Voters whose store is on no node are ignored: a wiped node
 * has a new store, and the old one's replicas are replaced later.
 */
function progressOf({ nodes, ranges }: ClusterView): { readonly up: number; readonly ready: number } {
  const up = nodes.filter((node) => node.state === 'up')
  const stores = new Set(up.map(({ store }) => store))
  const ready = ranges.filter(
    ({ leader, voters, votersUp, replicas }) =>
      leader !== null &&
      votersUp === voters.filter(({ store }) => stores.has(store)).length &&
      replicas.every(({ member, appliedIndex }) => member !== 'voter' || appliedIndex > 0),
  )
  return { up: up.length, ready: ready.length }
}

/**
 * Strict readiness, except that a new or wiped node need not have its replicas: the balancers may be disabled, and a copy
 * can take minutes.
 */
async function readinessOf(
  endpoint: string,
  { nodes, ranges }: ClusterView,
): Promise<'ready' | 'waiting' | 'decommissioned'> {
  const needsBalancers =
    ranges.some(({ voters, votersUp }) => votersUp < voters.length) ||
    ranges.some(({ replicas }) => replicas.some(({ appliedIndex }) => appliedIndex === 0)) ||
    nodes.some((node) => node.appliedIndex === null)
  try {
    await callAdmin({ endpoints: endpoint }, { path: '/readyz', query: { strict: '' } })
    return 'ready'
  } catch (thrown) {
    const { reason } = toKvError(thrown)
    if (reason === 'decommissioned') return 'decommissioned'
    return needsBalancers && reason === 'replicasMissing' ? 'ready' : 'waiting'
  }
}
