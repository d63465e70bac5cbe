/** `--planned`: random planned changes to a healthy cluster with small limits and short pauses. No call may fail and no leader be deposed, except as `noteFailures` says. */
import { assert } from '@base-kv/base'
import { must } from '../checkers/violation.ts'
import { explain } from '../explain.ts'
import type { Prng } from '../prng.ts'
import type { NodeCluster } from '../scripted/node-cluster.ts'
import { currentSimulation, Simulation, sleep } from '../scripted/simulation.ts'
import { chargeForRequestTables } from '../scripted/table-cost.ts'
import type { Runner } from '../stores/commands.ts'
import { drawPartSizes, requestTableOf } from '../stores/limits.ts'
import { EveryCall, LETTERS } from './every-call.ts'
import { Operator, startReady } from './operator.ts'
import { deposedLeaders, ShortPauses } from './short-pauses.ts'

const CHANGES = 12
/** One seed in this many has short pauses. */
const PAUSED_EVERY = 3

type Change = (operator: Operator, cluster: NodeCluster) => Promise<void>

const STARVED_CORE_SHARE = 0.05
/** What docs/internals/failures.md accepts of a merge on starved nodes. */
const STARVED_MERGE_FAILURE = /OutcomeUnknown.*belowHorizon|TryLater: range \w+ is being merged/

const someKey = (random: Prng): string => random.pick(Array.from(LETTERS.slice(1)))

const changes = {
  split: (operator, { random }) => operator.split(someKey(random)),
  async merge(operator, cluster) {
    const starts = (await cluster.ranges()).flatMap(({ startKey }) =>
      startKey ? Buffer.from(startKey).toString() : [],
    )
    if (starts.length > 0) await operator.merge(cluster.random.pick(starts))
  },
  move: (operator, { random }) => operator.move(someKey(random)),
  transfer: (operator, { random }) => operator.transfer(someKey(random)),
  restart: (operator, { random, running }) => operator.restart(random.pick(running), { drains: random.chance(0.5) }),
  join: (operator) => operator.add(),
  async decommission(operator, { random, running }) {
    if (running.length > 3) await operator.decommission(random.pick(running))
  },
  rollingRestart: (operator) => operator.restartAll(),
} as const satisfies Record<string, Change>

const FREQUENT = ['split', 'merge', 'move', 'transfer'] as const
const DRAWN = [...FREQUENT, ...FREQUENT, 'split', 'merge', 'restart', 'restart', 'join', 'decommission'] as const

/** @returns the number of calls */
async function play(hasPauses: boolean): Promise<number> {
  const { random } = currentSimulation().guest
  const tableWrites = random.pick([400, 800])
  const hasRollingRestart = random.chance(0.2)
  const cluster = await startReady(random.pick([3, 3, 4, 5]), {
    latencyMs: random.pick([0.5, 2, 5]),
    syncMs: random.pick([0.5, 2, 8]),
    limits: {
      ...drawPartSizes(random),
      // A small table would forget writes as old as the one that a pause has delayed, which a real one takes much longer to do.
      ...(!hasPauses && requestTableOf(tableWrites)),
      ...(random.chance(0.5) && { watchHistoryBytes: 128 * 1_024 }),
    },
  })
  const coreShare = hasPauses ? 1 : random.pick([1, 1, 0.2, STARVED_CORE_SHARE])
  using _cost = chargeForRequestTables(coreShare)
  const { coverage, trace } = cluster.stage.world
  const load = new EveryCall(cluster, { callers: random.integer(1, 2), pauseMs: random.pick([30, 100]) })
  const { latencyMs, syncMs, limits } = cluster.stage.plan
  trace.add('plan', JSON.stringify({ nodes: cluster.nodes.length, coreShare, latencyMs, syncMs, limits }))
  load.calls.onFailure = (what) => trace.add('failed', what)
  const operator = new Operator(cluster, load)
  const names: (keyof typeof changes)[] = Array.from({ length: CHANGES }, () => random.pick(DRAWN))
  if (hasRollingRestart) names[random.below(CHANGES)] = 'rollingRestart'
  for (let left = random.integer(1, 4); left > 0; left--) await changes.split(operator, cluster)
  const pauses = hasPauses ? new ShortPauses(cluster) : null
  const failures: string[] = []
  const merges: number[] = []
  const noteFailures = (change: string): void => {
    merges.push(cluster.nodes.flatMap(({ lines }) => lines).filter(({ message }) => message === 'merged').length)
    // The balancers merge ranges too, and a call can outlast the change that it met.
    const hasMerged = merges.at(-1) !== (merges.at(-3) ?? 0)
    const when = hasMerged ? `after ${change}, soon after a merge` : `after ${change}`
    const isAccepted = (failure: string): boolean =>
      hasMerged && coreShare === STARVED_CORE_SHARE && STARVED_MERGE_FAILURE.test(failure)
    for (const failure of load.calls.failures.splice(0)) if (!isAccepted(failure)) failures.push(`${when}: ${failure}`)
  }
  for (const name of names) {
    for (const letter of random.shuffled(Array.from(LETTERS)).slice(0, hasPauses ? 0 : random.pick([0, 0, 1, 3])))
      await load.age(letter, random.below(2 * tableWrites), tableWrites / 16)
    trace.add('change', name)
    coverage.add(name)
    const change = (): Promise<void> => changes[name](operator, cluster)
    // The other changes take seconds, which would be expensive to simulate under that load.
    await (FREQUENT.some((one) => one === name) ? load.whileBusy(change) : change())
    await sleep(random.gap(100))
    noteFailures(name)
  }
  await Promise.all([pauses?.stop(), load.stop()])
  noteFailures('the last change')
  await cluster.stage.replicas.compare(cluster.stage.world.machines)
  must('no call fails', failures.length === 0, () => [...new Set(failures)].join('\n'))
  const deposed = deposedLeaders(cluster)
  must('no leader is deposed', deposed.length === 0, () => deposed.join('\n'))
  return load.calls.succeeded
}

export const plannedRunner = (): Runner => ({
  flags: ['--planned'],
  wanted: Object.keys(changes) as (keyof typeof changes)[],
  async run(seed, write) {
    const simulation = new Simulation(seed, write)
    const { operations, violation } = await simulation
      .run(() => play(seed % PAUSED_EVERY === 0))
      .then(
        (calls) => ({ operations: calls, violation: null }),
        (thrown: unknown) => ({ operations: 0, violation: explain(thrown, simulation.heap.now) }),
      )
    const [stage] = simulation.stages
    assert(stage !== undefined, 'a run starts a cluster')
    return { ...stage.outcome(violation), seed, operations }
  },
})
