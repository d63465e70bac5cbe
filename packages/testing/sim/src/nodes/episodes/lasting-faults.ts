/**
 * Checks that a healthy majority suffices. It heals a majority of each range's voters and the links between them, and
 * leaves every other fault in place. Faults that end by themselves would hide a range that only waits for them to end.
 */
import { must } from '../../checkers/violation.ts'
import { largestMinority } from '../../minority.ts'
import type { Fault } from '../../stores/coverage.ts'
import type { Machine } from '../../stores/machine.ts'
import { replicasText } from '../../stores/missing-replica.ts'
import { startIfDown } from '../../stores/nemesis.ts'
import { showFailures } from '../key-probe.ts'
import type { Rig } from '../rig.ts'
import { type Episode, SERVES_WITHIN_MS } from './episode.ts'
import { configsOf, haveQuorum, intactMachine } from './range-members.ts'

/** A node outside the majority gets at most one further fault of each group, with that probability. */
const FURTHER_FAULTS: readonly (readonly [share: number, faults: readonly Fault[]])[] = [
  [0.7, ['diskHang', 'diskHang', 'degradedDisk', 'debt', 'lowDisk', 'fullDisk', 'failingCalls']],
  [0.7, ['partialCut', 'partialCut', 'oneWay', 'degradedLinks', 'degradedLinks', 'refusedConnections']],
  [0.2, ['slowSnapshots']],
  [0.15, ['pause', 'crash', 'isolate']],
]
/** A node with one of each still looks alive to some of the others, which makes it the hardest to get rid of. */
const GRAY_FAULTS: typeof FURTHER_FAULTS = [
  [1, ['diskHang', 'diskHang', 'diskHang', 'degradedDisk']],
  [1, ['partialCut', 'partialCut', 'partialCut', 'degradedLinks']],
]
const HIBERNATES_WITHIN_MS = 2_000
const RESTART_MS = 3_000

export const lastingFaults: Episode = async (deps) => {
  const { rig, probe } = deps
  const { prng, world, nemesis, stage } = rig
  {
    using idle = prng.chance(0.3) ? deps.idle() : null
    if (idle) await rig.wait(HIBERNATES_WITHIN_MS)
    const faulty = chooseFaulty(rig)
    const healthy = world.machines.filter((machine) => !faulty.includes(machine))
    world.trace.add('faults stay', ...faulty.map(({ number }) => number))
    countSituations(rig, healthy)
    const groups = prng.chance(0.4) ? GRAY_FAULTS : FURTHER_FAULTS
    for (const machine of faulty) addFaults(rig, machine, groups)
    nemesis.heal(healthy)
    world.network.healthy = new Set(healthy.map(({ number }) => number))
    if (idle) await rig.wait(prng.between(0, 2_000))
  }
  using _supervisor = restartFailing(rig)
  // The second probe meets what balancers and idle ranges have made of the faults.
  for (const stayMs of [0, ...(prng.chance(0.3) ? [prng.pick([2_000, 2_000, 12_000])] : [])]) {
    await rig.wait(stayMs)
    const all = await probe.failures(SERVES_WITHIN_MS)
    // A membership change that was in progress may have given the majority of a range to the faulty nodes.
    const isHealthy = ({ number }: Machine): boolean => world.network.healthy.has(number)
    const failures = new Map([...all].filter(([letter]) => haveQuorum(rig, letter, isHealthy)))
    if (failures.size < all.size) world.coverage.add('majorityMoved')
    must('a healthy majority serves', failures.size === 0, () => {
      const healthy = [...world.network.healthy].join()
      return `healthy: ${healthy}; ${showFailures(failures)}${replicasText(world, stage.ownership)}`
    })
  }
  world.network.healthy = new Set()
}

export function addFaults({ prng, nemesis }: Rig, machine: Machine, groups = FURTHER_FAULTS): void {
  for (const [share, faults] of groups) if (prng.chance(share)) nemesis.inject(prng.pick(faults), machine)
}

/** As many machines as every configuration that is or may become effective can spare. Leaders are preferred. */
function chooseFaulty(rig: Rig): Machine[] {
  const { world, prng } = rig
  const leads = ({ up }: Machine): number => Number([...(up?.store?.ranges ?? [])].some(({ isLeader }) => isLeader))
  const candidates = prng.shuffled(world.machines)
  if (prng.chance(0.6)) candidates.sort((a, b) => leads(b) - leads(a))
  const configs = rig.stage.ownership.living.flatMap((range) => configsOf(rig, range))
  return largestMinority(candidates, configs, (machine, member) => (intactMachine(rig, member) ?? machine) === machine)
}

function countSituations({ world }: Rig, healthy: readonly Machine[]): void {
  const replicasOf = (machines: readonly Machine[]) => machines.flatMap(({ up }) => up?.store?.describe().ranges ?? [])
  const all = replicasOf(world.machines)
  const own = replicasOf(healthy)
  const lacks = (index: 'commit' | 'snapshotIndex'): boolean =>
    own.some(({ id, lastIndex }) => all.some((other) => other.id === id && other[index] > lastIndex))
  const ranges = world.machines.flatMap(({ up }) => [...(up?.store?.ranges ?? [])])
  world.coverage.add('faultsStayed')
  if (ranges.some(({ driver }) => driver.isHibernating)) world.coverage.add('stayedWhileHibernating')
  if (lacks('commit')) world.coverage.add('stayedWhileLagging')
  if (lacks('snapshotIndex')) world.coverage.add('stayedBeforeSnapshot')
}

/** Restarts the nodes whose disks make them exit, as a service manager would. */
function restartFailing({ world }: Rig): Disposable {
  const restart = (): void => {
    for (const machine of world.machines) if (machine.isFull || machine.failures.hasPermanent) startIfDown(machine)
    event = world.heap.after(RESTART_MS, restart)
  }
  let event = world.heap.after(RESTART_MS, restart)
  return { [Symbol.dispose]: () => world.heap.cancel(event) }
}
