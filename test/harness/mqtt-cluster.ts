/** Runs the example of three MQTT brokers on a `TestCluster`'s folder and ports, and kills and restarts its processes. */
import { type ChildProcess, spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts, until } from '@base-kv/test-kit'
import mqtt, { type IClientOptions, type MqttClient } from 'mqtt'
import { root } from './cli.ts'
import { allStores, runs, TestCluster } from './cluster.ts'
import { openResources } from './open-resources.ts'

const EXAMPLE = join(root, 'examples/mqtt-cluster')
/** A broker that misses three heartbeats is considered dead. */
const HEARTBEAT = ['--heartbeat', '500']

interface Broker {
  readonly name: string
  readonly pid: number
  readonly address: string
}

export class MqttCluster implements AsyncDisposable {
  readonly nodes: TestCluster
  readonly #example: ChildProcess
  readonly #ended: Promise<unknown>
  readonly #clients: MqttClient[] = []
  #brokers: readonly Broker[] = []
  #output = ''
  readonly #killedNodes: string[] = []
  readonly #startedAgain: ChildProcess[] = []

  private constructor(nodes: TestCluster, firstBrokerPort: number) {
    this.nodes = nodes
    openResources.add(this)
    const ports = ['--base-port', String(nodes.basePort), '--port', String(firstBrokerPort)]
    this.#example = spawn(
      process.execPath,
      [join(EXAMPLE, 'cluster.mjs'), '--data', nodes.folder, ...ports, ...HEARTBEAT],
      {
        env: { ...process.env, ...nodes.environment },
        stdio: ['ignore', 'pipe', 'inherit'],
      },
    )
    this.#ended = new Promise((resolve) => this.#example.once('exit', resolve))
    this.#example.stdout?.setEncoding('utf8').on('data', (text: string) => (this.#output += text))
  }

  /** Returns when the brokers serve. */
  static async up(): Promise<MqttCluster> {
    const [firstBrokerPort] = await freePorts(3)
    const cluster = new MqttCluster(await TestCluster.reserve({ env: allStores }), firstBrokerPort!)
    try {
      const hasExited = (): boolean => cluster.#example.exitCode !== null
      const read = (): { brokers: Broker[] } =>
        JSON.parse(readFileSync(join(cluster.nodes.folder, 'brokers.json'), 'utf8'))
      await until('the brokers serve', () => hasExited() || read())
      if (hasExited()) throw new Error(`the example exited:\n${cluster.output}`)
      cluster.#brokers = read().brokers
      return cluster
    } catch (thrown) {
      await cluster[Symbol.asyncDispose]()
      throw thrown
    }
  }

  /** What the example has printed so far. */
  get output(): string {
    return this.#output
  }

  broker(at: number): Broker {
    const broker = this.#brokers[at]
    if (!broker) throw new Error(`no broker ${at}`)
    return broker
  }

  /** @returns the client, and the messages that it receives, as `TOPIC PAYLOAD` */
  async connect(at: number, clientId: string, options: IClientOptions = {}): Promise<[MqttClient, string[]]> {
    const heard: string[] = []
    const client = this.open({ ...this.addressOf(at), clientId, reconnectPeriod: 0, ...options })
    // Register before connecting, because a session's messages arrive immediately.
    client.on('message', (topic, payload) => void heard.push(`${topic} ${payload.toString()}`))
    await new Promise<void>((resolve, reject) => client.once('connect', () => resolve()).once('error', reject))
    return [client, heard]
  }

  /** Opens a client, which closes with the cluster. */
  open(options: IClientOptions): MqttClient {
    const client = mqtt.connect(options)
    this.#clients.push(client)
    return client
  }

  addressOf(at: number): { host: string; port: number } {
    const [host = '', port] = this.broker(at).address.split(':')
    return { host, port: Number(port) }
  }

  async killBroker(at: number): Promise<void> {
    const { pid } = this.broker(at)
    process.kill(pid, 'SIGKILL')
    await until('its port is free', () => !runs(pid))
  }

  /** Restarts a broker at its old address, and waits until it serves. */
  async startBroker(at: number): Promise<void> {
    const { name, address } = this.broker(at)
    const port = String(this.addressOf(at).port)
    const args = [
      join(EXAMPLE, 'broker.mjs'),
      '--id',
      name,
      '--port',
      port,
      '--endpoints',
      this.nodes.endpoints.join(),
      ...HEARTBEAT,
    ]
    const broker = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] })
    this.#startedAgain.push(broker)
    await new Promise((resolve, reject) => {
      broker.stdout.once('data', resolve)
      broker.once('exit', (code) => reject(new Error(`${name} exited with code ${code} before it served`)))
    })
    this.#brokers = this.#brokers.with(at, { name, address, pid: broker.pid ?? 0 })
  }

  /** Kills the leader of the first store, after it has been made the leader of the others too. */
  async killLeaderOf(store: string, ...others: string[]): Promise<void> {
    const node = await this.nodes.leader(store)
    for (const storeName of others) {
      const { id, leader } = await this.nodes.range(storeName)
      if (leader?.node !== node)
        await this.nodes.client({ storeName, timeoutMs: 60_000 }).transfer({ rangeId: id, to: node })
    }
    await this.nodes.stop(node, 'SIGKILL')
    this.#killedNodes.push(node)
  }

  /** Restarts all killed processes. */
  async startKilled(): Promise<void> {
    const brokers = this.#brokers.flatMap(({ pid }, at) => (runs(pid) ? [] : [this.startBroker(at)]))
    const nodes = this.#killedNodes.splice(0).map((node) => this.nodes.ok(['cluster', 'start', node]))
    await Promise.all([...brokers, ...nodes])
  }

  async [Symbol.asyncDispose](): Promise<void> {
    openResources.delete(this)
    for (const client of this.#clients) client.end(true)
    for (const broker of this.#startedAgain) broker.kill('SIGKILL')
    this.#example.kill('SIGINT')
    await this.#ended
    await this.nodes.close()
  }
}
