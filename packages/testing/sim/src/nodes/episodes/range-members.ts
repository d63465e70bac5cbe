/** The true ranges and members of a run, for the checks that depend on who holds a majority. */
import { contains, type RangeId } from '@base-kv/base'
import type { Config, Member } from '@base-kv/raft'
import { quorumOf } from '../../raft/members.ts'
import type { Machine } from '../../stores/machine.ts'
import type { NewestRange } from '../../stores/ownership.ts'
import { machineOf } from '../../stores/store-names.ts'
import { probeKey } from '../key-probe.ts'
import type { Rig } from '../rig.ts'

/** The range that has the probed keys of a letter. */
export const rangeOfLetter = ({ stage }: Rig, letter: string): NewestRange | undefined =>
  stage.ownership.living.find(({ state }) => contains(state.boundary, Buffer.from(probeKey(letter))))

/** The configurations of a range that are or may become effective. */
export const configsOf = ({ stage }: Rig, { id, applied, state }: NewestRange): Config[] => [
  state.config,
  ...stage.replicas.configurations(id).after(applied),
]

/** Undefined if the member's disk was wiped or is corrupt, which no healing undoes. */
export function intactMachine({ world }: Rig, { store }: Member): Machine | undefined {
  const machine = world.machines[machineOf(store)]
  return machine?.store === store && !machine.mayBeCorrupt ? machine : undefined
}

/**
 * Whether those machines are a quorum for the keys of a letter. A frozen range also needs the one that is absorbing it.
 */
export function haveQuorum(rig: Rig, letter: string, counts: (machine: Machine) => boolean): boolean {
  const range = rangeOfLetter(rig, letter)
  if (!range) return false
  const mergers = rig.stage.ownership.living.filter(({ state }) => state.state === 'PreparedMerging')
  const isCounted = (member: Member): boolean => {
    const machine = intactMachine(rig, member)
    return machine !== undefined && counts(machine)
  }
  return [range, ...(range.state.state === 'WaitingForMerge' ? mergers : [])]
    .flatMap((one) => configsOf(rig, one))
    .every((config) => quorumOf(config, isCounted))
}

/** The machine whose replica leads the range in the newest term. */
export function leaderOf({ world }: Rig, id: RangeId): Machine | undefined {
  const termAt = ({ up }: Machine): number => {
    const range = up?.store?.range(id)
    return range?.isLeader ? range.driver.term : 0
  }
  return world.machines.filter((machine) => termAt(machine) > 0).sort((a, b) => termAt(b) - termAt(a))[0]
}
