/**
 * Makes some nodes of a healed cluster sick, a majority too, and compares what a steady load gets with what the cluster could
 * give and with what `status` says. A probe that retries would hide a range that serves only now and then.
 */
import type { RangeId } from '@base-kv/base'
import type { ClusterHealth } from '@base-kv/health'
import { must } from '../../checkers/violation.ts'
import type { Machine } from '../../stores/machine.ts'
import { replicasText } from '../../stores/missing-replica.ts'
import { startIfDown } from '../../stores/nemesis.ts'
import { LETTERS, type Rig } from '../rig.ts'
import { isPrompt, type LoadRequest, REQUEST_TIMEOUT_MS, showResults, type SteadyLoad } from '../steady-load.ts'
import { type Episode, type EpisodeDeps, SERVES_WITHIN_MS } from './episode.ts'
import { haveQuorum, leaderOf, rangeOfLetter } from './range-members.ts'

const SICKNESSES = ['crash', 'crash', 'crash', 'debt', 'debt', 'dataHang', 'dataHang', 'logHang'] as const
/** A node that is `returning` has been down for long enough to need snapshots, which reach it slowly. */
type Sickness = (typeof SICKNESSES)[number] | 'returning'

const KINDS = ['slowLinks', 'hangAndLostLeader', 'majorityInDebt', 'majorityInDebt', 'any'] as const
const KINDS_WHILE_RETURNING = ['crashedFollower', 'crashedFollower', 'crashedFollower', 'any'] as const

const LETTERS_LOADED = 3
/** More than a short log keeps. */
const MISSED_WRITES = 12
/** A range serves if all its puts of this period were prompt. */
const SERVING_FOR_MS = 4_000
/** After this long without a successful put, `status` must report an outage. */
export const OUTAGE_AFTER_MS = 8_000
/** A range that cannot serve is watched for this long, which lets a stuck leader give way. */
const WATCHED_MS = 16_000
const HANG_NOTICED_MS = 7_000
const STATUS_GAP_MS = 4_000

interface Scene {
  readonly letters: readonly string[]
  readonly sick: ReadonlyMap<Machine, Sickness>
  /** Every link takes longer than Raft's timeouts allow, so leaders come and go. */
  readonly areLinksSlow: boolean
  readonly beganMs: number
}

export const sickNodes: Episode = async (deps) => {
  const { rig } = deps
  using healed = await healForLoad(deps)
  const { letters } = healed
  const sick = await sendAway(letters, deps)
  using load = deps.load(letters)
  const kind = rig.prng.pick(sick.size > 0 ? KINDS_WHILE_RETURNING : KINDS)
  const areLinksSlow = kind === 'slowLinks'
  if (areLinksSlow) slowAllLinks(rig)
  else if (kind === 'hangAndLostLeader') await hangAndLoseLeader(sick, letters, rig)
  else if (kind === 'majorityInDebt') indebtMajority(sick, letters, rig)
  else if (kind === 'crashedFollower') crashFollower(sick, letters, rig)
  else await sickenSome(sick, rig)
  await watch({ letters, sick, areLinksSlow, beganMs: rig.world.heap.now }, load, deps)
}

/**
 * Ends all faults and all other load, and chooses letters that are served. Disposing of the result ends the episode's own faults,
 * of which the nemesis does not know.
 */
export async function healForLoad(deps: EpisodeDeps): Promise<Disposable & { readonly letters: readonly string[] }> {
  const { world, prng, nemesis, stage } = deps.rig
  const idle = deps.idle()
  nemesis.heal(world.machines)
  world.network.healthy = new Set(world.machines.map(({ number }) => number))
  const letters = prng.shuffled(Array.from(LETTERS)).slice(0, LETTERS_LOADED)
  const failures = await deps.probe.failures(SERVES_WITHIN_MS, letters)
  must('a healed cluster serves', failures.size === 0, () => replicasText(world, stage.ownership))
  const end = (): void => {
    nemesis.heal(world.machines)
    world.network.healthy = new Set()
    idle[Symbol.dispose]()
  }
  return { letters, [Symbol.dispose]: end }
}

/** Often takes a minority down while the ranges are written to, and starts it again. */
async function sendAway(letters: readonly string[], { rig, probe }: EpisodeDeps): Promise<Map<Machine, Sickness>> {
  const { prng, machines, world, nemesis } = rig
  const minority = (Math.min(machines.length, world.plan.votersPerRange ?? 3) - 1) >> 1
  const away = prng.shuffled(machines).slice(0, prng.pick([0, 0, minority > 1 ? minority : 0, minority, minority]))
  if (away.length === 0) return new Map()
  for (const machine of away) machine.crash('away')
  for (let left = MISSED_WRITES; left > 0; left--) if ((await probe.failures(2_000, letters)).size > 0) break
  await rig.wait(Math.min(world.plan.flushAgeMs, 1_000) + world.plan.raft.electionTimeoutMs)
  for (const machine of away) {
    nemesis.inject('slowSnapshots', machine)
    startIfDown(machine)
  }
  await rig.wait(2_000)
  return new Map(away.map((machine) => [machine, 'returning']))
}

function sicken(machine: Machine, sickness: (typeof SICKNESSES)[number], sick: Map<Machine, Sickness>, rig: Rig): void {
  sick.set(machine, sickness)
  rig.world.trace.add('sick', machine.number, sickness)
  if (sickness === 'crash') machine.crash('kill')
  else if (sickness === 'debt') rig.nemesis.inject('debt', machine)
  else machine[sickness === 'dataHang' ? 'data' : 'log'].hold()
}

async function sickenSome(sick: Map<Machine, Sickness>, rig: Rig): Promise<void> {
  const { prng } = rig
  const others = prng.shuffled(rig.machines.filter((machine) => !sick.has(machine)))
  const victims = others.slice(0, sick.size > 0 ? 1 : prng.pick([1, 2, 2]))
  for (const machine of victims) {
    sicken(machine, prng.pick(SICKNESSES), sick, rig)
    if (machine !== victims.at(-1)) await rig.wait(prng.pick([0, HANG_NOTICED_MS]))
  }
}

/** Independent choices rarely make an election depend on a node whose hang has been noticed. */
async function hangAndLoseLeader(sick: Map<Machine, Sickness>, letters: readonly string[], rig: Rig): Promise<void> {
  sicken(rig.prng.pick(rig.machines), rig.prng.pick(['dataHang', 'dataHang', 'logHang'] as const), sick, rig)
  await rig.wait(HANG_NOTICED_MS)
  const range = rangeOfLetter(rig, rig.prng.pick(letters))
  const leader = range && leaderOf(rig, range.id)
  if (leader && !sick.has(leader)) sicken(leader, 'crash', sick, rig)
}

/** The running voters of the range that has the letter, and its leader. */
function votersOf(letter: string, rig: Rig): { readonly voters: Machine[]; readonly leader: Machine | undefined } {
  const range = rangeOfLetter(rig, letter)
  const isVoter = ({ up, store }: Machine): boolean =>
    up !== null && range?.state.config.voters.some((voter) => voter.store === store) === true
  return { voters: rig.prng.shuffled(rig.machines.filter(isVoter)), leader: range && leaderOf(rig, range.id) }
}

/** The pacer refuses writes only if the quorum needs a voter in debt. */
function indebtMajority(sick: Map<Machine, Sickness>, letters: readonly string[], rig: Rig): void {
  const { voters } = votersOf(rig.prng.pick(letters), rig)
  for (const machine of voters.slice(voters.length >> 1)) sicken(machine, 'debt', sick, rig)
}

/** The leader's quorum then depends on the voters that are still catching up. */
function crashFollower(sick: Map<Machine, Sickness>, letters: readonly string[], rig: Rig): void {
  const { voters, leader } = votersOf(rig.prng.pick(letters), rig)
  const follower = voters.find((machine) => machine !== leader && !sick.has(machine))
  if (follower) sicken(follower, 'crash', sick, rig)
}

function slowAllLinks({ nemesis, prng, world }: Rig): void {
  const delayMs = prng.pick([300, 500, 700])
  world.trace.add('all links are slow', delayMs)
  for (const [from, to] of nemesis.pairs()) world.network.degrade(from, to, { delayMs })
}

async function watch(scene: Scene, load: SteadyLoad, deps: EpisodeDeps): Promise<void> {
  const { rig } = deps
  const { heap, coverage } = rig.world
  const { letters, beganMs } = scene
  const report = (letter: string, requests: readonly LoadRequest[]) => (): string => {
    const sick = [...scene.sick].map(([{ number }, sickness]) => `${number}: ${sickness}`).join(', ')
    return `${sick}; ${letter}: ${showResults(requests)}${replicasText(rig.world, rig.stage.ownership)}`
  }
  const readable = letters.filter((letter) => hasSoundLeader(rig, scene, letter))
  const rangesBefore = new Set(rig.stage.ownership.living.map(({ id }) => id))
  // The leader of a new right half serves no read before it has committed an entry.
  const couldRead = (letter: string): boolean => {
    const range = rangeOfLetter(rig, letter)
    if (range && !rangesBefore.has(range.id)) return couldWrite(rig, scene, letter)
    return haveQuorum(rig, letter, ({ up }) => up !== null)
  }
  const serves = (letter: string): boolean =>
    load.requests(letter, 'put', heap.now - SERVING_FOR_MS).every((put) => isPrompt(put, heap.now))
  const waiting = new Set(letters)
  while (waiting.size > 0) {
    await rig.wait(STATUS_GAP_MS)
    await checkStatus(scene, load, deps)
    for (const letter of waiting) {
      const isDue = heap.now - beganMs >= (couldWrite(rig, scene, letter) ? SERVES_WITHIN_MS : WATCHED_MS)
      if (isDue || serves(letter)) waiting.delete(letter)
      const isHarmed = isDue && couldWrite(rig, scene, letter) && !serves(letter)
      must('sick nodes harm no others', !isHarmed, report(letter, load.requests(letter, 'put', beganMs)))
    }
  }
  for (const letter of readable.filter(couldRead)) {
    const gets = load.requests(letter, 'get', beganMs)
    if (load.requests(letter, 'put', beganMs).some(({ failure }) => failure)) coverage.add('readWithoutCommits')
    must('a leader keeps serving reads', !gets.some(({ failure }) => failure), report(letter, gets))
  }
}

/**
 * Whether a healthy voter has a quorum. A voter whose applied data hangs still acknowledges entries of a range that it has on
 * disk, which the right half of a later split is not.
 */
function couldWrite(rig: Rig, { sick, areLinksSlow }: Scene, letter: string): boolean {
  const range = rangeOfLetter(rig, letter)
  if (areLinksSlow || !range) return false
  if (haveQuorum(rig, letter, (machine) => !sick.has(machine))) return true
  const replicaAt = ({ up }: Machine) => up?.store?.range(range.id)?.describe()
  const healthy = rig.machines.filter((machine) => !sick.has(machine)).flatMap((machine) => replicaAt(machine) ?? [])
  const logStart = Math.max(...healthy.map(({ snapshotIndex }) => snapshotIndex), 1)
  const canAppend = (machine: Machine): boolean =>
    (replicaAt(machine)?.lastIndex ?? 0) >= logStart && hasOnDisk(machine, range.id)
  const acknowledges = (machine: Machine): boolean =>
    !sick.has(machine) || (sick.get(machine) === 'dataHang' && canAppend(machine))
  const hasHealthyVoter = rig.machines.some(
    (machine) => !sick.has(machine) && range.state.config.voters.some(({ store }) => store === machine.store),
  )
  return range.state.state === 'Normal' && hasHealthyVoter && haveQuorum(rig, letter, acknowledges)
}

/** The right half of a split begins at index 1, before it is flushed. */
const hasOnDisk = ({ up }: Machine, range: RangeId): boolean =>
  up?.storage?.data.has(range) === true && up.storage.data.flushedApplied(range) > 1

/** Whether the range has a healthy leader that serves reads, and a running quorum to confirm them. */
function hasSoundLeader(rig: Rig, { sick, areLinksSlow }: Scene, letter: string): boolean {
  const range = rangeOfLetter(rig, letter)
  const leader = range && leaderOf(rig, range.id)
  if (areLinksSlow || !leader || sick.has(leader) || range.state.state !== 'Normal') return false
  const replica = leader.up?.store?.range(range.id)
  const hasCommitted = leader.up?.storage?.data.range(range.id).record.applied.term === replica?.driver.term
  // A voter whose log hangs cannot store a new term, and must not answer in it before.
  // One whose data hangs answers nothing for a new right half, which it cannot flush.
  const confirms = (machine: Machine): boolean =>
    machine.up !== null &&
    sick.get(machine) !== 'logHang' &&
    (sick.get(machine) !== 'dataHang' || hasOnDisk(machine, range.id))
  return hasCommitted && !replica?.admin.transferring && haveQuorum(rig, letter, confirms)
}

async function checkStatus({ letters }: Scene, load: SteadyLoad, { rig, tools }: EpisodeDeps): Promise<void> {
  const { heap, coverage } = rig.world
  const askedMs = heap.now
  const health = await tools.status()
  if (!health) return
  const say = (text: string) => (): string =>
    `${text}, but status is ${health.summary}${replicasText(rig.world, rig.stage.ownership)}`
  for (const letter of letters) {
    const puts = letters
      .filter((other) => rangeOfLetter(rig, other)?.id === rangeOfLetter(rig, letter)?.id)
      .flatMap((other) => load.requests(other, 'put', askedMs - OUTAGE_AFTER_MS - REQUEST_TIMEOUT_MS))
    const isOutage =
      puts.some(({ beganMs }) => beganMs <= askedMs - OUTAGE_AFTER_MS) &&
      puts.every(({ failure, endedMs }) => failure || endedMs === Infinity || endedMs < askedMs - OUTAGE_AFTER_MS)
    if (isOutage) coverage.add('statusInOutage')
    must('status', !isOutage || health.status === 'unavailable', say(`no put of ${letter} succeeds`))
    const recent = puts.filter(({ beganMs }) => beganMs >= askedMs - SERVING_FOR_MS)
    const isFailing = recent.some(({ failure, endedMs }) => failure && endedMs >= askedMs)
    must('status', !isFailing || health.status !== 'healthy', say(`puts of ${letter} fail`))
    const isServing = recent.every((put) => put.endedMs < Infinity && isPrompt(put, heap.now))
    must('status', !isServing || !isReportedDown(rig, health, letter), say(`every put of ${letter} succeeds`))
  }
}

const isReportedDown = (rig: Rig, { problems }: ClusterHealth, letter: string): boolean =>
  problems.some(({ severity, range }) => severity === 'critical' && range === rangeOfLetter(rig, letter)?.id)
