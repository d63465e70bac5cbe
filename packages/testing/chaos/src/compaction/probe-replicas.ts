/**
 * Checks followers as well as leaders while writes continue.
 *
 * A follower may lag, so each probe first reads a witness: the range's most recently written key. A replica that returns
 * a put has applied every write of its range that was acknowledged before that put began. The reads that follow are
 * checked against the model from that time on.
 */
import type { SnapshotClient } from '@base-kv/client/internal'
import { sharedClock } from '../shared-clock.ts'
import type { Checker } from './checker.ts'
import type { Model } from './model.ts'
import { getFromReplica, keysOfRange, listReplicas } from './replicas.ts'

interface ProbeDeps {
  readonly client: SnapshotClient
  readonly model: Model
  readonly checker: Pick<Checker, 'checkKey'>
}

/**
 * Reads `keys` from every available replica.
 * @returns the number of reads that were checked
 * @throws KvError
 */
export async function probeReplicas(keys: readonly string[], { client, model, checker }: ProbeDeps): Promise<number> {
  const probes = await Promise.allSettled(
    (await listReplicas(client)).map(async (replica) => {
      const witness = lastPutKey(model, keysOfRange(replica.range, model.keys))
      if (witness === undefined) return null
      const states = await getFromReplica(replica, new Set([witness, ...keysOfRange(replica.range, keys)]))
      const fromMs = model.writtenAtMs(witness, states.get(witness) ?? null)
      return fromMs === null ? null : { replica, states, period: { fromMs, toMs: sharedClock.monotonicMs() } }
    }),
  )
  const unchanged = new Set((await listReplicas(client)).map(({ identity }) => identity))
  let checked = 0
  for (const probe of probes) {
    if (probe.status === 'rejected' || probe.value === null) continue
    const { replica, states, period } = probe.value
    if (!unchanged.has(replica.identity) || !model.covers(period)) continue
    for (const [key, state] of states) checker.checkKey(`a get from the replica on ${replica.node}`, key, state, period)
    checked += states.size
  }
  return checked
}

function lastPutKey(model: Model, keys: readonly string[]): string | undefined {
  const puts = keys.map((key) => model.lastAcknowledged(key)).filter(({ version }) => version !== null)
  return puts.sort((a, b) => b.beginMs - a.beginMs)[0]?.key
}
