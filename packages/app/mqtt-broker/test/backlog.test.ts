/**
 * Random histories of a slow MQTT 3.1.1 or 5 subscriber with a small window and a small queue, checked against
 * backlog-model.ts after every step. `SIM_SEED` selects other histories.
 */
import assert from 'node:assert/strict'
import { currentSimulation, sleep, test } from '@base-kv/sim/stores'
import { type Arrival, type Message, SubscriberModel } from './backlog-model.ts'
import { abandonConnect, HEARTBEAT_MS, lasting, startCluster, type TestClient } from './failing-brokers.ts'
import { type RuledBroker, ruledBroker } from './ruled-brokers.ts'

const STEPS = 600
const QUEUE_MAX = 16
const WINDOW = 3
const BURST_MAX = 10
const TOPICS = ['a/1', 'a/2']
const EXPIRY_SECONDS = 6
const SETTLE_MS = 250
/** No step starts this close to an expiry. */
const MARGIN_MS = 2_000
/** The jobs of an offline member are passed on within this time. */
const SCAN_MS = 5 * HEARTBEAT_MS
const RULES = { source: [], prompt: [], slow: [] }

const below = (bound: number): number => currentSimulation().guest.random.below(bound)
const oneOf = <T>(all: readonly T[]): T => all[below(all.length)]!
const oneIn = (count: number): boolean => below(count) === 0

interface Mix {
  readonly qos: readonly number[]
  readonly expires?: boolean
  readonly changesRules?: boolean
  /** The subscriber shares its messages with one that acknowledges at once. */
  readonly isShared?: boolean
}

interface Actors {
  readonly brokers: readonly RuledBroker[]
  readonly source: TestClient
  readonly prompt: TestClient
}

const takeArrivals = (client: TestClient | null): Arrival[] =>
  (client?.received.splice(0) ?? [])
    .filter(({ cmd }) => cmd === 'publish')
    .map(({ topic = '', payload, qos = 0, messageId = 0, dup = false }) => ({
      topic,
      payload: String(payload),
      qos,
      messageId,
      dup,
    }))

class History {
  readonly steps: string[] = []
  deliveries = 0
  readonly #mix: Mix
  readonly #actors: Actors
  readonly #model: SubscriberModel
  readonly #published: Message[] = []
  /** By payload: the jobs that no member has been sent, and those that one was sent at QoS 2. */
  readonly #unsentJobs = new Map<string, Message>()
  readonly #sentOnce = new Set<string>()
  #client: TestClient | null = null
  #isClean = true

  constructor(mix: Mix, actors: Actors) {
    this.#model = new SubscriberModel()
    this.#mix = mix
    this.#actors = actors
  }

  async step(): Promise<void> {
    const client = this.#client
    if (this.#mix.changesRules && oneIn(8)) await this.#changeRules()
    else if (oneIn(15)) await sleep(below(8_000))
    else if (oneIn(2)) await this.#publish()
    else if (!client) await this.#connect()
    else if (oneIn(4)) await this.#disconnect(client)
    else if (oneIn(6)) await this.#subscribe(client)
    else await this.#acknowledge(client, oneOf([1, 2, 20]))
    await this.#check()
  }

  #note(...what: unknown[]): void {
    this.steps.push(`${(performance.now() / 1_000).toFixed(1)} s: ${JSON.stringify(what).replaceAll('"', '')}`)
  }

  async #connect(): Promise<void> {
    const [protocolVersion, clean] = [oneOf([4, 4, 5]), oneIn(this.#mix.changesRules ? 5 : 2)]
    const receiveMaximum = protocolVersion === 5 ? oneOf([1, WINDOW]) : WINDOW
    const fields = { protocolVersion, clean, properties: { receiveMaximum, sessionExpiryInterval: clean ? 0 : 86_400 } }
    this.#note('connects', fields)
    this.#isClean = clean
    this.#model.connect(clean, receiveMaximum)
    const client = (this.#client = await oneOf(this.#actors.brokers).connect('slow', fields, ['publish']))
    const isPresent = client.received[0]?.sessionPresent
    await this.#check()
    if (!isPresent || this.#mix.isShared) await this.#subscribe(client)
  }

  async #disconnect(client: TestClient): Promise<void> {
    this.#note('disconnects')
    if (oneIn(2)) client.socket.destroy()
    else await client.disconnect()
    if (this.#isClean || !oneIn(4)) return
    await this.#check()
    this.#note('drops a connection before CONNACK')
    await abandonConnect(oneOf(this.#actors.brokers), 'slow')
  }

  async #subscribe(client: TestClient): Promise<void> {
    const qos = oneIn(2) ? 2 : oneOf(this.#mix.qos)
    this.#note('subscribes at', qos)
    this.#model.subscribe(qos)
    await client.subscribe(this.#mix.isShared ? '$share/g/a/+' : 'a/+', qos)
  }

  async #acknowledge(client: TestClient, windows: number): Promise<void> {
    const { inFlight } = this.#model
    for (let left = windows; left > 0 && inFlight.size > 0; left--) {
      const some = [...inFlight.values()].slice(0, left > 1 ? WINDOW : 1 + below(WINDOW))
      this.#note('acknowledges', ...some.map(({ payload }) => payload))
      for (const { payload, qos, messageId } of some) {
        inFlight.delete(payload)
        client.send({ cmd: qos === 1 ? 'puback' : 'pubrec', messageId, reasonCode: 0 })
      }
      await this.#check()
    }
  }

  async #publish(): Promise<void> {
    const [{ source }, { expires, isShared }] = [this.#actors, this.#mix]
    const [topic, qos, seconds] = [oneOf(TOPICS), oneOf(this.#mix.qos), expires && oneIn(3) ? EXPIRY_SECONDS : 0]
    const burst = Array.from({ length: 1 + below(BURST_MAX) }, (_, at): Message => {
      return {
        topic,
        qos,
        payload: `m${this.#published.length + at}`,
        expiresMs: Date.now() + (seconds * 1_000 || Infinity),
      }
    })
    this.#note('publishes', { topic, qos, seconds }, ...burst.map(({ payload }) => payload))
    this.#published.push(...burst)
    for (const one of burst) {
      if (isShared) this.#unsentJobs.set(one.payload, one)
      else this.#model.publish(one)
    }
    source.received.length = 0
    source.send(...burst.map((one) => ({ cmd: 'publish', ...one, properties: { messageExpiryInterval: seconds } })))
    const startMs = Date.now()
    if (qos > 0) await source.expect(qos === 1 ? 'puback' : 'pubcomp', burst.length)
    assert.ok(Date.now() - startMs < SETTLE_MS, 'the publisher waited for the subscriber')
  }

  async #changeRules(): Promise<void> {
    const slow = oneIn(this.#mix.isShared ? 2 : 4) ? [] : [oneOf(TOPICS)]
    this.#note('is denied', slow)
    this.#model.deny(slow)
    for (const broker of this.#actors.brokers) broker.setRules({ ...RULES, slow })
    if (!this.#mix.isShared) return
    await sleep(SCAN_MS)
    // A member that lost a permission has left its group.
    if (this.#client && slow.length === 0) await this.#subscribe(this.#client)
  }

  async #check(): Promise<void> {
    await sleep(SETTLE_MS)
    const model = this.#model
    for (const got of takeArrivals(this.#client)) {
      this.#note('gets', got)
      this.deliveries++
      if (!model.receive(got)) continue
      if (this.#mix.isShared) this.#receiveJob(got)
      else model.receiveFirst(got)
    }
    for (const got of takeArrivals(this.#actors.prompt)) this.#receiveJob(got)
    if (this.#client?.socket.destroyed) {
      this.#client = null
      model.disconnect()
    }
    model.checkSettled()
    for (const { topic, payload } of this.#unsentJobs.values())
      assert.ok(model.mayHold(topic), `no member of the group got ${payload}`)
    while (this.#published.some(({ expiresMs }) => Math.abs(expiresMs - Date.now()) < MARGIN_MS)) await sleep(500)
  }

  #receiveJob({ payload, qos }: Arrival): void {
    assert.ok(!this.#sentOnce.has(payload), `${payload} was sent at QoS 2, and then again`)
    if (qos === 2) this.#sentOnce.add(payload)
    this.#unsentJobs.delete(payload)
  }
}

test.each<[string, Mix]>([
  ['expiry', { qos: [1, 1, 2], expires: true }],
  ['QoS 0', { qos: [0, 2] }],
  ['changing rules', { qos: [2], changesRules: true }],
  ['everything', { qos: [0, 1, 1, 2], expires: true, changesRules: true }],
  ['a group', { qos: [1, 2], isShared: true }],
  ['a group and changing rules', { qos: [1, 2], isShared: true, changesRules: true }],
])('a slow subscriber receives what the model says, with %s', async (_name, mix) => {
  const cluster = await startCluster()
  const start = (): Promise<RuledBroker> => ruledBroker(cluster, RULES, { queueMax: QUEUE_MAX, inFlightMax: WINDOW })
  const brokers = [await start(), await start()] as const
  await sleep(SCAN_MS)
  const [source, prompt] = [
    await brokers[0].connect('source', lasting(0)),
    await brokers[1].connect('prompt', lasting(60)),
  ]
  if (mix.isShared) await prompt.subscribe('$share/g/a/+', 2)
  const history = new History(mix, { brokers, source, prompt })
  try {
    for (let step = 0; step < STEPS; step++) await history.step()
  } catch (cause) {
    throw new Error(`${(cause as Error).message}\n\nThe last steps:\n${history.steps.slice(-60).join('\n')}`, { cause })
  }
  assert.ok(history.deliveries > 0)
  assert.deepEqual(
    brokers.flatMap(({ errors }) => errors),
    [],
  )
})
