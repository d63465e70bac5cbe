/**
 * Random MQTT 3.1.1 and 5 clients on three brokers that stop and crash. After every step, each connected client must have
 * received exactly what the reference model says. `SIM_SEED` selects other histories.
 */
import assert from 'node:assert/strict'
import { KvError } from '@base-kv/base'
import { currentSimulation, sleep, test } from '@base-kv/sim/stores'
import type { TestClient } from '../../../mqtt/mqtt-engine/test/test-client.ts'
import { BrokerModel, type Message } from './broker-model.ts'
import { type Broker, startServices } from './servers.ts'

const STEPS = 250
const CLIENTS = ['c1', 'c2', 'c3', 'c4', 'c5']
const TOPICS = ['a', 'a/1', 'a/2', 'job/1', 'job/2']
const FILTERS = ['a/#', 'a/+', 'a/1', 'will/+', 'will/#', '$share/g/job/1', '$share/h/job/2']
const INTERVALS_SECONDS = [0, 10, 60]
const NEVER = 0xffff_ffff
const SESSION_TAKEN_OVER = 0x8e
const DISCONNECT_WITH_WILL = 4

/** All the effects of a step arrive within this time. */
const SETTLE_MS = 150
/** No step starts this close to a deadline. A takeover from a dead broker takes 2 s, and a death is timed by heartbeats. */
const [BEFORE_DEADLINE_MS, AFTER_DEADLINE_MS] = [3_000, 5_000]
/** The brokers notice a crash within these bounds. */
const [DETECTION_MIN_MS, DETECTION_MAX_MS] = [4_000, 15_000]

const below = (bound: number): number => currentSimulation().guest.random.below(bound)
const oneOf = <T>(all: readonly T[]): T => all[below(all.length)]!
const oneIn = (count: number): boolean => below(count) === 0
const millisecondsOf = (seconds: number): number => (seconds === NEVER ? Infinity : seconds * 1_000)

interface Connected {
  readonly id: string
  readonly client: TestClient
  readonly broker: Broker
  readonly isV5: boolean
  readonly expirySeconds: number
  /** The number of its PUBLISH packets that have been compared. */
  compared: number
}

interface Compared {
  readonly topic: string
  readonly payload: string
  readonly qos: number
  readonly retain: boolean
  readonly ids: readonly number[]
  readonly expires: boolean
}

/** Order is guaranteed only within a topic and QoS. */
const described = (messages: readonly Compared[]): string[] =>
  messages
    .toSorted((a, b) => a.topic.localeCompare(b.topic) || a.qos - b.qos)
    .map(({ topic, payload, qos, retain, ids, expires }) =>
      JSON.stringify([topic, payload, { qos, retain, ids: ids.toSorted((a, b) => a - b), expires }]).replaceAll(
        '"',
        '',
      ),
    )

/** Cuts a broker off from the cluster, so that nothing it does while it closes has an effect. */
function isolate({ faults, mq }: Broker): void {
  faults.around =
    faults.aroundRoutes =
    faults.aroundRetained =
      () => Promise.reject(new KvError('Unavailable', 'the broker has crashed'))
  faults.isDeaf = true
  mq.emit = (_message, done) => done?.()
}

class History {
  readonly steps: string[] = []
  deliveries = 0
  readonly #model = new BrokerModel()
  readonly #connected = new Map<string, Connected>()
  readonly #brokers: Broker[]
  readonly #startBroker: () => Promise<Broker>
  #count = 0

  constructor(brokers: Broker[], startBroker: () => Promise<Broker>) {
    this.#brokers = brokers
    this.#startBroker = startBroker
  }

  async step(): Promise<void> {
    const id = oneOf(CLIENTS)
    const one = this.#connected.get(id)
    if (oneIn(40)) await this.#replaceBroker()
    else if (oneIn(25)) await sleep(below(30_000))
    else if (!one) await (oneIn(2) ? this.#connect(id) : null)
    else if (oneIn(12)) await this.#connect(id)
    else if (oneIn(7)) await this.#disconnect(one)
    else if (oneIn(10)) await this.#unsubscribe(one)
    else if (oneIn(3)) await this.#subscribe(one)
    else this.#publish(one)
    await sleep(SETTLE_MS)
    const isNear = (atMs: number) => atMs - BEFORE_DEADLINE_MS < Date.now() && Date.now() < atMs + AFTER_DEADLINE_MS
    while (this.#model.deadlines.some(isNear)) await sleep(1_000)
    this.#model.passTime()
    for (const each of this.#connected.values()) this.#compare(each)
    this.#model.checkGroups()
  }

  #note(...what: unknown[]): void {
    this.steps.push(`${(performance.now() / 1_000).toFixed(1)} s: ${JSON.stringify(what).replaceAll('"', '')}`)
  }

  #message(from: string, topic: string, lifeSeconds = 0): Message {
    const retain = !topic.startsWith('job') && oneIn(4)
    const payload = retain && oneIn(4) ? '' : `m${++this.#count}`
    const expiresMs = lifeSeconds > 0 ? Date.now() + lifeSeconds * 1_000 : Infinity
    return { topic, payload, qos: below(3), retain, from, expiresMs }
  }

  async #connect(id: string): Promise<void> {
    const [broker, isV5, clean] = [oneOf(this.#brokers), !oneIn(3), oneIn(5)]
    const expirySeconds = isV5 ? oneOf([...INTERVALS_SECONDS, NEVER]) : clean ? 0 : NEVER
    const willDelayInterval = isV5 ? oneOf(INTERVALS_SECONDS) : 0
    const message = oneIn(3) ? null : this.#message(id, `will/${id}`)
    const packet = {
      protocolVersion: isV5 ? 5 : 4,
      clean,
      properties: { sessionExpiryInterval: expirySeconds, receiveMaximum: oneOf([1, 100]) },
      ...(message && { will: { ...message, properties: { willDelayInterval } } }),
    }
    this.#note(id, 'connects to', broker.id, packet)
    const will = message && { message, delayMs: willDelayInterval * 1_000 }
    const isPresent = this.#model.connect(id, { cleanStart: clean, expiryMs: millisecondsOf(expirySeconds), will })
    const previous = this.#connected.get(id)
    const client = await broker.connect(id, packet)
    const [{ returnCode, reasonCode, sessionPresent } = {}] = client.received
    assert.deepEqual({ code: returnCode ?? reasonCode, sessionPresent }, { code: 0, sessionPresent: isPresent })
    this.#connected.set(id, { id, client, broker, isV5, expirySeconds, compared: 0 })
    await previous?.client.closed()
    if (previous?.isV5) assert.equal(previous.client.received.at(-1)?.reasonCode, SESSION_TAKEN_OVER)
  }

  async #disconnect({ id, client, isV5, expirySeconds }: Connected): Promise<void> {
    const isAbrupt = oneIn(2)
    const keepsWill = isAbrupt || (isV5 && oneIn(2))
    const changed = !isAbrupt && isV5 && expirySeconds > 0 && oneIn(2) ? oneOf([...INTERVALS_SECONDS, NEVER]) : null
    this.#note(id, 'disconnects', { isAbrupt, keepsWill, changed })
    this.#model.disconnect(id, { keepsWill, expiryMs: changed === null ? null : millisecondsOf(changed) })
    this.#connected.delete(id)
    const properties = changed === null ? {} : { sessionExpiryInterval: changed }
    if (isAbrupt) client.socket.destroy()
    else client.send({ cmd: 'disconnect', reasonCode: keepsWill ? DISCONNECT_WITH_WILL : 0, properties })
    await client.closed()
  }

  async #subscribe({ id, client, isV5 }: Connected): Promise<void> {
    const topic = oneOf(FILTERS)
    const nl = isV5 && !topic.startsWith('$') && oneIn(3)
    const options = { qos: below(3), nl, rap: isV5 && oneIn(2), rh: isV5 ? below(3) : 0, id: isV5 ? below(4) : 0 }
    this.#note(id, 'subscribes to', topic, options)
    this.#model.subscribe(id, topic, options)
    const properties = options.id > 0 ? { subscriptionIdentifier: options.id } : {}
    client.send({ cmd: 'subscribe', subscriptions: [{ topic, ...options }], properties })
    const subacks = await client.expect('suback', client.all('suback').length + 1)
    assert.deepEqual(subacks.at(-1)?.granted, [options.qos])
  }

  async #unsubscribe({ id, client }: Connected): Promise<void> {
    const filter = oneOf(FILTERS)
    this.#note(id, 'unsubscribes from', filter)
    this.#model.unsubscribe(id, filter)
    client.send({ cmd: 'unsubscribe', unsubscriptions: [filter] })
    await client.expect('unsuback', client.all('unsuback').length + 1)
  }

  #publish({ id, client, isV5 }: Connected): void {
    const messageExpiryInterval = isV5 && oneIn(3) ? oneOf(INTERVALS_SECONDS) : 0
    const message = this.#message(id, oneOf(TOPICS), messageExpiryInterval)
    this.#note(id, 'publishes', { ...message, expiresMs: messageExpiryInterval * 1_000 })
    this.#model.publish(message)
    client.send({ cmd: 'publish', ...message, properties: { messageExpiryInterval } })
  }

  /** One of its clients may reconnect before the other brokers notice a crash. */
  async #replaceBroker(): Promise<void> {
    const [broker] = this.#brokers.splice(below(this.#brokers.length), 1) as [Broker]
    const crashes = !oneIn(3)
    const clients = [...this.#connected.values()].filter((one) => one.broker === broker).map(({ id }) => id)
    // The last, so that the others are gone when its will is published.
    const returning = crashes && oneIn(2) ? clients.at(-1) : undefined
    this.#note(broker.id, crashes ? 'crashes' : 'stops', clients)
    for (const id of clients) {
      this.#connected.delete(id)
      this.#model.disconnect(id, { keepsWill: true, detectionMs: id === returning ? 0 : DETECTION_MIN_MS })
    }
    if (crashes) isolate(broker)
    const closed = broker.server.close()
    if (returning) await this.#connect(returning)
    this.#brokers.push(await this.#startBroker())
    await Promise.all([closed, sleep(DETECTION_MAX_MS)])
  }

  #compare(one: Connected): void {
    const { id, client, isV5 } = one
    assert.ok(!client.socket.destroyed, `${id} was disconnected`)
    const got = client
      .all('publish')
      .slice(one.compared)
      .map(({ topic = '', payload, qos = 0, retain = false, properties = {} }) => ({
        topic,
        payload: String(payload),
        qos,
        retain,
        ids: [properties.subscriptionIdentifier ?? []].flat() as number[],
        expires: Boolean(properties.messageExpiryInterval),
      }))
    one.compared += got.length
    this.deliveries += got.length
    const expected = this.#model
      .takeDeliveries(
        id,
        got.map(({ payload }) => payload),
      )
      .map((each) => ({ ...each, ids: isV5 ? each.ids : [], expires: isV5 && each.expiresMs < Infinity }))
    assert.deepEqual({ [id]: described(got) }, { [id]: described(expected) })
  }
}

test('clients receive what the reference model says', async () => {
  const { broker, inbox, dist, retain } = await startServices()
  // The stores' clocks would otherwise stand still.
  for (const { time } of [inbox, dist, retain]) Object.defineProperty(time, 'nowMs', { get: () => Date.now() })
  const history = new History([await broker(), await broker(), await broker()], broker)
  // A broker judges no other until it has run for three heartbeats.
  await sleep(DETECTION_MAX_MS)
  try {
    for (let step = 0; step < STEPS; step++) await history.step()
  } catch (thrown) {
    throw new Error(`${(thrown as Error).message}\n\nAfter these steps:\n${history.steps.join('\n')}`, {
      cause: thrown,
    })
  }
  assert.ok(history.deliveries > 0)
})
