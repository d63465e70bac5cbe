/** Checks that every range commits after a power failure from which only a majority of each configuration returns. */
import { largestMinority } from '../minority.ts'
import type { Prng } from '../prng.ts'
import type { Machine } from './machine.ts'
import { replicasText } from './missing-replica.ts'
import type { StoreNemesis } from './nemesis.ts'
import type { Stage } from './stage.ts'

/** Ends the faults, but leaves a minority of the machines down. @throws Violation */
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
    () => missingCommit(stage, world.machines),
    () => replicasText(world, ownership),
  )
}

/** All processes have restarted, so an entry of a leader's own term was committed after the power failure. */
function missingCommit({ ownership }: Stage, machines: readonly Machine[]): string | null {
  const replicas = machines.flatMap(({ up }) => up?.store?.describe().ranges ?? [])
  for (const { id, state } of ownership.living) {
    const hasCommitted = replicas.some(
      (one) => one.id === id && one.role === 'Leader' && one.lastTerm === one.term && one.applied === one.lastIndex,
    )
    if (!hasCommitted || state.state !== 'Normal') return `a commit by the live majority of ${id}`
  }
  return null
}
