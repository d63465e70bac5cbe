/**
 * When a started cluster is ready: every node answers, each range has a leader and all its replicas, and every node has heard
 * of the leaders: whoever asks one of them now gets the whole picture.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError, toKvError } from '@base-kv/base'
import { type ClusterView, clusterView, openClient } from '@base-kv/client'
import { callAdmin } from '../call-admin.ts'
import { clientCredentials } from '../security/client-credentials.ts'
import { Patience, PATIENCE_MS } from './patience.ts'

const POLL_MS = 50

export interface ReadinessOptions {
  readonly endpoints: readonly string[]
  /** Throws when waiting has no sense any more, for example since a process ended. */
  check(): void
  /** Hears how far it is when it takes long. */
  say?(text: string): void
}

/** @throws KvError TryLater when nothing comes nearer any more */
export async function untilReady({ endpoints, check, say = () => {} }: ReadinessOptions): Promise<ClusterView> {
  const patience = new Patience(say)
  let last = 'no node is reachable yet'
  while (!patience.isOver()) {
    check()
    const view = await lookAt(endpoints, LOOK_MS).catch((thrown: unknown) => {
      last = toKvError(thrown).message
      return undefined
    })
    if (view) {
      const { up, ready } = progressOf(view)
      const isServing = up === endpoints.length && ready > 0 && ready === view.ranges.length
      if (isServing && (await areReady(endpoints, view))) {
        for (const warning of await lowDiskWarnings(endpoints)) say(`warning: ${warning}\n`)
        return view
      }
      last = isServing ? 'some nodes fail GET /readyz?strict' : view.health
      patience.reached(
        up + ready,
        `${up} of ${endpoints.length} nodes reachable, ${ready} of ${view.ranges.length} ranges ready`,
      )
    }
    await sleep(POLL_MS)
  }
  const reasons = [last, ...(await lowDiskWarnings(endpoints))].join('; ')
  throw new KvError(
    'TryLater',
    `the cluster is not ready and has made no progress for ${PATIENCE_MS / 1_000} s: ${reasons}`,
    {
      hint: 'see `base-kv cluster status` and `base-kv cluster logs n1`',
    },
  )
}

async function lowDiskWarnings(endpoints: readonly string[]): Promise<string[]> {
  const client = openClient({
    endpoints,
    timeoutMs: LOOK_MS,
    unreachablePatienceMs: 0,
    ...(await clientCredentials({})),
  })
  const picture = await client.describe().catch(() => undefined)
  client.close()
  return (picture?.nodes ?? []).flatMap(({ store }) =>
    store?.lowSpace
      ? `${store.node} is low on disk space (storage.diskFreeBytesMin), so it rejects writes and large snapshots`
      : [],
  )
}

/** Thousands of ranges take a while to be told. */
const LOOK_MS = 10_000

/** A client of its own each time: one that could not dial waits before it tries again. */
export async function lookAt(endpoints: readonly string[], timeoutMs = 1_000): Promise<ClusterView> {
  const client = openClient({ endpoints, timeoutMs, unreachablePatienceMs: 0, ...(await clientCredentials({})) })
  try {
    return clusterView(await client.describe({ timeoutMs }))
  } finally {
    client.close()
  }
}

/**
 * A range is ready when every voter has heard of a leader's entry. One whose store no node has is not waited for: a node that
 * was wiped is another store, and what it held is given to it or to others later.
 */
function progressOf({ nodes, ranges }: ClusterView): { readonly up: number; readonly ready: number } {
  const up = nodes.filter((node) => node.state === 'up')
  const stores = new Set(up.map(({ store }) => store))
  const ready = ranges.filter(
    ({ leader, voters, votersUp, replicas }) =>
      leader !== null &&
      votersUp === voters.filter(({ store }) => stores.has(store)).length &&
      replicas.every((replica) => replica.appliedIndex > 0),
  )
  return { up: up.length, ready: ready.length }
}

/** Strict readiness, except that a new or wiped node need not have its replicas: the balancers may be disabled. */
async function areReady(endpoints: readonly string[], { nodes, ranges }: ClusterView): Promise<boolean> {
  const needsBalancers =
    ranges.some(({ voters, votersUp }) => votersUp < voters.length) || nodes.some((node) => node.appliedIndex === null)
  const answers = endpoints.map((one) =>
    callAdmin({ endpoints: one }, { path: '/readyz', query: { strict: '' } }).then(
      () => true,
      (thrown: unknown) => needsBalancers && /^waiting for \d+ replicas/.test(toKvError(thrown).message),
    ),
  )
  return !(await Promise.all(answers)).includes(false)
}
