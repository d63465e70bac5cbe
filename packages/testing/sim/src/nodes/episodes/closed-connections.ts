/**
 * Closes connections in a healed cluster, by resetting them or by killing a leader, and counts the elections. Followers cannot
 * always tell the two apart, so the rule that replaces a dead leader at once must also leave a living one mostly undisturbed.
 */
import type { RangeId } from '@base-kv/base'
import type { Member } from '@base-kv/raft'
import type { Range } from '@base-kv/range'
import { must } from '../../checkers/violation.ts'
import type { Machine } from '../../stores/machine.ts'
import { replicasText } from '../../stores/missing-replica.ts'
import { startIfDown } from '../../stores/nemesis.ts'
import type { Rig } from '../rig.ts'
import type { Episode } from './episode.ts'
import { intactMachine, leaderOf } from './range-members.ts'
import { healForLoad } from './sick-nodes.ts'

/** Long enough for every link to reconnect after the faults. */
const SETTLED_AFTER_MS = 4_000
const REFUSED_MS = 50
/** Includes an election timeout after a vote that failed. */
const WATCHED_MS = 2_500
/** Less than the election timeout minus a heartbeat interval, so that no timer can have caused the election. */
const ELECTED_WITHIN_MS = 350

/** A range whose members all follow one leader. */
interface Watched {
  readonly id: RangeId
  readonly leader: Machine
  /** The terms in which it has had a leader. */
  readonly terms: Set<number>
  /** The highest term of any replica, which a split vote raises too. */
  lastTerm: number
}

export const closeConnections: Episode = async (deps) => {
  const { rig } = deps
  const { prng, world, wiring, machines } = rig
  using scene = await healForLoad(deps)
  using _load = prng.chance(0.7) ? deps.load(scene.letters) : null
  await rig.wait(SETTLED_AFTER_MS)
  const report = (text: string) => (): string => `${text}${replicasText(world, rig.stage.ownership)}`

  for (const scope of prng.shuffled(['link', 'node', 'all'] as const).slice(0, 2)) {
    const ranges = settledRanges(rig)
    const node = prng.chance(0.7) ? (ranges[0]?.leader ?? prng.pick(machines)) : prng.pick(machines)
    const others = prng.shuffled(machines.filter((machine) => machine !== node))
    const links = (scope === 'all' ? machines : [node]).flatMap((one) =>
      (scope === 'link' ? others.slice(0, 1) : others).map((other) => [one.number, other.number] as const),
    )
    // If the new connections are refused for a moment too, the followers take the leader for dead.
    const isRefused = prng.chance(0.7)
    const refuse = (isOn: boolean): void => {
      for (const [one, other] of links) {
        world.network.refuseConnections(one, other, isOn)
        world.network.refuseConnections(other, one, isOn)
      }
    }
    world.trace.add('reset', scope, node.number, isRefused ? 'refused' : 'accepted')
    refuse(isRefused)
    world.heap.after(REFUSED_MS, () => refuse(false))
    for (const link of links) wiring.resetLink(...link)
    for (const { id, terms, lastTerm, leader } of await watch(ranges, WATCHED_MS, rig)) {
      const elections = lastTerm - Math.min(...terms)
      const mayChange = isRefused && (scope === 'all' || (scope === 'node' && leader === node))
      must('one election per reset', elections <= 1, report(`${scope} of ${node.number}: ${id}`))
      must('a majority loses a leader', mayChange || elections === 0, report(`${scope} of ${node.number}: ${id}`))
      if (scope === 'link' && leader === node) world.coverage.add('leaderKeptLeading')
    }
  }

  const ranges = settledRanges(rig)
  const victim = ranges[0]?.leader
  if (!victim) return
  victim.crash('kill')
  for (const { id, terms, leader } of await watch(ranges, ELECTED_WITHIN_MS, rig)) {
    if (leader !== victim) continue
    must('a dead leader is replaced at once', terms.size > 1, report(`${victim.number}: ${id}`))
    world.coverage.add('electedAtOnce')
  }
  startIfDown(victim)
}

/** Balancers keep working, and their transfers, moves and merges cause elections too. */
const isChanging = (range: Range): boolean =>
  range.admin.transferring || range.isFrozen || range.driver.config.nextVoters.length > 0

function settledRanges(rig: Rig): Watched[] {
  return rig.prng.shuffled(rig.stage.ownership.living).flatMap(({ id }): Watched[] => {
    const leader = leaderOf(rig, id)
    const led = leader?.up?.store?.range(id)
    if (!leader || !led || isChanging(led)) return []
    const { config, term } = led.driver
    const follows = (voter: Member): boolean => {
      const replica = intactMachine(rig, voter)?.up?.store?.range(id)
      return replica?.leader === leader.store && !replica.driver.snapshots.isPulling
    }
    return config.voters.length >= 3 && config.voters.every(follows)
      ? [{ id, leader, terms: new Set([term]), lastTerm: term }]
      : []
  })
}

/**
 * Records the terms.
 * @returns the ranges that nothing else has changed meanwhile
 */
async function watch(ranges: readonly Watched[], forMs: number, rig: Rig): Promise<Watched[]> {
  const undisturbed = new Set(ranges)
  await rig.wait(forMs, () => {
    for (const range of undisturbed) {
      for (const { up } of rig.machines) {
        // Reading `store` switches to the clock of that process, so each replica must be used before the next is read.
        const replica = up?.store?.range(range.id)
        range.lastTerm = Math.max(range.lastTerm, replica?.driver.term ?? 0)
        if (!replica?.isLeader) continue
        range.terms.add(replica.driver.term)
        if (isChanging(replica)) undisturbed.delete(range)
      }
    }
    return false
  })
  return [...undisturbed]
}
