/**
 * One run of complete nodes, real above their sockets and disks, with the real client library. The nodes discover each other,
 * bootstrap and balance under faults. Then the faults end and the cluster must heal itself.
 */
import { openBrokerState } from '@base-kv/broker-state/internal'
import { type KvClient, openClient } from '@base-kv/client/internal'
import { type RegisterLoad, startRegisterLoad } from '@base-kv/test-kit/internal'
import { must, Violation } from '../checkers/violation.ts'
import { missingReplica, replicasText } from '../stores/missing-replica.ts'
import { StoreNemesis } from '../stores/nemesis.ts'
import { mustBeLinearizable, type StoresResult } from '../stores/run.ts'
import { Stage } from '../stores/stage.ts'
import { BrokerLoad, type BrokerStore, mustBeFlawless } from './brokers/broker-load.ts'
import { Guest } from './guest.ts'
import { nodeFaultsOf } from './node-faults.ts'
import { openNode } from './open-node.ts'
import { drawNodesPlan } from './plan.ts'
import { RemoteOperator } from './remote-operator.ts'
import { checkStop } from './stop-check.ts'
import { addressOf, Wiring } from './wiring.ts'

const LETTERS = 'abcdefgh'
const BEGINS_WITHIN_MS = 60_000
const ANSWERED_WITHIN_MS = 60_000
/** Balancers avoid a store that died twice within ten minutes, even if it is the only replacement for a dead one. */
const RECOVERY_MS_MAX = 12 * 60_000
/** How often the broker load is checked for a mismatch, which ends the run. */
const POLL_MS = 10_000
/** The share of those polls at which a node is stopped if `can-stop` approves. */
const STOP_CHECK_SHARE = 0.3
const STOP_CHECK_KEYS = Array.from(LETTERS, (letter) => `${letter}/stop-check`)

/** @param write receives the trace, line by line @param service the service that the nodes host and the clients use */
export async function runNodesSeed(
  seed: number,
  write: ((line: string) => void) | null = null,
  service: BrokerStore | 'kv.store' = 'kv.store',
): Promise<StoresResult> {
  const stage = new Stage(seed, write, { draw: drawNodesPlan, eventsMax: 3_000_000, recoveryMsMax: RECOVERY_MS_MAX })
  const run = new NodesRun(stage, service)
  const outcome = await stage.play(() => run.live())
  return { ...outcome, operations: run.operations }
}

class NodesRun {
  readonly #stage: Stage
  readonly #wiring: Wiring
  readonly #guest: Guest
  readonly #service: BrokerStore | 'kv.store'
  #load: RegisterLoad | BrokerLoad | null = null

  constructor(stage: Stage, service: BrokerStore | 'kv.store') {
    this.#stage = stage
    this.#service = service
    this.#wiring = new Wiring(stage.world, stage.prng.fork())
    this.#guest = new Guest(stage.world, stage.prng.fork())
  }

  get operations(): number {
    const operations = this.#load?.operations ?? 0
    return typeof operations === 'number' ? operations : operations.length
  }

  async live(): Promise<number> {
    const { world, plan, prng, ownership, replicas } = this.#stage
    const { machines, heap, trace } = world
    for (let number = 0; number < plan.stores; number++) {
      this.#stage.addMachine(number, {
        open: (process) => openNode(process, this.#wiring, this.#service),
        ended: (process) => this.#wiring.ended(process),
      })
    }
    const nemesis = new StoreNemesis(
      world,
      prng.fork(),
      { died() {}, reset: (from, to) => this.#wiring.reset(from, to) },
      ownership,
      nodeFaultsOf(world, prng.fork()),
    )
    this.#wiring.begin()
    for (const machine of machines) heap.after(prng.between(0, 500), () => machine.start())
    await this.#stage.until(BEGINS_WITHIN_MS, () => ownership.serving.some(({ state }) => state.confirmed))

    const client = this.#openClient()
    const operator = new RemoteOperator(world, this.#guest, client, () => this.#keyToSplitAt())
    this.#guest.begin(() => {
      this.#load = this.#service === 'kv.store' ? this.#use(client) : this.#useAsBroker(this.#service)
      operator.begin()
    })
    nemesis.begin()
    const stopCheck = {
      stage: this.#stage,
      nemesis,
      wiring: this.#wiring,
      guest: this.#guest,
      client,
      prng: prng.fork(),
    }
    for (const endMs = heap.now + plan.faultyMs; heap.now < endMs;) {
      await this.#stage.runUntil(Math.min(endMs, heap.now + POLL_MS))
      if (this.#load instanceof BrokerLoad) mustBeFlawless(this.#load)
      else if (stopCheck.prng.chance(STOP_CHECK_SHARE)) await checkStop(STOP_CHECK_KEYS, stopCheck)
    }
    trace.add('calm')
    nemesis.stop()
    operator.stop()

    const recovery = await this.#stage.recover(
      () => missingReplica(world, ownership) ?? this.#missingVoter(),
      () => replicasText(world, ownership),
    )
    if (this.#service === 'kv.store') {
      await this.#awaits('every key takes a write and a read', () => writeAndRead(client))
    }
    const load = this.#load
    await this.#awaits('clients hear what became of their last wish', async () => load?.stop())
    await replicas.compare(machines)
    if (load instanceof BrokerLoad) mustBeFlawless(load)
    else {
      // The first read of a corrupt byte may return an error.
      const violation = plan.faults.has('bitRot') ? undefined : load?.flaws[0]
      must('answers', violation === undefined, () => String(violation))
      mustBeLinearizable(load?.operations ?? [])
    }
    return recovery
  }

  #keyToSplitAt(): string | Uint8Array {
    const load = this.#load
    return load instanceof BrokerLoad ? load.someKey : LETTERS.charAt(this.#guest.random.below(LETTERS.length))
  }

  #openClient(): KvClient {
    const endpoints = this.#stage.world.machines.map(({ number }) => addressOf(number))
    const options = { endpoints, timeoutMs: 10_000, storeName: this.#service }
    return openClient(options, this.#guest.clientDeps(this.#wiring))
  }

  #use(client: KvClient): RegisterLoad {
    const { clients, thinkMs } = this.#stage.plan
    const { clock, random, timers } = this.#guest
    return startRegisterLoad(
      Array.from({ length: clients }, () => client),
      {
        letters: LETTERS,
        clock,
        random,
        pause: () => new Promise((resolve) => timers.after(random.gap(thinkMs), resolve)),
      },
    )
  }

  #useAsBroker(service: BrokerStore): BrokerLoad {
    const { thinkMs, faults } = this.#stage.plan
    const { clock, random, timers } = this.#guest
    const endpoints = this.#stage.world.machines.map(({ number }) => addressOf(number))
    const wait = (ms: number) => new Promise<void>((resolve) => timers.after(ms, resolve))
    return new BrokerLoad(service, LETTERS, {
      state: openBrokerState({ endpoints, timeoutMs: 10_000 }, this.#guest.clientDeps(this.#wiring)),
      clock,
      random,
      wait,
      pause: () => wait(random.gap(thinkMs)),
      areClocksSet: faults.has('wallJump'),
    })
  }

  /** The balancers must restore missing voters. */
  #missingVoter(): string | null {
    const { ownership, plan, world } = this.#stage
    const wanted = Math.min(3, plan.stores)
    const ranges = world.machines.flatMap(({ up }) => up?.store?.describe().ranges ?? [])
    const short = ranges.find(
      ({ id, role, config }) => role === 'Leader' && ownership.newest(id) && config.voters.length !== wanted,
    )
    return short ? `${wanted} voters of ${short.id}` : null
  }

  async #awaits(what: string, work: () => Promise<unknown>): Promise<void> {
    const ended = { isWell: false, badly: '' }
    this.#guest.begin(() => {
      work().then(
        () => (ended.isWell = true),
        (thrown: unknown) => (ended.badly = String(thrown)),
      )
    })
    await this.#stage.until(ANSWERED_WITHIN_MS, () => ended.isWell || ended.badly !== '', `not so: ${what}`)
    if (!ended.isWell) throw new Violation('progress', `not so: ${what}: ${ended.badly}`)
  }
}

async function writeAndRead(client: KvClient): Promise<void> {
  for (const letter of LETTERS) {
    await client.put(`${letter}/last`, letter)
    const found = await client.get(`${letter}/last`)
    if (Buffer.from(found ?? []).toString() !== letter) throw new Error(`${letter}/last holds ${String(found)}`)
  }
}
