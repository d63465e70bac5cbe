/** Real aedes brokers on in-process stores, with a packet-level client and a way to delay or fail calls. */
import { once } from 'node:events'
import { type AddressInfo, connect as dial, createServer, type Socket } from 'node:net'
import { Inboxes, Retained, Routes, type StateCaller } from '@base-kv/broker-state'
import type { v1 } from '@base-kv/protocol'
import { until } from '@base-kv/test-kit'
import { defaultTopicLimits as topics } from '@base-kv/topics'
import { Aedes, type AedesOptions } from 'aedes'
import mqemitter from 'mqemitter'
import mqtt from 'mqtt-packet'
import { DistCoprocessor, distDefaults } from '../../../services/dist-worker/src/index.ts'
import { oneInboxStore } from '../../../services/inbox-store/test/one-inbox-store.ts'
import { RetainCoprocessor } from '../../../services/retain-store/src/index.ts'
import { oneStore } from '../../../services/serving/test/one-store.ts'
import { AedesPersistence, type Packet, type PersistenceOptions, shareSubscriptions } from '../src/index.ts'

type Call = Parameters<StateCaller['call']>[0]
type Received = Packet & { sessionPresent?: boolean; returnCode?: number; granted?: number[] }

class TestClient {
  readonly received: Received[] = []
  readonly socket: Socket
  /** Packet types that get no automatic answer. */
  ignores: string[] = []
  #id = 0

  constructor(port: number) {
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
    this.socket = dial({ host: '127.0.0.1', port, noDelay: true })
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

export async function startStores(level: number) {
  const [{ at: inbox, inboxes }, dist, retain] = await Promise.all([
    oneInboxStore(),
    oneStore((deps) => new DistCoprocessor({ topics, ...distDefaults }, deps)),
    oneStore((deps) => new RetainCoprocessor({ topics }, deps)),
  ])
  const upgrade = async () => {
    await inbox.store.enableLevel(2)
    await until('level 2', () => [...inbox.store.ranges].every((range) => range.level === 2))
  }
  if (level === 2) await upgrade()
  let [tenant, bus] = [0, mqemitter()]
  const closers: (() => Promise<void>)[] = []

  async function broker(options: Partial<PersistenceOptions> = {}, aedesOptions: AedesOptions = {}) {
    const faults = {
      /** Surrounds each call to inbox.store. */
      around: (_call: Call, run: () => Promise<Uint8Array>) => run(),
      /** Surrounds each call to dist.worker. */
      aroundRoutes: (_call: Call, run: () => Promise<Uint8Array>) => run(),
      /** The broker receives no live messages. */
      isDeaf: false,
      reportGap: () => {},
    }
    const calls: Call[] = []
    const call = (one: Call) => {
      calls.push(one)
      return faults.around(one, () => inbox.caller.call(one))
    }
    const persistence = new AedesPersistence({ endpoints: ['127.0.0.1:1'], tenant: `t${tenant}`, ...options })
    const routes = new Routes({ ...dist.caller, call: (one) => faults.aroundRoutes(one, () => dist.caller.call(one)) })
    const retained = new Retained(retain.caller)
    Object.assign(persistence.state, { inboxes: new Inboxes({ ...inbox.caller, call }), routes, retained })
    const local = mqemitter()
    bus.on('#', (message, done) => {
      if (!faults.isDeaf) local.emit(message)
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
    const server = createServer({ noDelay: true }, aedes.handle).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const close = () => new Promise<void>((resolve) => aedes.close(resolve))
    closers.push(async () => {
      server.close()
      await close()
      await persistence.destroy()
    })
    const open = () => new TestClient((server.address() as AddressInfo).port)
    const connect = async (clientId: string, more = {}, ignores: string[] = []) => {
      const client = Object.assign(open(), { ignores })
      client.send({ cmd: 'connect', clientId, clean: false, ...more })
      await client.expect('connack')
      return client
    }
    return { aedes, persistence, faults, calls, errors, open, connect, close }
  }

  /** Closes all brokers. Later ones use another tenant. */
  async function reset() {
    await Promise.all(closers.splice(0).map((close) => close()))
    tenant++
    bus = mqemitter()
  }

  return {
    broker,
    reset,
    upgrade,
    inbox,
    session: async (client: string): Promise<v1.Session.$Properties | null | undefined> =>
      (await inboxes.getSession({ tenant: `t${tenant}`, client })).session,
    async [Symbol.asyncDispose]() {
      await reset()
      await Promise.all([inbox, dist, retain].map((one) => one[Symbol.asyncDispose]()))
    },
  }
}
