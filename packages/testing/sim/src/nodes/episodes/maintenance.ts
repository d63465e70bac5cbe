/**
 * An operator who follows the tools while faults are in force. The answers are checked against what clients then get: an
 * approved stop never ends a working quorum, and `status` is not healthy while a range cannot commit.
 */
import { must } from '../../checkers/violation.ts'
import type { Machine } from '../../stores/machine.ts'
import { replicasText } from '../../stores/missing-replica.ts'
import { showFailures } from '../key-probe.ts'
import { nameOf } from '../open-node.ts'
import { LETTERS, type Rig } from '../rig.ts'
import type { Episode, EpisodeDeps } from './episode.ts'
import { addFaults } from './lasting-faults.ts'

/** Includes an election while all disks are slow. */
const WRITABLE_WITHIN_MS = 40_000
/** A range that serves within this time works. */
const WORKS_WITHIN_MS = 2_000
const DRAINED_WITHIN_MS = 3_000
const DECOMMISSIONED_WITHIN_MS = 6_000

export const checkStatus: Episode = async (deps) => {
  await setScene(deps.rig)
  const health = await deps.tools.status()
  deps.rig.world.coverage.add(health?.status === 'healthy' ? 'statusHealthy' : 'statusNotHealthy')
  if (health?.status === 'healthy') await mustServe('status', health.summary, LETTERS, deps)
}

/** Stops a node or a machine for maintenance, if the tools allow it. */
export const stopNodes: Episode = async (deps) => {
  const { rig, tools, probe } = deps
  const { prng, world } = rig
  await setScene(rig)
  const nodes = chooseNodes(rig)
  const coordinator = rig.anyUp()
  if (!coordinator) return
  const areDrained = prng.chance(0.8) && (await drain(nodes, coordinator, deps))
  // `can-stop` counts the other drained nodes of the machine as stopped, so it may be asked for each in turn.
  const groups = areDrained && prng.chance(0.8) ? nodes.map((node) => [node]) : [nodes]
  const ask = async (): Promise<'approved' | 'anyway' | 'refused'> => {
    const checks = []
    for (const group of groups) checks.push(await tools.canStop(group, coordinator))
    if (checks.every(({ reasons }) => reasons.length === 0)) return 'approved'
    return checks.every(({ hint = '' }) => hint.includes(' anyway')) ? 'anyway' : 'refused'
  }
  const changesBefore = membershipChanges(rig)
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
  await stop(nodes, rig)
  // `can-stop` takes no lock, so a balancer may have moved a voter since.
  if (membershipChanges(rig) > changesBefore) return world.coverage.add('majorityMoved')
  await mustServe('can-stop', `${verdict}: ${nodes.map(nameOf).join()}`, letters, deps)
}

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

const membershipChanges = ({ stage }: Rig): number =>
  stage.ownership.ranges.reduce((sum, { id }) => sum + stage.replicas.configurations(id).after(0).length, 0)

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

async function mustServe(tool: string, answer: string, letters: Iterable<string>, deps: EpisodeDeps): Promise<void> {
  const { world, stage } = deps.rig
  // No tool can know that a node will exit at its next read or write.
  if (world.machines.some(({ process, isFull, failures }) => process && (isFull || failures.hasPermanent))) return
  const failures = await deps.probe.failures(WRITABLE_WITHIN_MS, letters)
  must(
    tool,
    failures.size === 0,
    () => `${answer}; then ${showFailures(failures)}${replicasText(world, stage.ownership)}`,
  )
}
