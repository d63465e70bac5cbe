/**
 * Offers a healed cluster more large writes than one of its nodes can compact. The node may slow the ranges in which it votes,
 * so that it keeps up, but no write may fail for its sake, and no other range may wait.
 */
import { limits } from '@base-kv/base'
import { impairmentLimits } from '@base-kv/landscape'
import { configVoters } from '@base-kv/raft'
import { must } from '../../checkers/violation.ts'
import { isPrompt, REQUEST_TIMEOUT_MS, showResults } from '../steady-load.ts'
import type { Episode } from './episode.ts'
import { configsOf, rangeOfLetter } from './range-members.ts'
import { healForLoad } from './sick-nodes.ts'

const LIMIT = impairmentLimits.writeLimitBytesPerSecond
/** The largest values exceed the limit by half, so this builds a backlog that is longer than a write may wait. */
const LOADED_MS = 7_500

export const slowerNode: Episode = async (deps) => {
  const { rig } = deps
  const { world, prng } = rig
  // Such a run has debt on every node already.
  if (world.plan.hasCompactionDebt) return
  using scene = await healForLoad(deps)
  const configsFor = (letter: string) => {
    const range = rangeOfLetter(rig, letter)
    return range ? configsOf(rig, range) : []
  }
  const learners = scene.letters.flatMap(configsFor).flatMap((config) => config.learners)
  const victim = rig.machines.find(({ store }) => store === learners[0]?.store) ?? prng.pick(rig.machines)
  const votesIn = (letter: string): boolean =>
    configsFor(letter).some((config) => configVoters(config).some(({ store }) => store === victim.store))
  // A balancer can make the node a voter, and remove it again, while the load runs.
  const affected = new Set(scene.letters.filter(votesIn))
  const watchVoters = (forMs: number, isDone?: () => boolean): Promise<void> =>
    rig.wait(forMs, () => {
      for (const letter of scene.letters) if (!affected.has(letter) && votesIn(letter)) affected.add(letter)
      return isDone?.() ?? false
    })
  world.trace.add('slower', victim.number)
  victim.writeLimit = LIMIT
  const load = deps.load(scene.letters, limits.valueBytesMax)
  await watchVoters(LOADED_MS)
  load[Symbol.dispose]()
  await watchVoters(REQUEST_TIMEOUT_MS, () => load.isIdle)
  for (const letter of scene.letters) {
    const puts = load.requests(letter, 'put', 0)
    const mayWait = affected.has(letter)
    const isUnharmed = puts.every((put) => (mayWait ? put.failure === null : isPrompt(put, world.heap.now)))
    must('a slower node harms no others', isUnharmed, () => `${victim.number}; ${letter}: ${showResults(puts)}`)
  }
  // Small values replace the large ones, which the slow links of later faults could not carry.
  victim.writeLimit = Infinity
  await deps.probe.failures(REQUEST_TIMEOUT_MS, scene.letters)
}
