/** One read of a leader's disk hangs, as on a bad sector, while its syncs and heartbeats go on. Its range must serve again. */
import { must } from '../../checkers/violation.ts'
import { replicasText } from '../../stores/missing-replica.ts'
import { probeKey, showFailures } from '../key-probe.ts'
import { type Episode, SERVES_WITHIN_MS } from './episode.ts'
import { haveQuorum, leaderOf, rangeOfLetter } from './range-members.ts'
import { healForLoad } from './sick-nodes.ts'

const KEYS = 8
const MISS_MS = 10
/** After their flush, written keys stay in the write buffer for a second. */
const COOLING_MS = 2_000

export const stalledRead: Episode = async (deps) => {
  const { rig, probe } = deps
  const { world } = rig
  using scene = await healForLoad(deps)
  const [letter] = scene.letters as [string]
  const keys = Array.from({ length: KEYS }, (_, at) => `${probeKey(letter)}/${at}`)
  const client = rig.openClient()
  const onKeys = (what: string, call: (key: string) => Promise<unknown>): Promise<unknown> =>
    rig.complete(what, () => Promise.allSettled(keys.map(call)))
  await onKeys('filling', (key) => client.put(key, 'old'))
  await rig.wait(world.plan.flushAgeMs + COOLING_MS)
  const range = rangeOfLetter(rig, letter)
  const leader = range && leaderOf(rig, range.id)
  if (!leader) return client.close()

  leader.missMs = MISS_MS
  // These show the leader that its reads are slow, so it reads the keys of the writes on the thread pool.
  await onKeys('reading', (key) => client.get(key))
  using _stall = leader.stallRead()
  await onKeys('writing', (key) => client.compareAndSet(key, { expect: 'old', value: 'new' }))
  client.close()
  if (leader.nextReadStall === null) world.coverage.add('readStalled')
  const failures = await probe.failures(SERVES_WITHIN_MS, [letter])
  must(
    'a stalled read stops no range',
    failures.size === 0 || !haveQuorum(rig, letter, (machine) => machine !== leader),
    () => `${leader.number}; ${showFailures(failures)}${replicasText(world, rig.stage.ownership)}`,
  )
  leader.missMs = world.plan.missMs ?? 0
}
