/**
 * An operator who follows the tools while faults are in force. The answers are checked against what clients then get: an
 * approved stop never ends a working quorum, and `status` reports an outage while a range cannot commit.
 */
import type { StoreId } from '@base-kv/base'
import type { RangeDescriptor } from '@base-kv/landscape'
import { configVoters, type Member } from '@base-kv/raft'
import { must } from '../../checkers/violation.ts'
import type { Machine } from '../../stores/machine.ts'
import { replicasText } from '../../stores/missing-replica.ts'
import { type Failures, showFailures } from '../key-probe.ts'
import { nameOf } from '../open-node.ts'
import { LETTERS, type Rig } from '../rig.ts'
import type { Episode, EpisodeDeps } from './episode.ts'
import { addFaults } from './lasting-faults.ts'
import { configsOf, rangeOfLetter } from './range-members.ts'
import { OUTAGE_AFTER_MS } from './sick-nodes.ts'

/** Includes an election while all disks are slow. */
const WRITABLE_WITHIN_MS = 40_000
/** A range that serves within this time works. */
const WORKS_WITHIN_MS = 2_000
const MOVED_WITHIN_MS = 30_000
const DRAINED_WITHIN_MS = 3_000
const DECOMMISSIONED_WITHIN_MS = 6_000

export const checkStatus: Episode = async (deps) => {
  await setScene(deps.rig)
  const health = await deps.tools.status()
  deps.rig.world.coverage.add(health?.status === 'healthy' ? 'statusHealthy' : 'statusNotHealthy')
  if (health?.status === 'healthy') return mustServe('status', health.summary, LETTERS, deps)
  if (health?.status !== 'degraded') return
  // A fault can be too recent to show, so `status` is asked again if a range then fails.
  const failures = await deps.probe.failures(WRITABLE_WITHIN_MS)
  if (failures.size === 0) return
  // A range without work is not unavailable, so the requests must go on.
  using load = deps.load([...failures.keys()])
  await deps.rig.wait(OUTAGE_AFTER_MS)
  const later = await deps.tools.status()
  if (!later || later.status === 'unavailable') return
  // A range that refuses writes for lack of space is degraded by definition, and still takes reads and deletes.
  const isFull = (letter: string): boolean =>
    later.problems.some(({ code, range }) => code === 'LowDisk' && range === rangeOfLetter(deps.rig, letter)?.id)
  const unreported = new Map([...failures].filter(([letter, code]) => code !== 'NoSpace' || !isFull(letter)))
  // A range may have recovered since the probe.
  const hasServed = (letter: string, kind: 'put' | 'get'): boolean =>
    load.requests(letter, kind, 0).some(({ failure, endedMs }) => !failure && endedMs < Infinity)
  for (const letter of failures.keys())
    if (hasServed(letter, 'put') && hasServed(letter, 'get')) unreported.delete(letter)
  mustBeEmpty('status', later.summary, unreported, deps.rig)
}

/** Stops a node or a machine for maintenance, if the tools allow it. */
export const stopNodes: Episode = async (deps) => {
  const { rig, tools, probe } = deps
  const { prng, world } = rig
  const pair = prng.chance(0.5) ? await chooseSparePair(rig) : undefined
  if (!pair) await setScene(rig)
  const nodes = pair ?? chooseNodes(rig)
  const isMoving = pair !== undefined || (rig.machines.length > 3 && prng.chance(nodes.length > 1 ? 0.8 : 0.4))
  if (isMoving) await beginSlowMove(nodes, deps)
  const coordinator = rig.anyUp()
  if (!coordinator) return
  const areDrained = prng.chance(isMoving ? 0.3 : 0.8) && (await drain(nodes, coordinator, deps))
  // `can-stop` counts the other drained nodes of the machine as stopped, so it may be asked for each in turn.
  const groups = areDrained && !pair && prng.chance(0.8) ? nodes.map((node) => [node]) : [nodes]
  const ask = async (): Promise<'approved' | 'anyway' | 'refused'> => {
    const checks = []
    for (const group of groups) checks.push(await tools.canStop(group, coordinator))
    if (checks.every(({ reasons }) => reasons.length === 0)) return 'approved'
    return checks.every(({ hint = '' }) => hint.includes(' anyway')) ? 'anyway' : 'refused'
  }
  const votersBefore = announcedVoters(rig)
  if (leaderReports(rig).some(({ target }) => target)) world.coverage.add('askedDuringMove')
  let verdict = await ask()
  let letters: Iterable<string> = LETTERS
  // Neither a shortage of space nor an outage is an obstacle if the stop does not make it worse.
  if (verdict === 'anyway' || (verdict === 'approved' && world.machines.some(({ isLow }) => isLow))) {
    letters = await probe.served(WORKS_WITHIN_MS)
    verdict = await ask()
  }
  world.coverage.add(({ approved: 'stopApproved', anyway: 'stoppedAnyway', refused: 'stopRefused' } as const)[verdict])
  if (verdict === 'refused') return
  if (nodes.length > 1) world.coverage.add('machineStopped')
  const doomed = doomedMachines(rig).filter((machine) => !nodes.includes(machine))
  // The operator is in no hurry, and the moves in progress may end first.
  if (verdict === 'approved' && prng.chance(0.8)) await waitForMoves(rig)
  await stop(nodes, rig)
  // `can-stop` takes no lock. Only a drain keeps the balancers from starting a move to the nodes.
  const mayHaveMoved = (letter: string): boolean => {
    const range = rangeOfLetter(rig, letter)
    const sets = range ? configsOf(rig, range).flatMap(({ voters, nextVoters }) => [voters, nextVoters]) : []
    const isNew = (set: readonly Member[]): boolean => !votersBefore.has(nameOfSet(set.map(({ store }) => store)))
    return !areDrained && sets.some((set) => set.length > 0 && isNew(set))
  }
  await mustServe('can-stop', `${verdict}: ${nodes.map(nameOf).join()}`, letters, deps, { mayHaveMoved, doomed })
}

/** Starts to move a range to `targets` and to random other nodes, which takes as long as for a large one. */
async function beginSlowMove(targets: readonly Machine[], { rig, tools }: EpisodeDeps): Promise<void> {
  const { prng, machines, nemesis } = rig
  const range = prng.pick(rig.stage.ownership.living)
  for (const machine of machines) nemesis.inject('slowSnapshots', machine)
  const running = [...new Set([...targets.slice(0, 2), ...prng.shuffled(machines)])].filter(({ up }) => up)
  if (running.length > 0) tools.beginMove(range.id, running.slice(0, 3))
  await rig.wait(prng.between(200, 1_500))
}

async function waitForMoves(rig: Rig): Promise<void> {
  for (let leftMs = MOVED_WITHIN_MS; leftMs > 0 && leaderReports(rig).some(({ target }) => target); leftMs -= 500)
    await rig.wait(500)
}

const leaderReports = ({ machines }: Rig): RangeDescriptor[] =>
  machines.flatMap(({ up }) => up?.store?.describe().ranges ?? []).filter(({ role }) => role === 'Leader')

const nameOfSet = (stores: readonly StoreId[]): string => stores.toSorted().join()

/** The sets of voters that the ranges have now, or that their leaders are moving them to. */
const announcedVoters = (rig: Rig): Set<string> =>
  new Set(
    leaderReports(rig).flatMap(({ config, target }) =>
      [config.voters, config.nextVoters, target?.voters ?? []].map(nameOfSet),
    ),
  )

/** Removes a node or a machine permanently, if the tools allow it. */
export const decommissionNodes: Episode = async (deps) => {
  const { rig, tools, probe } = deps
  await setScene(rig)
  for (const node of chooseNodes(rig)) {
    const coordinator = rig.anyUp()
    const refusal = await tools.request('decommission', [node], coordinator)
    if (refusal) return rig.world.coverage.add('decommissionRefused')
    if (await tools.waitFor('decommissioned', node, DECOMMISSIONED_WITHIN_MS, coordinator)) return
    const letters = await probe.served(WORKS_WITHIN_MS)
    rig.world.coverage.add('decommissioned')
    node.isGone = true
    await stop([node], rig)
    await mustServe('decommission', `decommissioned ${nameOf(node)}`, letters, deps)
  }
}

/** The tools refuse nearly everything amid many faults, so most scenes have only those of one or two nodes. */
async function setScene(rig: Rig): Promise<void> {
  const { prng, world, nemesis } = rig
  if (prng.chance(0.3)) return
  nemesis.heal(world.machines)
  await rig.wait(prng.pick([500, 2_000]))
  for (const machine of prng.shuffled(world.machines).slice(0, prng.pick([0, 1, 2, 2]))) {
    if (prng.chance(0.7)) nemesis.inject(prng.pick(['crash', 'refusedConnections'] as const), machine)
    else addFaults(rig, machine)
  }
  await rig.wait(prng.between(0, 1_000))
}

/** Heals the cluster, and finds two nodes that may stop together until a move gives both of them a voter of one range. */
async function chooseSparePair(rig: Rig): Promise<Machine[] | undefined> {
  const { prng, machines, nemesis, world, stage } = rig
  if (machines.length <= 3) return undefined
  nemesis.heal(world.machines)
  await rig.wait(3_000)
  const isSpare = (pair: readonly Machine[]): boolean =>
    stage.ownership.living.every(({ state }) => {
      const { voters } = state.config
      return 2 * voters.filter(({ store }) => pair.some((node) => node.store === store)).length < voters.length
    })
  const pairs = machines.flatMap((one, at) => machines.slice(at + 1).map((other) => [one, other]))
  return prng.shuffled(pairs).find(isSpare)
}

/** One node, or all nodes of its machine. */
function chooseNodes({ machines, prng, world }: Rig): Machine[] {
  const node = prng.pick(machines)
  const names = world.plan.machineNames ?? []
  if (names.length === 0 || prng.chance(0.2)) return [node]
  return machines.filter(({ number }) => names[number] === names[node.number])
}

async function drain(nodes: readonly Machine[], coordinator: Machine, { rig, tools }: EpisodeDeps): Promise<boolean> {
  for (const group of rig.prng.chance(0.5) ? [nodes] : nodes.map((node) => [node]))
    if (await tools.request('drain', group, coordinator)) return false
  for (const node of nodes) if (await tools.waitFor('drained', node, DRAINED_WITHIN_MS, coordinator)) return false
  rig.world.coverage.add('drained')
  return true
}

/** A shutdown that takes too long ends with a kill. */
async function stop(nodes: readonly Machine[], rig: Rig): Promise<void> {
  if (rig.prng.chance(0.5)) {
    for (const node of nodes) node.stop()
    await rig.wait(WORKS_WITHIN_MS, () => nodes.every(({ process }) => !process))
  }
  for (const node of nodes) node.crash('stopped by the operator')
}

/** No tool can know that a running node will exit at its next read or write. */
const doomedMachines = ({ world }: Rig): Machine[] =>
  world.machines.filter(({ process, isFull, failures }) => process && (isFull || failures.hasPermanent))

/** `mayHaveMoved` tells whether a membership change that the tool could not know of excuses the failure of a letter. */
async function mustServe(
  tool: string,
  answer: string,
  letters: Iterable<string>,
  { rig, probe }: EpisodeDeps,
  { mayHaveMoved = (_letter: string): boolean => false, doomed = doomedMachines(rig) } = {},
): Promise<void> {
  const { coverage } = rig.world
  const failures = await probe.failures(WRITABLE_WITHIN_MS, letters)
  const isExcused = (letter: string): boolean => {
    const exited = doomed.filter(({ process }) => !process)
    const range = rangeOfLetter(rig, letter)
    const voters = range ? configsOf(rig, range).flatMap(configVoters) : []
    if (voters.some(({ store }) => exited.some((machine) => machine.store === store))) return true
    if (mayHaveMoved(letter)) coverage.add('majorityMoved')
    return mayHaveMoved(letter)
  }
  mustBeEmpty(tool, answer, new Map([...failures].filter(([letter]) => !isExcused(letter))), rig)
}

function mustBeEmpty(tool: string, answer: string, failures: Failures, { world, stage }: Rig): void {
  must(
    tool,
    failures.size === 0,
    () => `${answer}; then ${showFailures(failures)}${replicasText(world, stage.ownership)}`,
  )
}
