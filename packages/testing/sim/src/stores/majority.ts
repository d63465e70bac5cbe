/** Checks that every range commits after a power failure from which only a majority of each configuration returns. */
import { SERVING_LEVEL } from '@base-kv/landscape'
import { configVoters } from '@base-kv/raft'
import { largestMinority } from '../minority.ts'
import type { Prng } from '../prng.ts'
import { replicasText } from './missing-replica.ts'
import type { StoreNemesis } from './nemesis.ts'
import type { Stage } from './stage.ts'

/**
 * Ends the faults, but leaves a minority of the machines down.
 * @throws Violation
 */
export async function commitWithMajority(stage: Stage, nemesis: StoreNemesis, prng: Prng): Promise<void> {
  const { world, ownership, replicas } = stage
  // This also ends the membership changes in progress, which could otherwise promote a store that stays down.
  for (const machine of world.machines) machine.crash('power failure')
  const configs = ownership.living.flatMap(({ id, applied, state }) => [
    state.config,
    ...replicas.configurations(id).after(applied),
  ])
  const down = largestMinority(prng.shuffled(world.machines), configs, (one, { store }) => one.store === store)
  world.trace.add('stay down', ...down.map(({ number }) => number))
  nemesis.stop(down)
  await stage.recover(
    () => missingCommit(stage),
    () => replicasText(world, ownership),
  )
}

/** All processes have restarted, so an entry of a leader's own term was committed after the power failure. */
function missingCommit({ world, ownership }: Stage): string | null {
  const stores = world.machines.flatMap(({ up }) => up?.store?.describe() ?? [])
  if (stores.length < world.machines.filter(({ process }) => process).length) return 'a machine that serves'
  for (const { id, state } of ownership.serving) {
    const voters = configVoters(state.config).map(({ store }) => store)
    const replicas = stores
      .filter((store) => voters.includes(store.id))
      .flatMap(({ ranges }) => ranges.filter((range) => range.id === id && range.lastIndex > 0))
    const hasCommitted = replicas.some(
      ({ role, term, lastTerm, applied, lastIndex }) => role === 'Leader' && lastTerm === term && applied === lastIndex,
    )
    if (!hasCommitted || state.state !== 'Normal') return `a commit by the live majority of ${id}`
    if (state.level < SERVING_LEVEL) return `the upgrade of ${id} by its live majority`
  }
  return ownership.hasGap ? 'the end of a merge' : null
}
