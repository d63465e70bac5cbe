/** The example of three brokers of MQTT on a cluster of three nodes: each of them can be killed, and is started again. */
import { type ChildProcess, spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { freeBasePort, freePorts, until } from '@base-kv/test-kit'
import mqtt, { type IClientOptions, type MqttClient } from 'mqtt'
import { type Ended, ownEnvironment, root, runCli } from './cli.ts'
import { allStores, type Range, runs } from './cluster.ts'
import { type TemporaryFolder, temporaryFolder } from './temporary-folder.ts'

const EXAMPLE = join(root, 'examples/mqtt-cluster')
/** A broker that is silent for three of these is missed. */
const HEARTBEAT = ['--heartbeat', '500']

interface Broker {
  readonly name: string
  readonly pid: number
  readonly address: string
}

export class MqttCluster implements AsyncDisposable {
  readonly endpoints: string
  readonly #folder: TemporaryFolder
  readonly #example: ChildProcess
  readonly #ended: Promise<unknown>
  readonly #clients: MqttClient[] = []
  #brokers: readonly Broker[] = []
  #output = ''
  readonly #killedNodes: string[] = []
  readonly #startedAgain: ChildProcess[] = []

  private constructor(basePort: number, firstBrokerPort: number) {
    this.endpoints = [1, 2, 3].map((node) => `127.0.0.1:${basePort + node}`).join(',')
    this.#folder = temporaryFolder()
    const ports = ['--base-port', String(basePort), '--port', String(firstBrokerPort)]
    this.#example = spawn(
      process.execPath,
      [join(EXAMPLE, 'cluster.mjs'), '--data', this.data, ...ports, ...HEARTBEAT],
      {
        env: { ...process.env, ...ownEnvironment(), ...allStores },
        stdio: ['ignore', 'pipe', 'inherit'],
      },
    )
    this.#ended = new Promise((resolve) => this.#example.once('exit', resolve))
    this.#example.stdout?.setEncoding('utf8').on('data', (text: string) => (this.#output += text))
  }

  /** Returns when the brokers serve. */
  static async up(): Promise<MqttCluster> {
    const [firstBrokerPort] = await freePorts(3)
    const cluster = new MqttCluster(await freeBasePort(3), firstBrokerPort!)
    try {
      cluster.#brokers = await until('the brokers serve', () => {
        const file = JSON.parse(readFileSync(join(cluster.data, 'brokers.json'), 'utf8')) as { brokers: Broker[] }
        return file.brokers
      })
      return cluster
    } catch (thrown) {
      await cluster[Symbol.asyncDispose]()
      throw thrown
    }
  }

  get data(): string {
    return this.#folder.path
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

  /** Any command, at these nodes. */
  run(...args: readonly string[]): Promise<Ended> {
    return runCli(args, { env: { ...allStores, BASE_KV_DATA: this.data, BASE_KV_ENDPOINTS: this.endpoints } })
  }

  /** The same, for what must succeed. @returns standard output */
  async ok(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.run(...args)
    if (code !== 0) throw new Error(`base-kv ${args.join(' ')}: exit code ${code}\n${stdout}\n${stderr}`)
    return stdout
  }

  /** @returns the client, and what it hears: `TOPIC PAYLOAD` */
  async connect(at: number, clientId: string, options: IClientOptions = {}): Promise<[MqttClient, string[]]> {
    const heard: string[] = []
    const client = this.open({ ...this.addressOf(at), clientId, reconnectPeriod: 0, ...options })
    // Before it connects: a session's messages come at once.
    client.on('message', (topic, payload) => void heard.push(`${topic} ${payload.toString()}`))
    await new Promise<void>((resolve, reject) => client.once('connect', () => resolve()).once('error', reject))
    return [client, heard]
  }

  /** It ends with the cluster, as all do. */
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

  /** At its old address. Returns when it serves. */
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
      this.endpoints,
      ...HEARTBEAT,
    ]
    const broker = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] })
    this.#startedAgain.push(broker)
    await new Promise((resolve) => void broker.stdout.once('data', resolve))
    this.#brokers = this.#brokers.with(at, { name, address, pid: broker.pid ?? 0 })
  }

  async killLeaderOf(store: string): Promise<void> {
    const node = await until(`${store} has a leader`, async () => {
      const ranges = JSON.parse(await this.ok('range', 'list', '--store', store, '-o', 'json')) as Range[]
      return ranges[0]?.leader?.node
    })
    await this.ok('cluster', 'kill', node)
    this.#killedNodes.push(node)
  }

  /** Whatever was killed. */
  async startKilled(): Promise<void> {
    const brokers = this.#brokers.flatMap(({ pid }, at) => (runs(pid) ? [] : [this.startBroker(at)]))
    const nodes = this.#killedNodes.splice(0).map((node) => this.ok('cluster', 'start', node))
    await Promise.all([...brokers, ...nodes])
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const client of this.#clients) client.end(true)
    for (const broker of this.#startedAgain) broker.kill('SIGKILL')
    this.#example.kill('SIGINT')
    await this.#ended
    this.#folder.remove()
  }
}
