/** The final comparison: every key on every voter of every range, by scan and by get, against the model. */
import { toKvError } from '@base-kv/base'
import type { TemporaryCluster } from '@base-kv/cli'
import type { SnapshotClient } from '@base-kv/client/internal'
import { sharedClock } from '../shared-clock.ts'
import { type Deadline, hasPassed, whyLagging, scanOwn, waitFor } from '../health.ts'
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
  readonly client: SnapshotClient
  readonly model: Model
}

/**
 * Reads all replicas once they have caught up. A range that a balancer changes meanwhile is read again. Writes must have
 * stopped.
 * @returns the contents, or why they could not be read by the deadline
 */
export async function readAllReplicas(deadline: Deadline, deps: CompareDeps): Promise<ReplicaContents[] | string> {
  const { cluster } = deps
  const byIdentity = new Map<string, ReplicaContents>()
  for (;;) {
    let voters = 0
    const lagging = await waitFor(cluster, deadline, (view) => {
      voters = view.ranges.reduce((sum, range) => sum + range.voters.length, 0)
      return whyLagging(view, cluster.endpoints.length)
    })
    if (lagging !== null) return lagging
    let problem = 'the ranges did not stabilize'
    try {
      const replicas = await readMissing(byIdentity, deps)
      const contents = replicas.flatMap(({ identity }) => byIdentity.get(identity) ?? [])
      if (replicas.length === voters && contents.length === voters) return contents
    } catch (thrown) {
      problem = toKvError(thrown).message
    }
    if (hasPassed(deadline)) return problem
  }
}

/**
 * Adds the replicas that `byIdentity` lacks, unless they change while they are read.
 * @returns the current replicas
 */
async function readMissing(
  byIdentity: Map<string, ReplicaContents>,
  { client, model }: CompareDeps,
): Promise<Replica[]> {
  const missing = (await listReplicas(client)).filter(({ identity }) => !byIdentity.has(identity))
  const contents = await Promise.all(
    missing.map(async (replica) => ({
      replica,
      fetched: await getFromReplica(replica, keysOfRange(replica.range, model.keys)),
      scanned: await scanOwn(replica.address, replica.range, decodeValue),
    })),
  )
  const current = await listReplicas(client)
  for (const read of contents) {
    if (current.some(({ identity }) => identity === read.replica.identity)) byIdentity.set(read.replica.identity, read)
  }
  return current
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
