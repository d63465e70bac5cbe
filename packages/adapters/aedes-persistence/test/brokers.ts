/** Real aedes brokers on simulated stores and sockets, with a packet-level client and a way to delay or fail calls. */
import type { Duplex } from 'node:stream'
import { Inboxes, Retained, Routes, type StateCaller } from '@base-kv/broker-state/internal'
import type { v1 } from '@base-kv/protocol/internal'
import { currentSimulation } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit/internal'
import { defaultTopicLimits as topics } from '@base-kv/topics/internal'
import { Aedes, type AedesOptions } from 'aedes'
import mqemitter from 'mqemitter'
import mqtt from 'mqtt-packet'
import { DistCoprocessor, distDefaults } from '../../../services/dist-worker/src/internal.ts'
import { startInboxes } from '../../../services/inbox-store/test/inbox-cluster.ts'
import { RetainCoprocessor } from '../../../services/retain-store/src/internal.ts'
import { startService } from '../../../services/serving/test/service-cluster.ts'
import { AedesPersistence, type Packet, type PersistenceOptions, shareSubscriptions } from '../src/internal.ts'
import { socketPair } from './socket-pair.ts'

type Call = Parameters<StateCaller['call']>[0]
type Received = Packet & { sessionPresent?: boolean; returnCode?: number; granted?: number[] }

const tenant = 't'

class TestClient {
  readonly received: Received[] = []
  readonly socket: Duplex
  /** The broker's end of the connection. */
  far!: Duplex
  /** Packet types that get no automatic answer. */
  ignores: string[] = []
  #id = 0

  constructor(socket: Duplex) {
    const answers: Record<string, string> = {
      publish1: 'puback',
      publish2: 'pubrec',
      pubrec0: 'pubrel',
      pubrel1: 'pubcomp',
    }
    const parser = mqtt.parser().on('packet', (parsed) => {
      const packet = parsed as Received
      this.received.push(packet)
      const cmd = answers[`${packet.cmd}${packet.qos}`]
      if (cmd && !this.ignores.includes(packet.cmd!)) this.send({ cmd, messageId: packet.messageId })
    })
    this.socket = socket
    this.socket.on('data', (bytes: Buffer) => parser.parse(bytes)).on('error', () => {})
  }

  /** In one write. */
  send(...packets: object[]): void {
    this.socket.write(
      Buffer.concat(packets.map((one) => mqtt.generate({ messageId: ++this.#id, ...one } as mqtt.Packet))),
    )
  }

  all(cmd: string): Received[] {
    return this.received.filter((one) => one.cmd === cmd)
  }

  async expect(cmd: string, count = 1): Promise<Received[]> {
    await until(`${count} ${cmd}`, () => this.all(cmd).length >= count)
    return this.all(cmd)
  }

  async subscribe(topic: string, qos: number): Promise<this> {
    this.send(subscribe(topic, qos))
    await this.expect('suback', this.all('suback').length + 1)
    return this
  }

  get payloads(): string[] {
    return this.all('publish').map(({ payload }) => String(payload))
  }

  async payloadsUpTo(last: string): Promise<string[]> {
    await until(`message ${last}`, () => this.payloads.includes(last))
    return this.payloads
  }

  async closed(): Promise<void> {
    await until('the connection closes', () => this.socket.destroyed)
  }

  disconnect(): Promise<void> {
    this.send({ cmd: 'disconnect' })
    return this.closed()
  }
}

export const subscribe = (topic: string, qos: number) => ({ cmd: 'subscribe', subscriptions: [{ topic, qos }] })
export const publish = (payload: string | Buffer, qos = 1, more = {}) => ({
  cmd: 'publish',
  topic: 'a/b',
  payload,
  qos,
  ...more,
})

export type Broker = Awaited<ReturnType<Awaited<ReturnType<typeof startServices>>['broker']>>

/** One store for each MQTT service. @param level their feature level */
export async function startServices(level = 3) {
  const [{ service: inbox, inboxes }, dist, retain] = await Promise.all([
    startInboxes(),
    startService('dist.worker', (deps) => new DistCoprocessor({ topics, ...distDefaults }, deps)),
    startService('retain.store', (deps) => new RetainCoprocessor({ topics }, deps)),
  ])
  const upgrade = async (to = 2) => {
    for (const { node } of [inbox, retain]) {
      await node.run(() => node.store.enableLevel(to))
      await until(`level ${to}`, () => [...node.store.ranges].every((range) => range.level === to))
    }
  }
  if (level > 1) await upgrade(level)
  const bus = mqemitter()

  async function broker(options: Partial<PersistenceOptions> = {}, aedesOptions: AedesOptions = {}) {
    const faults = {
      /** Surrounds each call to inbox.store. */
      around: (_call: Call, run: () => Promise<Uint8Array>) => run(),
      /** Surrounds each call to dist.worker. */
      aroundRoutes: (_call: Call, run: () => Promise<Uint8Array>) => run(),
      /** Surrounds each call to retain.store. */
      aroundRetained: (_call: Call, run: () => Promise<Uint8Array>) => run(),
      /** Surrounds the arrival of each live message. */
      aroundLive: (_message: Packet, run: () => void) => run(),
      /** The broker receives no live messages. */
      isDeaf: false,
      reportGap: () => {},
    }
    const calls: Call[] = []
    const call = (one: Call) => {
      calls.push(one)
      return faults.around(one, () => inbox.caller.call(one))
    }
    const persistence = new AedesPersistence({ endpoints: ['127.0.0.1:1'], tenant, ...options })
    const routes = new Routes({ ...dist.caller, call: (one) => faults.aroundRoutes(one, () => dist.caller.call(one)) })
    const retained = new Retained({
      ...retain.caller,
      call: (one) => faults.aroundRetained(one, () => retain.caller.call(one)),
    })
    Object.assign(persistence.state, { inboxes: new Inboxes({ ...inbox.caller, call }), routes, retained })
    const local = mqemitter()
    bus.on('#', (message, done) => {
      if (!faults.isDeaf) faults.aroundLive(message, () => local.emit(message))
      done()
    })
    const mq = {
      emit: bus.emit.bind(bus),
      on: local.on.bind(local),
      removeListener: local.removeListener.bind(local),
      close: local.close.bind(local),
      onGap: (run: () => void) => (faults.reportGap = run),
    }
    const aedes = await Aedes.createBroker({ persistence, mq, ...aedesOptions })
    shareSubscriptions(aedes, persistence)
    const errors: string[] = []
    aedes.addListener('error', (error: Error) => errors.push(error.message))
    aedes.on('clientError', (_client, error) => errors.push(error.message))
    const close = () => new Promise<void>((resolve) => aedes.close(resolve))
    // A broker that cannot shut down fails the test.
    currentSimulation().defer(() => close().then(() => persistence.destroy()))
    const open = () => {
      const [near, far] = socketPair()
      aedes.handle(far)
      return Object.assign(new TestClient(near), { far })
    }
    const connect = async (clientId: string, more = {}, ignores: string[] = []) => {
      const client = Object.assign(open(), { ignores })
      client.send({ cmd: 'connect', clientId, clean: false, ...more })
      await client.expect('connack')
      return client
    }
    return { aedes, persistence, faults, calls, errors, open, connect, close }
  }

  return {
    broker,
    twoBrokers: () => Promise.all([broker(), broker()]),
    upgrade,
    inbox,
    dist,
    retain,
    session: async (client: string): Promise<v1.Session.$Properties | null | undefined> =>
      (await inboxes.getSession({ tenant, client })).session,
  }
}
