/**
 * Rough clients on two brokers, all acting at once, against overlap-model.ts. The stores answer late, and in some runs fail
 * before or after they have applied a call. `SIM_SEED` selects other histories.
 */
import assert from 'node:assert/strict'
import { KvError } from '@base-kv/base'
import { IN_FLIGHT_DEFAULT } from '@base-kv/mqtt-engine'
import { sleep, test } from '@base-kv/sim/stores'
import { startCluster, tenant } from './failing-brokers.ts'
import { type Delivery, type Message, type Request, SessionModel } from './overlap-model.ts'
import {
  below,
  type Manners,
  oneIn,
  oneOf,
  type Outgoing,
  type RoughClientEvents,
  RoughConnection,
} from './rough-client.ts'
import { type Broker, publish } from './servers.ts'

const ROUNDS = 12
const TOPICS = ['a', 'b']
const GROUP = '$share/g/jobs'
/** Without failures, whatever a client has sent takes effect within this time. */
const SETTLE_MS = 600
const DAY_SECONDS = 86_400

interface Setting {
  /** One of this many calls to a store fails; 0: none. */
  readonly failures: number
}

class History {
  readonly steps: string[] = []
  readonly errors: unknown[] = []
  readonly messages = new Map<string, Message>()
  readonly finishedJobs = new Set<string>()
  readonly setting: Setting
  readonly brokers: readonly Broker[]
  isCalm = false
  #count = 0

  constructor(setting: Setting, brokers: readonly Broker[]) {
    this.setting = setting
    this.brokers = brokers
    const fails = (): boolean => !this.isCalm && setting.failures > 0 && oneIn(2 * setting.failures)
    for (const { faults } of brokers) {
      faults.around =
        faults.aroundRoutes =
        faults.aroundRetained =
          async (_call, run) => {
            if (oneIn(3)) await sleep(below(15))
            if (fails()) throw new KvError('TryLater', 'the store has failed')
            const reply = await run()
            if (oneIn(3)) await sleep(below(15))
            if (fails()) throw new KvError('OutcomeUnknown', 'the reply was lost')
            return reply
          }
    }
  }

  events(name: string, own: Partial<RoughClientEvents>): RoughClientEvents {
    return {
      note: (text) => this.steps.push(`${performance.now().toFixed(1)} ${name} ${text}`),
      failed: (error) => this.errors.length > 0 || this.fail(error),
      received() {},
      finished() {},
      answered() {},
      ...own,
    }
  }

  fail(error: unknown): void {
    this.steps.push('FAILED')
    this.errors.push(error)
  }

  manners(version: Manners['version']): Manners {
    const receiveMax = version === 5 ? oneOf([2, 100]) : IN_FLIGHT_DEFAULT
    if (this.isCalm) return { version, receiveMax, ackDelayMsMax: 0, acksMax: Infinity }
    return { version, receiveMax, ackDelayMsMax: oneOf([0, 5, 60]), acksMax: oneIn(2) ? below(8) : Infinity }
  }

  /** It counts once it is sent. */
  publication(
    from: string,
    messageId: number,
    version: number,
    sent: (message: Message, packet: Outgoing['packet']) => void,
  ): Outgoing {
    const topic = oneOf([...TOPICS, 'jobs'])
    const expires = version === 5 && oneIn(3)
    const fields = { topic, payload: `m${++this.#count}`, qos: topic === 'jobs' ? 1 : 1 + below(2) }
    const packet = { cmd: 'publish', ...fields, messageId, properties: { messageExpiryInterval: expires ? 1 : 0 } }
    const message = { ...fields, from, expires, sentMs: performance.now(), settledMs: Infinity, mayRepeat: false }
    return { packet, sent: () => sent(this.messages.set(fields.payload, message).get(fields.payload)!, packet) }
  }

  /** A request that has reached a broker needs no answer to take effect, unless a store fails. */
  settle(requests: readonly Request[]): void {
    if (this.setting.failures > 0) return
    for (const one of requests) one.settledMs = Math.min(one.settledMs, performance.now())
  }
}

/** A client with a persistent session, which subscribes and publishes. */
class Device {
  readonly model: SessionModel
  readonly open = new Map<number, Delivery>()
  readonly #name: string
  readonly #version: Manners['version']
  readonly #history: History
  /** By packet identifier, in the order sent. `packet` is what a new connection repeats. */
  readonly #unanswered = new Map<number, { request: Request; packet?: Outgoing['packet'] }>()
  #lastId = 0
  #connection!: RoughConnection

  constructor(name: string, version: Manners['version'], history: History) {
    this.#name = name
    this.#version = version
    this.#history = history
    this.model = new SessionModel(name, history.messages)
  }

  async round(): Promise<void> {
    if (oneIn(5)) {
      this.#open()
      this.#connection.send(
        [this.#connectPacket(), ...this.#repeats(), ...this.#lastPackets()],
        oneOf(['atEnd', 'anywhere']),
      )
      // Two connections that are both in their handshake have no order.
      return sleep(SETTLE_MS)
    }
    await this.connect()
    for (let left = below(4); left > 0; left--) {
      this.#connection.send(this.#requests())
      await sleep(below(120))
    }
    this.#connection.send(this.#lastPackets(), oneOf(['atEnd', 'anywhere']))
    await sleep(oneOf([1, 1, 200, 1_500]))
  }

  async connect(): Promise<void> {
    const history = this.#history
    do {
      this.#open()
      this.#connection.send([this.#connectPacket()])
      while (this.#connection.isOpen && !this.#connection.isAccepted) await sleep(5)
      assert.ok(this.#connection.isAccepted || history.setting.failures > 0, `${this.#name} was refused`)
    } while (!this.#connection.isAccepted)
    history.settle(Array.from(this.#unanswered.values(), ({ request }) => request))
    const { subscriptions } = await history.brokers[0]!.state.inboxes.getSession({ tenant, client: this.#name }).catch(
      () => ({ subscriptions: null }),
    )
    if (subscriptions)
      this.model.checkSubscriptions(new Map(subscriptions.map(({ filter, qos }) => [filter!, qos ?? 0])))
    this.#connection.send(this.#repeats())
  }

  #open(): void {
    const history = this.#history
    const events = history.events(this.#name, {
      received: (delivery) => this.model.receive(delivery, history.setting.failures === 0),
      finished: (delivery) => this.model.finished(delivery),
      answered: (cmd, messageId) => {
        const one = this.#unanswered.get(messageId)!
        one.request.settledMs = Math.min(one.request.settledMs, performance.now())
        if (cmd !== 'pubrec') return void this.#unanswered.delete(messageId)
        one.packet = { cmd: 'pubrel', messageId }
        this.#connection.send([{ packet: one.packet }])
      },
    })
    const broker = oneOf(history.brokers)
    events.note(`opens a connection to ${broker.id}`)
    this.#connection = new RoughConnection(broker, history.manners(this.#version), { open: this.open, events })
  }

  #connectPacket(): Outgoing {
    return this.#connection.connectPacket(this.#name, false, DAY_SECONDS)
  }

  #repeats(): Outgoing[] {
    return [...this.#unanswered.values()].flatMap(({ packet, request }) => {
      return packet
        ? { packet: { ...packet, dup: true }, sent: () => Object.assign(request, { mayRepeat: packet.qos === 1 }) }
        : []
    })
  }

  #lastPackets(): Outgoing[] {
    return [...this.#requests(), ...(oneIn(2) ? [{ packet: { cmd: 'disconnect' } }] : [])]
  }

  #requests(): Outgoing[] {
    return Array.from({ length: below(5) }, () => {
      const messageId = ++this.#lastId
      if (oneIn(2)) {
        return this.#history.publication(this.#name, messageId, this.#version, (request, packet) =>
          this.#unanswered.set(messageId, { request, packet }),
        )
      }
      const [topic, qos] = [oneOf([...TOPICS, ...TOPICS, 'r/#']), oneOf([0, 1, 1, 2, 2, 2])]
      const fields =
        qos > 0
          ? { cmd: 'subscribe', subscriptions: [{ topic, qos }] }
          : { cmd: 'unsubscribe', unsubscriptions: [topic] }
      return {
        packet: { ...fields, messageId },
        sent: () => this.#unanswered.set(messageId, { request: this.model.change(topic, qos) }),
      }
    })
  }
}

/** Sends CONNECT and some messages, and hangs up without waiting for anything. */
async function runScript(name: string, history: History): Promise<void> {
  const [version, sent] = [oneOf([4, 5] as const), [] as Message[]]
  const connection = new RoughConnection(oneOf(history.brokers), history.manners(version), {
    open: new Map(),
    events: history.events(name, {}),
  })
  const messages = Array.from({ length: 1 + below(12) }, (_, at) =>
    history.publication(name, at + 1, version, (one) => sent.push(one)),
  )
  connection.send([connection.connectPacket(name, true, 0), ...messages], oneOf(['atEnd', 'anywhere']))
  await sleep(SETTLE_MS)
  history.settle(sent)
}

/** Takes jobs for a while. Its session then ends with the connection, by expiry, or at the next clean start. */
async function runWorker(name: string, history: History): Promise<void> {
  const events = history.events(name, { finished: ({ payload }) => history.finishedJobs.add(payload) })
  const connection = new RoughConnection(oneOf(history.brokers), history.manners(5), { open: new Map(), events })
  const subscribe = { cmd: 'subscribe', messageId: 1, subscriptions: [{ topic: GROUP, qos: 1 }] }
  connection.send([connection.connectPacket(name, true, oneOf([0, 1, 3])), { packet: subscribe }])
  await sleep(SETTLE_MS + below(500))
  connection.send([{ packet: { cmd: 'disconnect' } }], 'anywhere')
  await sleep(oneOf([1, 200, 1_500]))
}

async function run(history: History): Promise<void> {
  const [first] = history.brokers as [Broker]
  history.isCalm = true
  const setUp = await first.connect('set-up', { clean: true })
  setUp.send(...[1, 2, 2].map((qos, at) => publish(`r${at}`, qos, { topic: `r/${at}`, retain: true })))
  await setUp.expect('pubcomp', 2)
  // It keeps the group from being empty.
  await (await first.connect('reliable')).subscribe(GROUP, 1).then((client) => client.disconnect())
  history.isCalm = false

  const devices = ([3, 4, 5, 5] as const).map((version, at) => new Device(`d${at}`, version, history))
  const actors = [
    ...devices.map((one) => () => one.round()),
    (round: number) => runScript(`script${round}`, history),
    ...['w0', 'w1'].map((name) => () => runWorker(name, history)),
  ]
  await Promise.all(
    actors.map(async (act) => {
      for (let round = 0; round < ROUNDS && history.errors.length === 0; round++)
        await act(round).catch((thrown) => history.fail(thrown))
    }),
  )
  history.isCalm = true
  await sleep(SETTLE_MS)
  if (history.errors.length === 0) await Promise.all(devices.map((one) => one.connect()))
  const reliable = await first.connect('reliable')
  // The brokers find expired sessions in their scans.
  await sleep(history.errors.length > 0 ? 0 : 60_000)
  if (history.errors.length > 0) throw history.errors[0]

  const states = devices.map(({ model, open }) => ({
    missing: model.missing(),
    open: [...open.values()].filter((one) => !model.hasAcknowledged(one)),
  }))
  assert.deepEqual(
    states,
    devices.map(() => ({ missing: [], open: [] })),
  )
  const isLost = ({ topic, payload, settledMs, expires }: Message): boolean =>
    topic === 'jobs' &&
    settledMs < Infinity &&
    !expires &&
    !history.finishedJobs.has(payload) &&
    !reliable.payloads.includes(payload)
  assert.deepEqual({ lostJobs: [...history.messages.values()].filter(isLost) }, { lostJobs: [] })
  assert.ok(devices.some(({ model }) => model.deliveries > 0))
}

test.each<Setting>([{ failures: 0 }, { failures: 40 }])(
  'overlapping steps lose and repeat nothing, with %j',
  async (setting) => {
    const cluster = await startCluster()
    const history = new History(setting, [await cluster.broker(), await cluster.broker()])
    // A broker waits for another only after it has had its heartbeat.
    await sleep(8_000)
    await run(history).catch((cause: Error) => {
      const end = history.steps.indexOf('FAILED')
      const steps = history.steps.slice(0, end < 0 ? undefined : end)
      throw new Error(`${cause.message}\n\nAfter these steps:\n${steps.join('\n')}`, { cause })
    })
  },
)
