/** The final comparison: every key on every voter of every range, by scan and by get, against the model. */
import { toKvError } from '@base-kv/base'
import type { TemporaryCluster } from '@base-kv/cli'
import type { KvClient } from '@base-kv/client'
import { sharedClock } from '../shared-clock.ts'
import { missingToBeLevel, scanOwn, waitFor } from '../wholeness.ts'
import type { Checker } from './checker.ts'
import { type KeyState, type Model, showState } from './model.ts'
import { getFromReplica, keysOfRange, listReplicas, type Replica } from './replicas.ts'
import { decodeValue } from './values.ts'

export interface ReplicaContents {
  readonly replica: Pick<Replica, 'node' | 'range'>
  readonly scanned: ReadonlyMap<string, KeyState>
  readonly fetched: ReadonlyMap<string, KeyState>
}

interface CompareDeps {
  readonly cluster: TemporaryCluster
  readonly client: KvClient
  readonly model: Model
}

/**
 * Reads all replicas once they have caught up, and again if a balancer changed a range meanwhile. Writes must have
 * stopped. @returns the contents, or why they could not be read by `deadlineMs`
 */
export async function readAllReplicas(deadlineMs: number, deps: CompareDeps): Promise<ReplicaContents[] | string> {
  const { cluster } = deps
  for (;;) {
    let voters = 0
    const lagging = await waitFor(cluster, deadlineMs, (view) => {
      voters = view.ranges.reduce((sum, range) => sum + range.voters.length, 0)
      return missingToBeLevel(view, cluster.endpoints.length)
    })
    if (lagging !== null) return lagging
    const result = await readOnce(voters, deps).catch((thrown: unknown) => toKvError(thrown).message)
    if (typeof result !== 'string' || performance.now() > deadlineMs) return result
  }
}

async function readOnce(voters: number, { client, model }: CompareDeps): Promise<ReplicaContents[] | string> {
  const replicas = await listReplicas(client)
  if (replicas.length !== voters) return `${replicas.length} of ${voters} replicas are available`
  const contents = await Promise.all(
    replicas.map(async (replica) => ({
      replica,
      fetched: await getFromReplica(replica, keysOfRange(replica.range, model.keys)),
      scanned: await scanOwn(replica.address, replica.range, decodeValue),
    })),
  )
  const identities = (list: readonly Replica[]): string =>
    list
      .map(({ identity }) => identity)
      .sort()
      .join()
  return identities(replicas) === identities(await listReplicas(client)) ? contents : 'the ranges did not stabilize'
}

/** `stoppedMs` is when the last write returned. */
export function compareReplicas(
  contents: readonly ReplicaContents[],
  stoppedMs: number,
  { model, checker }: { readonly model: Model; readonly checker: Checker },
): void {
  const period = { fromMs: stoppedMs, toMs: sharedClock.monotonicMs() }
  const firstSeen = new Map<string, { readonly node: string; readonly state: KeyState }>()
  for (const { replica, scanned, fetched } of contents) {
    const { node, range } = replica
    const keys = keysOfRange(range, model.keys)
    checker.checkListing(`the final scan of the replica on ${node}`, scanned, period, keys)
    checker.checkListing(`the final get from the replica on ${node}`, fetched, period, keys)
    // After an unknown outcome the model allows several states, but all replicas must have the same one.
    for (const key of keys) {
      for (const state of [scanned.get(key) ?? null, fetched.get(key) ?? null]) {
        const first = firstSeen.get(key) ?? { node, state }
        firstSeen.set(key, first)
        if (first.state === state) continue
        const states = `${first.node} returned ${showState(first.state)}, ${node} returned ${showState(state)}`
        checker.report(`replicas ${key}`, `replicas of range ${range.id} differ on ${key}: ${states}`)
      }
    }
  }
}
