/** The workloads of complete nodes. Each runner redirects Node's timers to the simulated processes. */
import { UsageError } from '../options.ts'
import type { Prng } from '../prng.ts'
import { installProcessTime } from '../process-time.ts'
import type { Runner } from '../stores/commands.ts'
import { backlogs, type Counted, degradations, nodeFaults, nodeSituations, storeFaults } from '../stores/coverage.ts'
import type { Plan } from '../stores/plan.ts'
import { type BrokerStore, brokerStores } from './brokers/broker-load.ts'
import { drawLongPlan, drawNodesPlan, drawsNever } from './plan.ts'
import { episodeNames, type NodesMode, runNodesSeed } from './run.ts'
import { brokers, dataApi, registers } from './workload.ts'

const EVERY_FAULT: readonly Counted[] = [
  ...storeFaults.filter((fault) => !drawsNever.has(fault)),
  ...nodeFaults,
  ...degradations,
  'election',
  'snapshotPulled',
  'replicaCreated',
  'replicaRemoved',
  'crashedWhileOpening',
  'poisoned',
  'replicasCompared',
]

function runnerOf(flag: string, wanted: readonly Counted[], modeOf: (seed: number) => NodesMode): Runner {
  installProcessTime()
  return { flags: [flag], wanted, run: (seed, write) => runNodesSeed(seed, modeOf(seed), write) }
}

/** @param name of the episode that ends every run; by default the seed chooses one */
export function nodesRunner(name?: string): Runner {
  const episode = episodeNames.find((one) => one === name)
  if (episode !== name) throw new UsageError(`unknown episode ${name}; choose from ${episodeNames.join(', ')}`)
  const runner = runnerOf('--nodes', [...EVERY_FAULT, ...backlogs, ...nodeSituations], () => ({
    draw: (seed, prng) => drawNodesPlan(seed, prng, episode && Number(episode === 'lostMajority')),
    service: 'kv.store',
    workload: registers,
    hasEpisodes: true,
    ...(episode && episode !== 'lostMajority' && { episode }),
  }))
  return episode ? { ...runner, flags: [...runner.flags, '--episode', episode] } : runner
}

/** @param service for all seeds; by default it depends on the seed */
export const brokersRunner = (service?: BrokerStore): Runner =>
  runnerOf('--brokers', EVERY_FAULT, (seed) => ({
    draw: drawBrokersPlan,
    service: service ?? (brokerStores[seed % brokerStores.length] as BrokerStore),
    workload: brokers,
    hasEpisodes: false,
  }))

export const dataRunner = (): Runner =>
  runnerOf('--data', ['split', 'merge', 'transfer', 'election', 'snapshotPulled'], () => ({
    draw: drawDataPlan,
    service: 'kv.store',
    workload: dataApi,
    hasEpisodes: false,
  }))

/** As for `--data`, with fewer changes of boundaries, because a step of a model can take many requests. */
const drawBrokersPlan = (seed: number, prng: Prng): Plan => ({
  ...drawDataPlan(seed, prng),
  faultyMs: 60_000,
  manageGapMs: 4_000,
})

/** Short and dense: boundaries must change while transactions are in flight. */
function drawDataPlan(seed: number, prng: Prng): Plan {
  const plan = drawLongPlan(seed, prng)
  const faults = new Set([...plan.faults, 'split', 'merge'] as const)
  return {
    ...plan,
    faults,
    faultyMs: 30_000,
    manageGapMs: 1_000,
    // Each kind of fault has its own schedule. Together they must leave time for transactions to commit.
    faultGapMs: faults.size * prng.pick([2_000, 6_000]),
    thinkMs: 150,
  }
}
