/**
 * One store run: clients and an operator work under the seed's faults, with checks after every event. Then the faults end and
 * the cluster must become healthy.
 */
import { checkLinearizability, type RegisterOperation } from '@base-kv/test-kit'
import { Violation } from '../checkers/violation.ts'
import { Client, type Records } from './client.ts'
import { KeyBook } from './key-book.ts'
import { Lists } from './lists.ts'
import { commitWithMajority } from './majority.ts'
import { StoreNemesis } from './nemesis.ts'
import { openStore } from './open-store.ts'
import { Operator } from './operator.ts'
import { Prober } from './prober.ts'
import { type Outcome, Stage, type StageOptions } from './stage.ts'
import { HealthCheck } from './health.ts'
import { Connections } from './wires.ts'
import { Prng } from '../prng.ts'
import { LowLevelStart } from './low-level.ts'

export interface StoresResult extends Outcome {
  readonly operations: number
}

/** No timeout takes minutes: a new member whose store has died is abandoned after 15 seconds. */
const RECOVERY_MS_MAX = 2 * 60_000
/** Every seed that is a multiple of this begins below the serving level. */
const LOW_LEVEL_EVERY = 4

/** @param write receives the trace, line by line */
export async function runStoresSeed(
  seed: number,
  draw: StageOptions['draw'],
  write: ((line: string) => void) | null = null,
): Promise<StoresResult> {
  const stage = new Stage(seed, write, { draw, eventsMax: 2_000_000, recoveryMsMax: RECOVERY_MS_MAX })
  const connections = new Connections(stage.world, stage.prng.fork())
  const records: Records = { book: new KeyBook(stage.plan.keys), lists: new Lists(), registers: [] }
  const outcome = await stage.play(() => live(stage, connections, records, seed))
  return { ...outcome, operations: records.registers.length + records.lists.count }
}

async function live(stage: Stage, connections: Connections, records: Records, seed: number): Promise<number> {
  const { world, plan, prng, ownership } = stage
  const { machines, heap, trace } = world
  for (let number = 0; number < plan.stores; number++) stage.addMachine(number, { open: openStore })
  const lowLevel = seed % LOW_LEVEL_EVERY === 0 ? new LowLevelStart(world, new Prng(seed)) : null
  const nemesis = new StoreNemesis(world, prng.fork(), connections, ownership)
  const operator = new Operator(world, prng.fork(), records.book)
  if (plan.chunkGapMs) world.delegatedCopyBegan = (range) => heap.after(1, () => operator.reshape(range))
  connections.begin()
  for (const machine of machines) machine.start()
  await stage.until(20 * plan.raft.electionTimeoutMs, () => machines.every(({ up }) => up))
  const firstVoters = machines.slice(0, plan.voters).map(({ store }) => store)
  void machines[0]?.up?.store?.bootstrap(firstVoters)
  // Messages are lost already, and of two voters the second may need many attempts to pull its first snapshot.
  await stage.until(200 * plan.raft.electionTimeoutMs, () => ownership.serving.some(({ state }) => state.confirmed))
  await stage.until(100 * plan.raft.electionTimeoutMs, () => operator.hasSplitInto(plan.rangesAtFirst))
  const clients = Array.from(
    { length: plan.clients },
    (_, number) => new Client(world, `c${number}`, prng.fork(), records),
  )
  for (const client of clients) client.begin()
  nemesis.begin()
  operator.begin()
  if (!plan.majorityFirst) lowLevel?.stopDuringFaults()
  const prober = new Prober(world, prng.fork(), records)
  prober.begin()
  await stage.runUntil(heap.now + plan.faultyMs)
  trace.add('calm')
  for (const client of clients) client.stop()
  prober.stop()
  operator.stop()
  if (plan.majorityFirst) {
    lowLevel?.stop()
    await commitWithMajority(stage, nemesis, prng.fork())
  }
  nemesis.stop()
  const whole = new HealthCheck(world, ownership, records, prng.fork())
  const recovery = await stage.recover(
    () => whole.missing(),
    () => whole.text,
  )
  await stage.replicas.compare(machines)
  for (const client of clients) client.giveUp()
  mustBeLinearizable(records.registers)
  return recovery
}

/** @throws Violation */
export function mustBeLinearizable(operations: readonly RegisterOperation[]): void {
  const { flaws, undecided } = checkLinearizability(operations)
  const [violation] = flaws
  if (violation !== undefined) throw new Violation('linearizable', violation)
  if (undecided.length > 0) throw new Violation('linearizable', `too much at once to decide: ${undecided.join(', ')}`)
}
