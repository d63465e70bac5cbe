/** What the clients of complete nodes do, and how their results are checked. */
import { isRetryableIfIdempotent, sleep, toKvError } from '@base-kv/base'
import { openBrokerState } from '@base-kv/state-client'
import { DataLoad } from '@base-kv/data-load'
import { startRegisterLoad } from '@base-kv/test-kit'
import { must } from '../checkers/violation.ts'
import { mustBeLinearizable } from '../stores/run.ts'
import { BrokerLoad, type BrokerStore, mustBeFlawless } from './brokers/broker-load.ts'
import { LETTERS, type Rig } from './rig.ts'
import { addressOf } from './wiring.ts'

/** Its asynchronous methods run in the clients' process. */
export interface Workload {
  readonly operations: number
  /** A key at which to split. */
  someKey(): string | Uint8Array
  /**
   * Checks the results so far.
   * @throws Violation
   */
  check(): void
  /** Resolves when every operation has ended. */
  stop(): Promise<void>
  /** Like `stop`, but ends the operations in flight at once. */
  abort?(): Promise<void>
  /**
   * Checks all results, once it has stopped.
   * @throws Violation
   */
  verify(): Promise<void>
}

/** @param pause is awaited between the operations of a client */
export type StartWorkload = (rig: Rig, pause: () => Promise<void>) => Promise<Workload>

const someLetter = ({ guest }: Rig): string => LETTERS.charAt(guest.random.below(LETTERS.length))

/** Gets, puts, deletes and compare-and-sets, checked for linearizability. */
export const registers: StartWorkload = async (rig, pause) => {
  const { clock, random } = rig.guest
  const { clients, valueFiles, valueBytesMax } = rig.world.plan
  const client = rig.openClient()
  const all = Array.from({ length: clients }, () => client)
  const valueBytesMin = valueFiles ? valueBytesMax : 0
  const load = startRegisterLoad(all, { letters: LETTERS, valueBytesMin, clock, random, pause })
  return {
    get operations() {
      return load.operations.length
    },
    someKey: () => someLetter(rig),
    check() {
      // The first read of a corrupt byte may return an error.
      const mayBeCorrupt = rig.world.coverage.counts.has('bitRot')
      const [flaw] = load.flaws.filter((one) => !mayBeCorrupt || !one.includes('is answered with Corrupt'))
      must('answers', flaw === undefined, () => String(flaw))
    },
    stop: () => load.stop(),
    abort: async () => void (await Promise.all([load.stop(), Promise.resolve(client.close())])),
    verify: async () => mustBeLinearizable(load.operations),
  }
}

/** The operations of an MQTT broker on one service, checked against reference models. */
export const brokers: StartWorkload = async (rig, pause) => {
  const { guest, world, wiring } = rig
  const endpoints = world.machines.map(({ number }) => addressOf(number))
  const load = new BrokerLoad(rig.service as BrokerStore, LETTERS, {
    state: openBrokerState({ endpoints, timeoutMs: 10_000 }, guest.clientDeps(wiring)),
    clock: guest.clock,
    random: guest.random,
    wait: (delayMs) => sleep(guest.timers, delayMs),
    pause,
    areClocksSet: world.plan.faults.has('wallJump'),
  })
  return {
    get operations() {
      return load.operations
    },
    someKey: () => load.someKey,
    check: () => mustBeFlawless(load),
    stop: () => load.stop(),
    verify: async () => {},
  }
}

/** Transactions, watch, expiry and locks. */
export const dataApi: StartWorkload = async (rig) => {
  const { clock, random, timers } = rig.guest
  const { thinkMs, drift, limits } = rig.world.plan
  const client = rig.openClient({ timeoutMs: 20_000, unreachablePatienceMs: 20_000 })
  for (const key of ['c', 'f']) {
    // A node may crash meanwhile. If it had split the range, the next attempt finds the boundary and is refused.
    for (let isRetry = false; ; isRetry = true) {
      const error = await client.split({ key }).then(() => null, toKvError)
      if (!error || (isRetry && error.code === 'BadRequest')) break
      if (!isRetryableIfIdempotent(error)) throw error
      await sleep(timers, 500)
    }
    await client.get(`${key}\0`)
  }
  const options = {
    name: 'sim',
    letters: LETTERS,
    pauseMs: thinkMs,
    clockRateMax: 1 + drift,
    mayLoseHistory: limits?.watchHistoryBytes !== undefined,
  }
  const load = new DataLoad(options, { client, clock, random, sleep: (delayMs) => sleep(timers, delayMs) })
  return {
    get operations() {
      return load.operations
    },
    someKey: () => someLetter(rig),
    check: () => must('data workload', load.violations.length === 0, () => String(load.violations[0])),
    stop: () => load.stop(),
    verify: () => load.verify(),
  }
}
