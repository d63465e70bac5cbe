/** Runs the scripted scenarios of reads, transactions, watch, expiry and maintenance from the command line. */
import { assert } from '@base-kv/base'
import { Violation } from '../../checkers/violation.ts'
import { explain } from '../../explain.ts'
import type { Mutant } from '../../mutants.ts'
import { noBalancers, startNodes } from '../../scripted/node-cluster.ts'
import { Simulation } from '../../scripted/simulation.ts'
import type { Runner } from '../../stores/commands.ts'
import type { Outcome } from '../../stores/stage.ts'
import { coordinationScenarios } from './coordination-scenarios.ts'
import { expiryScenarios } from './expiry-scenarios.ts'
import { followerReadScenarios } from './follower-read-scenarios.ts'
import { idempotencyScenarios } from './idempotency-scenarios.ts'
import { isolationScenarios } from './isolation-scenarios.ts'
import { lockScenarios } from './lock-scenarios.ts'
import { prepareScenarios } from './prepare-scenarios.ts'
import { readScenarios } from './read-scenarios.ts'
import { recreateScenarios } from './recreate-scenarios.ts'
import type { Scenario } from './scenario-steps.ts'
import { snapshotScenarios } from './snapshot-scenarios.ts'
import { spanScenarios } from './span-scenarios.ts'
import { stopScenarios } from './stop-scenarios.ts'
import { txnScenarios } from './txn-scenarios.ts'
import { waitScenarios } from './wait-scenarios.ts'
import { watchBoundaryScenarios } from './watch-boundary-scenarios.ts'
import { watchFairnessScenarios } from './watch-fairness-scenarios.ts'
import { watchLivenessScenarios } from './watch-liveness-scenarios.ts'
import { watchScenarios } from './watch-scenarios.ts'

const TIMEOUT_MS = 180_000

export const dataScenarios = Object.entries({
  ...txnScenarios,
  ...watchScenarios,
  ...expiryScenarios,
  ...prepareScenarios,
  ...readScenarios,
  ...followerReadScenarios,
  ...recreateScenarios,
  ...watchLivenessScenarios,
  ...coordinationScenarios,
  ...stopScenarios,
  ...watchBoundaryScenarios,
  ...snapshotScenarios,
  ...lockScenarios,
  ...watchFairnessScenarios,
  ...waitScenarios,
  ...isolationScenarios,
  ...spanScenarios,
  ...idempotencyScenarios,
})

/** Call it inside a simulation. */
export async function playScenario(scenario: Scenario): Promise<void> {
  setTimeout(() => {
    throw new Violation('progress', 'the scenario timed out')
  }, TIMEOUT_MS)
  const cluster = await startNodes(3, { settings: noBalancers })
  const [first, second, third] = cluster.nodes
  assert(first !== undefined && second !== undefined && third !== undefined, 'the cluster has three nodes')
  await scenario(cluster, [first, second, third])
  await cluster.stage.replicas.compare(cluster.stage.world.machines)
}

/** Runs a mutant's scenario with every seed. Without a mutant, seed 1 runs the first scenario, and so on cyclically. */
export const scenarioRunner = (mutant?: Mutant): Runner => ({
  flags: mutant ? ['--mutant', mutant.id] : ['--data-scenarios'],
  wanted: [],
  async run(seed, write) {
    const candidates = dataScenarios.filter(([name]) => !mutant || name === mutant.scenario)
    const [name, scenario] = candidates.at((seed - 1) % candidates.length) ?? []
    assert(scenario !== undefined, () => `no scenario is named "${mutant?.scenario}"`)
    const simulation = new Simulation(seed, write)
    let violation: Outcome['violation'] = null
    await simulation
      .run(() => playScenario(scenario))
      .catch((thrown: unknown) => {
        const found = explain(thrown, simulation.heap.now)
        violation = { ...found, message: `${name}: ${found.message}` }
      })
    const [stage] = simulation.stages
    assert(stage !== undefined, 'a scenario starts a cluster')
    return { ...stage.outcome(violation), seed, operations: 1 }
  },
})
