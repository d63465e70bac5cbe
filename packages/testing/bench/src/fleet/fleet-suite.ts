/** `--suite fleet`: what thousands of devices that act together cost a broker, the nodes and their other users. */
import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError } from '@base-kv/base'
import type { Machine } from '../machine.ts'
import { scrapeSwept } from '../metrics.ts'
import { PAYLOAD } from '../mqtt/mqtt-load.ts'
import type { BenchOptions } from '../options.ts'
import type { BenchDeps } from '../run-bench.ts'
import { beginRun, checkCheckout, CLONE, versionOf } from '../suite-run.ts'
import { FLEET_DEVICES, FLEET_QUEUES } from '../suites.ts'
import type { Device } from './device.ts'
import { FleetRig, type Outcome, type PhaseResult } from './fleet-rig.ts'

const IMAGE_BYTES = 2 ** 20
const TOPIC = 'fleet'
/** The default of `mqtt.queueMax`. */
const QUEUE_MAX = 1_000
const PUBLISHES_IN_FLIGHT = 10
/** Lets the broker store the disconnections. */
const LEAVE_MS = 3_000
/** Longer than the pause between two steps of a sweep. */
const PURGE_QUIET_MS = 5_000
/** The pause between scans doubles while they find nothing. */
const PURGE_WAIT_MS = 600_000
const PURGE_POLL_MS = 1_000

export interface FleetResults {
  readonly devices: number
  /** The devices whose queues get messages. */
  readonly queues: number
  readonly startedAt: string
  readonly machine: Machine
  readonly phases: readonly PhaseResult[]
  readonly baseline?: { readonly version: string; readonly phases: readonly PhaseResult[] }
}

/**
 * Phases that share a cluster.
 * @param queued the devices whose queues get messages
 */
type Script = (rig: FleetRig, queued: readonly Device[]) => AsyncGenerator<PhaseResult>

const isReady = (device: Device): boolean => device.isReady
const hasImage = (device: Device): boolean => device.receivedBytes === IMAGE_BYTES

async function connectAll(rig: FleetRig, subscribers: readonly Device[], { clean = false } = {}): Promise<void> {
  for (const device of subscribers) device.subscribe(TOPIC)
  for (const device of rig.devices) device.connect({ clean })
  const { served, devices } = await rig.serve(isReady)
  if (served < devices) throw new KvError('InternalError', `only ${served} of ${devices} devices could connect`)
}

async function subscribeAndLeave(rig: FleetRig, subscribers: readonly Device[]): Promise<void> {
  await connectAll(rig, subscribers)
  for (const device of rig.devices) device.leave()
  await sleep(LEAVE_MS)
}

async function timed(work: () => Promise<unknown>): Promise<Outcome> {
  const startMs = performance.now()
  await work()
  return { seconds: (performance.now() - startMs) / 1_000 }
}

async function broadcast(rig: FleetRig, subscribers: readonly Device[]): Promise<Outcome> {
  const [outcome] = await Promise.all([rig.serve(hasImage, subscribers), rig.publish(TOPIC, randomBytes(IMAGE_BYTES))])
  return outcome
}

const toClean: Script = async function* (rig) {
  await connectAll(rig, rig.devices, { clean: true })
  yield rig.measure('Image to clean sessions', () => broadcast(rig, rig.devices))
}

const retained: Script = async function* (rig) {
  await rig.publish(TOPIC, randomBytes(IMAGE_BYTES), { retain: true })
  await connectAll(rig, [], { clean: true })
  yield rig.measure('Retained image', () => {
    for (const device of rig.devices) device.subscribe(TOPIC)
    return rig.serve(hasImage)
  })
}

const toConnected: Script = async function* (rig, queued) {
  await connectAll(rig, queued)
  yield rig.measure('Image to persistent sessions', () => broadcast(rig, queued))
}

const toAbsent: Script = async function* (rig, queued) {
  await subscribeAndLeave(rig, queued)
  yield rig.measure('Image to absent devices', () => timed(() => rig.publish(TOPIC, randomBytes(IMAGE_BYTES))))
  const owed = new Set(queued)
  yield rig.measure('All return together', () => {
    for (const device of rig.devices) device.connect()
    return rig.serve((device) => isReady(device) && (hasImage(device) || !owed.has(device)))
  })
}

const cleanStart: Script = async function* (rig, queued) {
  await subscribeAndLeave(rig, queued)
  const fill = async (): Promise<void> => {
    for (let left = QUEUE_MAX / PUBLISHES_IN_FLIGHT; left > 0; left--) await rig.publish(TOPIC, PAYLOAD)
  }
  yield rig.measure('Small messages fill the queues', () =>
    timed(() => Promise.all(Array.from({ length: PUBLISHES_IN_FLIGHT }, fill))),
  )
  yield rig.measure('All start clean', () => {
    for (const device of rig.devices) device.connect({ clean: true })
    return rig.serve(isReady)
  })
  yield rig.measure('The nodes purge the queues', () => awaitPurge(rig, queued.length))
}

/** The time runs from the purge's first command to its last. Each queue takes at least one. */
async function awaitPurge({ system }: FleetRig, queues: number): Promise<Outcome> {
  let swept = await scrapeSwept(system.admins)
  let firstMs: number | undefined
  let lastMs = performance.now()
  while (performance.now() - lastMs < (swept < queues ? PURGE_WAIT_MS : PURGE_QUIET_MS)) {
    const polledMs = performance.now()
    await sleep(PURGE_POLL_MS)
    for (const node of system.nodes) node.check()
    const count = await scrapeSwept(system.admins)
    if (count === swept) continue
    firstMs ??= polledMs
    ;[swept, lastMs] = [count, performance.now()]
  }
  if (swept < queues) throw new KvError('DeadlineExceeded', 'the nodes have not purged the ended sessions')
  return { seconds: (lastMs - (firstMs ?? lastMs)) / 1_000 }
}

/** @throws KvError */
export async function runFleetBench(
  { sessions = FLEET_DEVICES, queues: queuesMax = FLEET_QUEUES, baseline }: BenchOptions,
  { say, signal }: BenchDeps,
): Promise<FleetResults> {
  if (baseline !== undefined) checkCheckout(baseline)
  const queues = Math.min(queuesMax, sessions)
  const phases: PhaseResult[] = []
  const baselinePhases: PhaseResult[] = []
  const subjects = [{ label: 'base-kv', clone: CLONE, results: phases }]
  if (baseline !== undefined) subjects.push({ label: 'baseline', clone: baseline, results: baselinePhases })
  let first: Pick<FleetResults, 'startedAt' | 'machine'> | undefined
  for (const script of [toClean, retained, toConnected, toAbsent, cleanStart]) {
    for (const { label, clone, results } of subjects) {
      await using run = beginRun(signal)
      first ??= { startedAt: run.startedAt, machine: run.machine }
      await using rig = await FleetRig.start(run.children, clone, sessions)
      for await (const phase of script(rig, rig.devices.slice(0, queues))) {
        signal.throwIfAborted()
        results.push(phase)
        say(`${label}: ${phase.name}: ${phase.seconds.toFixed(1)} s`)
      }
    }
  }
  const compared = baseline !== undefined && { baseline: { version: versionOf(baseline), phases: baselinePhases } }
  return { ...(first as NonNullable<typeof first>), devices: sessions, queues, phases, ...compared }
}
