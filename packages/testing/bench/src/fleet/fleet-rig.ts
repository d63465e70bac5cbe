/** The cluster, broker, devices and bystanders of `--suite fleet`, and the measurement of one phase on them. */
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { Worker } from 'node:worker_threads'
import { KvError } from '@base-kv/base'
import { freePorts } from '@base-kv/test-kit'
import type { MqttClient } from 'mqtt'
import type { Child, Children } from '../children.ts'
import { scrapeElectionTimeouts } from '../metrics.ts'
import { connect } from '../mqtt/mqtt-load.ts'
import { startBroker } from '../mqtt/start-brokers.ts'
import { type OurSystem, startOurs } from '../our-cluster.ts'
import { peakRssBytes, resetPeakRss } from '../process-stat.ts'
import { sum } from '../statistics.ts'
import { until } from '../until.ts'
import type { BystanderOptions, BystanderReport } from './bystander-thread.ts'
import { Device } from './device.ts'
import { takeLongestStallMs, withStallProbe } from './loop-stalls.ts'

const POLL_MS = 50
/** Devices count as not served once no further one has been served for this long. */
const SILENCE_MS = 120_000
/** A phase includes this much time after its work, in which the last acknowledgements and disconnections are stored. */
const SETTLE_MS = 3_000

export interface Outcome {
  /** The devices that the phase waits for, and those of them that were served. Absent if it waits for none. */
  readonly devices?: number
  readonly served?: number
  readonly seconds: number
}

export interface PhaseResult extends Outcome, BystanderReport {
  readonly name: string
  /** Connections of devices that were refused or closed. */
  readonly reconnects: number
  readonly brokerPeakBytes: number
  readonly nodePeakBytes: number
  readonly brokerStallMs: number
  readonly nodeStallMs: number
  readonly electionTimeouts: number
}

export class FleetRig implements AsyncDisposable {
  readonly system: OurSystem
  readonly devices: readonly Device[]
  readonly #broker: Child
  readonly #backend: MqttClient
  readonly #bystanders: Worker

  private constructor(
    system: OurSystem,
    broker: Child,
    backend: MqttClient,
    bystanders: Worker,
    devices: readonly Device[],
  ) {
    this.system = system
    this.devices = devices
    this.#broker = broker
    this.#backend = backend
    this.#bystanders = bystanders
  }

  /** The devices are not connected yet. */
  static async start(children: Children, clone: string, devices: number): Promise<FleetRig> {
    const system = await startOurs(children, clone, { balances: true, environment: withStallProbe })
    const { endpoints } = system
    const [port, adminPort] = (await freePorts(2)) as [number, number]
    const broker = startBroker(children, clone, endpoints, { port, adminPort }, withStallProbe)
    const backend = await until(
      'the start of the broker',
      60_000,
      async () => (broker.check(), connect(port, 'backend')),
    )
    const workerData: BystanderOptions = { endpoints, brokerPort: port }
    const bystanders = new Worker(new URL('./bystander-thread.ts', import.meta.url), { workerData })
    await once(bystanders, 'message')
    const all = Array.from({ length: devices }, (_, at) => new Device(`device-${at}`, port))
    return new FleetRig(system, broker, backend, bystanders, all)
  }

  /** Publishes at QoS 1. Resolves when the message is acknowledged, and rejects if the connection closes first. */
  publish(topic: string, payload: Buffer, { retain = false } = {}): Promise<void> {
    const backend = this.#backend
    return new Promise((resolve, reject) => {
      const closed = (): void => reject(new KvError('InternalError', 'the broker disconnected the publisher'))
      if (!backend.connected) return closed()
      backend.once('close', closed).publish(topic, payload, { qos: 1, retain }, (error) => {
        backend.off('close', closed)
        if (error) reject(error)
        else resolve()
      })
    })
  }

  /** Waits until the devices are served, or no further one is. The time ends with the last one served. */
  async serve(isServed: (device: Device) => boolean, devices = this.devices): Promise<Required<Outcome>> {
    const startMs = performance.now()
    let [served, lastMs] = [0, startMs]
    while (served < devices.length && performance.now() - lastMs < SILENCE_MS) {
      await sleep(POLL_MS)
      this.#check()
      const count = devices.filter(isServed).length
      if (count > served) [served, lastMs] = [count, performance.now()]
    }
    return { devices: devices.length, served, seconds: (lastMs - startMs) / 1_000 }
  }

  /** @throws KvError InternalError if a server has exited */
  async measure(name: string, work: () => Promise<Outcome>): Promise<PhaseResult> {
    const { nodes, admins } = this.system
    const reconnects = (): number => sum(this.devices.map((device) => device.reconnects))
    const pids = [this.#broker, ...nodes].map(({ pid }) => pid)
    this.#check()
    for (const pid of pids) resetPeakRss(pid)
    await Promise.all(pids.map(takeLongestStallMs))
    const before = { reconnects: reconnects(), electionTimeouts: await scrapeElectionTimeouts(admins) }
    await this.#askBystanders()
    const outcome = await work()
    await sleep(SETTLE_MS)
    this.#check()
    const [brokerStallMs = Number.NaN, ...nodeStallsMs] = await Promise.all(pids.map(takeLongestStallMs))
    return {
      name,
      ...outcome,
      ...(await this.#askBystanders()),
      reconnects: reconnects() - before.reconnects,
      brokerPeakBytes: peakRssBytes(this.#broker.pid),
      nodePeakBytes: Math.max(...nodes.map(({ pid }) => peakRssBytes(pid))),
      brokerStallMs,
      nodeStallMs: Math.max(...nodeStallsMs),
      electionTimeouts: (await scrapeElectionTimeouts(admins)) - before.electionTimeouts,
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const device of this.devices) device.leave()
    this.#backend.end(true)
    await Promise.all([this.#bystanders.terminate(), this.system.close()])
  }

  #check(): void {
    for (const child of [this.#broker, ...this.system.nodes]) child.check()
  }

  async #askBystanders(): Promise<BystanderReport> {
    this.#bystanders.postMessage(null)
    return ((await once(this.#bystanders, 'message')) as [BystanderReport])[0]
  }
}
