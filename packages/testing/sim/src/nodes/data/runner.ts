/** Random workloads of transactions, watch, expiry and locks on complete nodes under faults. */
import { type KvClient, openClient } from '@base-kv/client/internal'
import { DataLoad } from '@base-kv/data-load/internal'
import { must, Violation } from '../../checkers/violation.ts'
import type { Prng } from '../../prng.ts'
import { installProcessTime } from '../../process-time.ts'
import type { Runner } from '../../stores/commands.ts'
import { missingReplica, replicasText } from '../../stores/missing-replica.ts'
import { StoreNemesis } from '../../stores/nemesis.ts'
import type { Plan } from '../../stores/plan.ts'
import { Stage } from '../../stores/stage.ts'
import { Guest } from '../guest.ts'
import { nodeFaultsOf } from '../node-faults.ts'
import { openNode } from '../open-node.ts'
import { drawNodesPlan } from '../plan.ts'
import { RemoteOperator } from '../remote-operator.ts'
import { addressOf, Wiring } from '../wiring.ts'

const LETTERS = 'abcdefgh'
const TIMEOUT_MS = 180_000
const BOUNDS = { eventsMax: 3_000_000, recoveryMsMax: 12 * 60_000 }

export function dataRunner(): Runner {
  installProcessTime()
  return {
    flags: ['--data'],
    wanted: ['split', 'merge', 'transfer', 'election', 'snapshotPulled'],
    async run(seed, write) {
      const stage = new Stage(seed, write ?? null, { ...BOUNDS, draw: drawFaultyPlan })
      const run = new DataRun(stage)
      const outcome = await stage.play(() => run.load())
      return { ...outcome, operations: run.operations }
    },
  }
}

/** Short and dense: boundaries must change while transactions are in flight. */
function drawFaultyPlan(seed: number, prng: Prng): Plan {
  const plan = drawNodesPlan(seed, prng)
  const faults = new Set([...plan.faults, 'split', 'merge'] as const)
  return {
    ...plan,
    faults,
    faultyMs: 30_000,
    manageGapMs: 1_000, // Each kind of fault has its own schedule. Together they must leave time for transactions to commit.
    faultGapMs: faults.size * prng.pick([2_000, 6_000]),
    thinkMs: 150,
  }
}

class DataRun {
  operations = 0
  readonly #stage: Stage
  readonly #wiring: Wiring
  readonly #guest: Guest

  constructor(stage: Stage) {
    this.#stage = stage
    this.#wiring = new Wiring(stage.world, stage.prng.fork())
    this.#guest = new Guest(stage.world, stage.prng.fork())
  }

  async load(): Promise<number> {
    const { world, plan, prng, ownership, replicas } = this.#stage
    const { clock, random, timers } = this.#guest
    const client = await this.#start()
    const operator = new RemoteOperator(world, this.#guest, client, () => LETTERS.charAt(random.below(LETTERS.length)))
    const load = await this.#complete('starting the load', async () => {
      for (const key of ['c', 'f']) {
        await client.split({ key })
        await client.get(`${key}\0`)
      }
      operator.begin()
      const options = { name: 'sim', letters: LETTERS, pauseMs: plan.thinkMs, clockRateMax: 1 + plan.drift }
      const sleep = (delayMs: number): Promise<void> => new Promise((resolve) => timers.after(delayMs, resolve))
      return new DataLoad(options, { client, clock, random, sleep })
    })
    const check = () => must('data workload', load.violations.length === 0, () => String(load.violations[0]))
    const connections = { died() {}, reset: (from: number, to: number) => this.#wiring.reset(from, to) }
    const nemesis = new StoreNemesis(world, prng.fork(), connections, ownership, nodeFaultsOf(world, prng.fork()))
    nemesis.begin()
    for (const endMs = world.heap.now + plan.faultyMs; world.heap.now < endMs; check()) {
      await this.#stage.runUntil(world.heap.now + 2_000)
    }
    nemesis.stop()
    operator.stop()
    await this.#complete('stopping the load', () => load.stop())
    const recovery = await this.#stage.recover(
      () => missingReplica(world, ownership),
      () => replicasText(world, ownership),
    )
    await this.#complete('the final checks', () => load.verify())
    this.operations = load.operations
    check()
    await replicas.compare(world.machines)
    return recovery
  }

  async #start(): Promise<KvClient> {
    const { world, plan, ownership } = this.#stage
    for (let number = 0; number < plan.stores; number++) {
      const machine = this.#stage.addMachine(number, {
        open: (process) => openNode(process, this.#wiring, 'kv.store'),
        ended: (process) => this.#wiring.ended(process),
      })
      world.heap.after(number, () => machine.start())
    }
    this.#wiring.begin()
    await this.#stage.until(TIMEOUT_MS, () =>
      ownership.serving.some(({ state }) => state.confirmed && state.level >= 2),
    )
    const endpoints = world.machines.map(({ number }) => addressOf(number))
    return openClient(
      { endpoints, timeoutMs: 20_000, unreachablePatienceMs: 20_000 },
      this.#guest.clientDeps(this.#wiring),
    )
  }

  /** Runs `work` in the client process, and the simulation until it ends. */
  async #complete<T>(what: string, work: () => Promise<T>): Promise<T> {
    const results: PromiseSettledResult<T>[] = []
    this.#guest.begin(() => void Promise.allSettled([work()]).then((settled) => results.push(...settled)))
    await this.#stage.until(TIMEOUT_MS, () => results.length > 0, `${what}: timed out`)
    const [result] = results
    if (result?.status === 'fulfilled') return result.value
    throw new Violation('data scenario', `${what}: ${String(result?.reason)}`)
  }
}
