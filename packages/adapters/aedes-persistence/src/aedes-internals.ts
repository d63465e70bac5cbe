/**
 * The only module that patches aedes or uses its private members. It makes aedes a host of the MQTT engine.
 *
 * aedes assumes a persistence that completes calls in order and a broker that does not fail between them. It handles a
 * client's packets concurrently, acknowledges QoS 1 before storing, and sends live messages beside the backlog. The
 * persistence interface cannot correct that, so the engine takes over message flow. aedes still runs the CONNECT,
 * SUBSCRIBE and UNSUBSCRIBE procedures, keep-alive and heartbeats, and the engine calls its hooks and emits its events.
 *
 * | Patched                              | Why                                                                 |
 * |--------------------------------------|---------------------------------------------------------------------|
 * | `preConnect`, the client's parser    | Process packets in order; refuse oversized ones from their header   |
 * | `Client.prototype._connectTimer`     | Make the parser strict before it reads the first byte               |
 * | `authenticate`                       | Take over the session before CONNACK                                |
 * | `authorizeSubscribe`                 | Store only granted filters; set Session Present without filters     |
 * | `addSubscriptions`                   | Get the subscription that was authorized, instead of a copy         |
 * | `removeSubscriptions`                | Keep a subscription that is refused when its session resumes        |
 * | `emit`                               | Know when the listeners of `subscribe` have run                     |
 * | SUBACK                               | Report the granted QoS, also of a filter that is repeated           |
 * | `publish`, `counter`                 | Store in order and in batches; keep numbers rising across restarts  |
 * | `deliver0`, `deliverQoS`             | Serve persistent sessions from their queue only                     |
 * | `_eos`, `will`                       | Publish the will after earlier messages, unless another broker has  |
 * | `registerClient`, `unregisterClient` | Keep a closed connection from displacing its successor              |
 * | `client.unsubscribe`                 | Leave a shared subscription's group before UNSUBACK                 |
 * | `mq.on`, `mq.close`                  | Ignore stale takeover notices; finish closing connections first     |
 *
 * `checkAedes` verifies at start that these members exist.
 */
import type { EventEmitter } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { PassThrough } from 'node:stream'
import { KvError } from '@base-kv/base/internal'
import {
  checkConnect,
  ConnectRefused,
  type Emitter,
  type Engine,
  type Host,
  type Link,
  type LinkHandlers,
  type Listener,
  makeStrict,
  MESSAGE_BYTES_MAX,
  PARSER_MEMBERS,
  type PrivateParser,
  PUBLISH_HEADER_BYTES,
  tooLarge,
  watchSendQueue,
  within,
} from '@base-kv/mqtt-engine/internal'
import { checkFilter, passingTopicLimits } from '@base-kv/topics/internal'
import type { Aedes, Client as AedesClient, SubscribePacket, UnsubscribePacket } from 'aedes'
import * as mqtt from 'mqtt-packet'
import type { Client, Done, Packet, SubscribeDone, SubscribingBroker, Subscription } from './aedes-types.ts'

/** Must equal the peer dependency. */
export const TESTED_AEDES = '~1.2.0 || ~1.3.0 || ~2.2.1'

/** The adapter does not pass the properties of MQTT 5 between aedes and the engine. */
const PROTOCOL_LEVEL_MAX = 4

/** A broker's options, hooks and events, with the adapter's packet type. */
export interface AedesBroker extends Pick<Aedes, 'id' | 'closed' | 'emit'>, SubscribingBroker {
  readonly mq: Emitter & { close(done: () => void): unknown }
  readonly opts: { readonly heartbeatInterval: number }
  readonly clients: Readonly<Record<string, Client | undefined>>
  readonly maxTopicLevels: number
  readonly maxInflightInbound: number
  readonly queueLimit: number
  authorizePublish(client: Client | null, packet: Packet, done: Done): void
  authorizeForward(client: Client, packet: Packet): Packet | null | void
  published(packet: Packet, client: Client | null, done: Done): void
  publish(packet: Packet, client?: Client | Done | null, done?: Done): void
}

/** Global, so that copies of this module can share one aedes. */
const ON_CLIENT = Symbol.for('base-kv.aedes.onClient')

interface SubscriptionStore {
  addSubscriptions(client: Client, subscriptions: readonly Subscription[]): Promise<void>
  removeSubscriptions(client: Client, filters: readonly string[]): Promise<void>
}

interface PrivateBroker extends AedesBroker, Pick<Aedes, 'handle' | 'preConnect' | 'authenticate' | 'on'> {
  [ON_CLIENT]?: (client: PrivateClient) => void
  readonly version: string
  /** `drainTimeout` is in milliseconds; 0: none. */
  readonly opts: AedesBroker['opts'] & { readonly drainTimeout: number }
  /** In seconds; 0: none. */
  readonly keepaliveLimit: number
  readonly persistence: SubscriptionStore
  counter: number
  registerClient(client: Client): void
  unregisterClient(client: Client): void
  unsubscribe(filter: string, listener: Listener, done: () => void): void
}

interface PrivateClient extends AedesClient {
  readonly broker: PrivateBroker
  readonly _parser: PrivateParser
  readonly _keepaliveTimer: NodeJS.Timeout | null
  /** Runs while the socket is full. */
  readonly _drainTimer: NodeJS.Timeout | null
  /** From CONNECT. aedes copies it to `will` when it accepts the connection. */
  readonly _will: Packet | null | undefined
  will: Packet | null
  readonly subscriptions: Record<string, Omit<Subscription, 'topic'> & { readonly func: Listener }>
  /** aedes reads from the socket only while this is 0. */
  _parsingBatch: number
  /** Called once and synchronously by `close`, before aedes reads the will. */
  _eos(): void
  deliver0(packet: Packet, done?: () => void): void
  deliverQoS(packet: Packet, done?: () => void): void
  waitForDrain(done: () => void): void
  pause(): void
  resume(): void
}

/** aedes would count shared subscriptions wrongly, and does not see the packets that the engine handles. */
const UNSUPPORTED_OPTIONS = ['maxSubscriptions', 'maximumPacketSize']

const BROKER_MEMBERS = {
  function: ['handle', 'publish', 'registerClient', 'unregisterClient', 'preConnect', 'authenticate', 'published'],
  number: ['counter', 'maxTopicLevels', 'queueLimit'],
  object: ['mq', 'opts', 'clients'],
}
const CLIENT_MEMBERS = {
  function: ['_eos', 'deliver0', 'deliverQoS', 'waitForDrain', 'pause', 'resume'],
  number: ['_parsingBatch'],
  boolean: ['connackSent'],
  object: ['_parser', '_keepaliveTimer', '_drainTimer', '_will', 'will', 'subscriptions', '_connectTimer'],
}

/** @throws KvError BadConfig if the broker is not built as this module assumes */
export function checkAedes(given: object): AedesBroker {
  const broker = given as PrivateBroker
  const assume = (holds: boolean, problem: string): void => {
    if (holds) return
    const message = `aedes ${broker.version} is not supported: ${problem}`
    throw new KvError('BadConfig', message, { hint: `install aedes@${TESTED_AEDES}` })
  }
  const checkMembers = (name: string, owner: object, members: Record<string, string[]>): void => {
    for (const [type, keys] of Object.entries(members)) {
      for (const key of keys) assume(typeof Reflect.get(owner, key) === type, `${name}.${key} is not of type ${type}`)
    }
  }
  // A minor release can change how aedes calls the persistence, which the checks below would not notice.
  assume(
    /^(?:1\.[0-3]\.|2\.2\.(?!0))/.test(String(broker.version)),
    'the adapter has not been tested with this version',
  )
  checkMembers('broker', broker, BROKER_MEMBERS)
  for (const option of UNSUPPORTED_OPTIONS) {
    if (!Reflect.get(broker, option)) continue
    throw new KvError('BadConfig', `the adapter does not support aedes's option ${option}`, {
      hint: 'remove it, and use the hook authorizeSubscribe or authorizePublish for limits of your own',
    })
  }
  const probe = broker.handle(new PassThrough()) as PrivateClient
  let sawClose = false
  try {
    checkMembers('client', probe, CLIENT_MEMBERS)
    checkMembers('parser', probe._parser, PARSER_MEMBERS)
    assume(probe._parser.listenerCount('packet') === 1, 'the parser does not have exactly one packet listener')
    assume(typeof probe._parser.packet?.length === 'number', 'the parser does not expose the packet length')
    onClose(probe, () => (sawClose = true))
  } finally {
    probe.close()
  }
  assume(sawClose, 'closing a client does not call _eos')
  return broker
}

/**
 * Calls `run` for each new client of this broker. Wrapping `broker.handle` would miss servers that were given it before
 * `listen`, so this intercepts the last assignment of the client's constructor. Clients of other brokers are unaffected.
 */
function onNewClient(broker: PrivateBroker, run: (client: PrivateClient) => void): void {
  const probe = broker.handle(new PassThrough())
  probe.close()
  broker[ON_CLIENT] = run
  Object.defineProperty(Object.getPrototypeOf(probe), '_connectTimer', {
    configurable: true,
    set(this: PrivateClient, value: unknown) {
      Object.defineProperty(this, '_connectTimer', { value, writable: true, enumerable: true, configurable: true })
      this.broker[ON_CLIENT]?.(this)
    },
  })
}

/** Sends the error's CONNACK, if it has one, before `close` is called. */
function refuseConnect(client: PrivateClient, error: Error, close: () => void): void {
  const closeIfOpen = (): void => void (client.closed || close())
  if (!(error instanceof ConnectRefused) || client.closed) return closeIfOpen()
  const connack = { cmd: 'connack', returnCode: error.errorCode, sessionPresent: false } as const
  client.pause()
  client.conn.write(mqtt.generate(connack), (failure) => {
    if (!failure) client.broker.emit('connackSent', connack, client)
    setImmediate(closeIfOpen)
  })
}

function onClose(client: PrivateClient, run: () => void): void {
  const original = client._eos.bind(client)
  client._eos = () => {
    original()
    run()
  }
}

/**
 * Wraps a hook, and every hook that is assigned to it later. A replaced wrapper only forwards, so the adapter's part
 * runs once even if the new hook calls the previous one.
 */
export function wrapHook<Owner, Name extends keyof Owner>(
  owner: Owner,
  name: Name,
  wrap: (own: Owner[Name]) => Owner[Name],
): void {
  type Hook = (...args: unknown[]) => unknown
  const around = (hook: unknown): Hook => {
    const own = (hook as Hook).bind(owner)
    const wrapped = wrap(own as Owner[Name]) as Hook
    const wrapper: Hook = (...args) => (current === wrapper ? wrapped(...args) : own(...args))
    return wrapper
  }
  // The hook may already be wrapped.
  const inner = Object.getOwnPropertyDescriptor(owner, name)
  let current = around(owner[name])
  Object.defineProperty(owner, name, {
    configurable: true,
    enumerable: true,
    get: () => current,
    set(hook: unknown) {
      inner?.set?.call(owner, hook)
      current = around(inner?.get ? inner.get.call(owner) : hook)
    },
  })
}

/** The brokers that were passed to `shareSubscriptions`. */
export const sharingBrokers = new WeakSet<object>()

/** The engine of each broker that runs on this adapter. */
export const engines = new WeakMap<object, Engine>()

export const isListening = (client: Client, filter: string): boolean =>
  (client as PrivateClient).subscriptions[filter] !== undefined

/** As `client.unsubscribe`, which from aedes 1.3 waits for the SUBSCRIBE in progress, and so must not be awaited by one. */
export function stopListening(given: Client, filter: string, done: () => void): void {
  const client = given as PrivateClient
  const { broker, subscriptions } = client
  const held = subscriptions[filter]
  if (!held) return done()
  delete subscriptions[filter]
  broker.unsubscribe(filter, held.func, () => {
    done()
    broker.emit('unsubscribe', [filter], client)
    const payload = Buffer.from(JSON.stringify({ clientId: client.id, subs: [filter] }))
    broker.publish({ topic: `$SYS/${broker.id}/new/unsubscribes`, payload })
  })
}

/**
 * Runs a step before aedes handles the client's UNSUBSCRIBE packets and `client.unsubscribe` calls. If it rejects, the
 * request fails.
 * @param step returns null if it has nothing to do for these filters
 */
export function beforeUnsubscribe(given: Client, step: (filters: readonly string[]) => Promise<void> | null): void {
  const client = given as PrivateClient
  const own = client.unsubscribe.bind(client)
  client.unsubscribe = (request, done = () => {}) => {
    const filters = [(request as Partial<UnsubscribePacket>).unsubscriptions ?? request].flat() as string[]
    const pending = step(filters)
    if (pending) pending.then(() => own(request, done), done)
    else own(request, done)
  }
}

/** aedes sets Session Present only if it has a subscription to restore. This one is never granted. */
export const SESSION_PRESENT: Subscription = Object.freeze({ topic: '$SYS/session-present', qos: 0 })

const SUBSCRIPTION_REFUSED = 0x80
const returnCodes = new WeakMap<Subscription, number>()
const whenAuthorized = new WeakMap<Subscription, Done>()
/** The answer of `authorizeSubscribe` that aedes is being given at this moment. */
let answering: { readonly client: Client; readonly asked: Subscription; readonly topic: string | undefined } | undefined
const originals = new WeakMap<Subscription, Subscription>()
/** From 1.3, aedes passes the persistence a copy of the subscription that was authorized. */
export const originalOf = (given: Subscription): Subscription => originals.get(given) ?? given
/** Each client's latest write of subscriptions. */
export const subscriptionWrites = new WeakMap<Client, Promise<void>>()
/** An application's hook may never answer for a client that has closed. */
const CLOSED_AUTHORIZE_MS = 5_000

/**
 * Wraps the callback of `authorizeSubscribe` to record the return code for SUBACK, where aedes would repeat the requested
 * QoS. Every wrapper of that hook must use it; the outermost is called last and decides.
 */
export const recordingGrant =
  (client: Client, asked: Subscription, done: SubscribeDone): SubscribeDone =>
  (error, granted) => {
    returnCodes.set(asked, granted ? (granted.qos ?? 0) : SUBSCRIPTION_REFUSED)
    const outer = answering
    answering = { client, asked, topic: granted?.topic }
    try {
      done(error, granted)
    } finally {
      answering = outer
    }
    whenAuthorized.get(asked)?.(error)
  }

export interface BrokerHandlers {
  /** Stands in for each client's Receive Maximum. */
  readonly inFlightMax: number
  /** CONNECT has arrived. The client is not yet authenticated. */
  accept(link: AedesLink): void
  /** The client is authenticated. Rejecting refuses the connection. */
  open(client: Client): Promise<void>
  granted(client: Client, asked: Subscription, granted: Subscription): void
  subscriptionsChanged(client: Client): void
  /** The application's listeners of `subscribe` have run. aedes opens the stream of retained messages in the same tick. */
  subscribed(client: Client): void
  /** Another broker has announced a connection with this client ID, which may be older than the one here. */
  connectedElsewhere(clientId: string): void
  publish(packet: Packet, client: Client | null, done: Done): void
  /** Resolves when closed connections no longer need the emitter. */
  closing(): Promise<void>
}

/** The versions of aedes that remove every filter of an UNSUBSCRIBE from the store. */
const REMOVES_ALL_FILTERS = /^1\.[0-2]\./

const SERVER_UNAVAILABLE = 3
/** More than a broker can publish. */
const NUMBERS_PER_MS = 1_000

export function patchBroker(given: AedesBroker, handlers: BrokerHandlers): void {
  const broker = given as PrivateBroker
  broker.counter = Math.max(broker.counter, Date.now() * NUMBERS_PER_MS)
  broker.publish = (packet, client, done) => {
    if (typeof client === 'function') handlers.publish(packet, null, client)
    else handlers.publish(packet, client ?? null, done ?? (() => {}))
  }
  onNewClient(broker, (client) => {
    makeStrict(client._parser, PROTOCOL_LEVEL_MAX)
    client._parser
      .removeAllListeners('error')
      .on('error', (error: Error) => refuseConnect(client, error, () => client.emit('error', error)))
  })
  wrapHook(broker, 'preConnect', (own) => (client, packet, done) => {
    handlers.accept(new AedesLink(client, packet.protocolVersion ?? 0, handlers.inFlightMax))
    own(client, packet, (error, success) => {
      if (error || success !== true) {
        done(error, success)
        // Without an error, aedes would leave the connection open.
        return client.close()
      }
      // After the hook, which may change the packet. aedes would answer with return code 6, which is reserved.
      const isTooIdle = broker.keepaliveLimit && (packet.keepalive || Infinity) > broker.keepaliveLimit
      const refusal = isTooIdle ? new Error('keep alive limit exceeded') : checkConnect(packet, broker.maxTopicLevels)
      if (refusal) refuseConnect(client as PrivateClient, refusal, () => done(refusal, false))
      else done(null, true)
    })
  })
  wrapHook(broker, 'authenticate', (own) => (client, username, password, done) => {
    own(client, username, password, (error, success) => {
      if (error || !success || client.closed || broker.closed) return done(error, success)
      handlers.open(client).then(
        () => done(null, true),
        (cause: Error) =>
          done(Object.assign(new Error(cause.message, { cause }), { returnCode: SERVER_UNAVAILABLE }), false),
      )
    })
  })
  wrapHook(broker, 'authorizeSubscribe', (own) => (client, asked, done) => {
    if (asked === SESSION_PRESENT) return recordingGrant(client, asked, done)(null, null)
    own(client, asked, (error, answer) => {
      // A hook may refuse by setting the QoS to the return code.
      const granted = answer && answer.qos > 2 ? null : answer
      if (!error && granted) handlers.granted(client, asked, granted)
      recordingGrant(client, asked, done)(error, granted)
    })
  })
  wrapHook(broker.persistence, 'addSubscriptions', (own) => (client, given, ...rest) => {
    const [only] = given
    if (!only || given.length > 1 || answering?.client !== client || answering.topic !== only.topic)
      return own(client, given, ...rest)
    originals.set(only, answering.asked)
    return own(client, [answering.asked])
  })
  wrapHook(broker.persistence, 'removeSubscriptions', (own) => (client, ...rest) => {
    const isRefusedOnResume = answering?.client === client && !client.connackSent
    return isRefusedOnResume ? Promise.resolve() : own(client, ...rest)
  })
  broker.on('subscribe', (_subscriptions, client) => handlers.subscriptionsChanged(client))
  broker.on('unsubscribe', (_filters, client) => handlers.subscriptionsChanged(client))
  const emitter = broker as unknown as EventEmitter
  const emit = emitter.emit.bind(emitter)
  emitter.emit = (event, ...args) => {
    const hasListeners = emit(event, ...args)
    if (event === 'subscribe') handlers.subscribed(args[1] as Client)
    return hasListeners
  }

  const register = broker.registerClient.bind(broker)
  const unregister = broker.unregisterClient.bind(broker)
  broker.registerClient = (client) => {
    if (client.closed) return
    const previous = broker.clients[client.id]
    if (previous?.closed) unregister(previous)
    register(client)
  }
  broker.unregisterClient = (client) => {
    if (broker.clients[client.id] === client) unregister(client)
  }

  const { mq } = broker
  const on = mq.on.bind(mq)
  const close = mq.close.bind(mq)
  const announced: Listener = ({ topic, payload }, done) => {
    if (topic !== `$SYS/${broker.id}/new/clients`) handlers.connectedElsewhere(String(payload))
    done()
  }
  // aedes adds the first listener for this topic, right after `setup`.
  mq.on = (topic, listener, done) => {
    if (topic !== '$SYS/+/new/clients') return on(topic, listener, done)
    mq.on = on
    return on(topic, announced, done)
  }
  mq.close = (done) => void handlers.closing().then(() => close(done))
}

/** Reads the broker's hooks and limits on each use, because the application may replace them. */
export function hostOf(given: AedesBroker): Host {
  const broker = given as PrivateBroker
  return {
    id: broker.id,
    mq: broker.mq,
    heartbeatMs: broker.opts.heartbeatInterval,
    get topicLevelsMax() {
      return broker.maxTopicLevels
    },
    get incomingMax() {
      return broker.maxInflightInbound
    },
    get earlyPacketsMax() {
      return broker.queueLimit
    },
    nextNumber: () => ++broker.counter,
    authorizePublish: (client, packet, done) => broker.authorizePublish(client, packet, done),
    authorizeForward: (client, packet) => broker.authorizeForward(client, packet),
    publish: (packet, client, done) => broker.publish(packet, client, done),
    published(packet, client, done) {
      broker.published(packet, client, done)
      broker.emit('publish', packet, client)
    },
    // Applications rely on a refusal closing the connection.
    discardsRefused: () => false,
    failed: (error) => void broker.emit('error', error),
    acknowledged: (packet, client) => void broker.emit('ack', packet, client),
    pinged: (packet, client) => void broker.emit('ping', packet, client),
  }
}

/** One client's socket and its state in aedes. */
class AedesLink implements Link {
  readonly requestedSession = null
  readonly version: number
  readonly receiveMax: number
  readonly #client: PrivateClient
  /** Completes the SUBSCRIBE in progress, because aedes does not call back once the client has closed. */
  #completeClosed: (() => Promise<void>) | null = null
  /** Runs while the socket is full. */
  #progressTimer: NodeJS.Timeout | undefined

  constructor(client: AedesClient, version: number, receiveMax: number) {
    this.version = version
    this.receiveMax = receiveMax
    this.#client = client as PrivateClient
  }

  get client(): Client {
    return this.#client
  }

  get requestedWill(): Packet | null {
    return this.#client._will ?? null
  }

  get subscriptions(): Readonly<Record<string, Omit<Subscription, 'topic'>>> {
    return this.#client.subscriptions
  }

  get isFull(): boolean {
    return this.#client.conn.writableNeedDrain
  }

  fits(): boolean {
    return true
  }

  /** Diverts live and retained messages, which aedes delivers once for each matching filter. */
  onMessage(deliver: (packet: Packet, atQos0: boolean, done: () => void) => void): void {
    this.#client.deliver0 = (packet, done = () => {}) => deliver(packet, true, done)
    this.#client.deliverQoS = (packet, done = () => {}) => deliver(packet, false, done)
  }

  intercept(handlers: LinkHandlers): void {
    const client = this.#client
    const parser = client._parser
    parser.removeAllListeners('packet').on('packet', (packet: Packet) => handlers.packet(packet))
    parser.removeAllListeners('error').on('error', (error: Error) => handlers.malformed(error))
    const parse = parser.parse.bind(parser)
    parser.parse = (bytes) => {
      const left = parse(bytes)
      const { length } = parser.packet
      if (!parser.error && length > MESSAGE_BYTES_MAX + PUBLISH_HEADER_BYTES) handlers.malformed(tooLarge(length))
      return left
    }
    onClose(client, () => {
      const { will } = client
      client.will = null
      void this.#completeClosed?.()
      handlers.closed(will ?? null)
    })
  }

  write(packet: Packet, done: () => void = () => {}): void {
    const client = this.#client
    try {
      if (!client.closed && !mqtt.writeToStream(packet as mqtt.Packet, client.conn)) return this.#waitForDrain(done)
    } catch (thrown) {
      this.fail(thrown)
    }
    queueMicrotask(done)
  }

  #waitForDrain(done: () => void): void {
    const client = this.#client
    const timeoutMs = client.broker.opts.drainTimeout
    // A WebSocket connection has a request, if the application has passed it to `handle`.
    const socket = (client.req as IncomingMessage | undefined)?.socket ?? client.conn
    if (timeoutMs > 0) this.#progressTimer ??= watchSendQueue(socket, timeoutMs, () => this.refreshDrainTimeout())
    client.waitForDrain(() => {
      // The socket can be full again by now.
      if (!client._drainTimer) {
        clearInterval(this.#progressTimer)
        this.#progressTimer = undefined
      }
      done()
    })
  }

  changeSubscriptions(packet: Packet, done: Done): void {
    const { subscriptions, unsubscriptions } = packet as Partial<
      Omit<SubscribePacket, 'cmd'> & Omit<UnsubscribePacket, 'cmd'>
    >
    const filters = subscriptions?.map(({ topic }) => topic) ?? unsubscriptions ?? []
    const error = filters.map((filter) => checkFilter(filter, passingTopicLimits)).find(Boolean)
    if (error) done(error)
    else if (packet.cmd === 'subscribe') this.#subscribe(packet as SubscribePacket, done)
    else this.#unsubscribe(packet as UnsubscribePacket).then(() => done(), done)
  }

  /** From 1.3, aedes removes from the store only the filters that an open connection listens to. */
  async #unsubscribe(packet: UnsubscribePacket): Promise<void> {
    const client = this.#client
    const remove = async (filters: readonly string[]): Promise<void> => {
      if (filters.length > 0 && !client.clean) await client.broker.persistence.removeSubscriptions(client, filters)
    }
    if (!REMOVES_ALL_FILTERS.test(client.broker.version))
      await remove(packet.unsubscriptions.filter((filter) => !isListening(client, filter)))
    const error = await new Promise<Error | undefined>((resolve) => client.unsubscribe(packet, resolve))
    if (error && !client.closed) throw error
    if (error) await remove(packet.unsubscriptions)
  }

  /** aedes sends no SUBACK for a request without a packet identifier. Of a repeated filter, it handles the last. */
  #subscribe({ messageId = 0, subscriptions }: SubscribePacket, done: Done): void {
    const last = new Map(subscriptions.map((one) => [one.topic, one as Subscription]))
    // Copied first, because hooks may change a subscription in place.
    const requests = subscriptions.map((one) => ({ qos: one.qos, handled: last.get(one.topic), one }))
    const client = this.#client
    let failure: Error | undefined
    const authorized = Array.from(last.values(), (one) => this.#storeIfClosed(one).then((error) => (failure ??= error)))
    this.#completeClosed = async () => {
      await within(CLOSED_AUTHORIZE_MS, Promise.all(authorized))
      await Promise.resolve(subscriptionWrites.get(client)).then(() => done(failure), done)
    }
    if (client.closed) {
      // From 1.3, aedes would drop the request.
      if (subscriptions.some(({ topic }) => topic.split('/').length > client.broker.maxTopicLevels)) return done()
      for (const one of last.values()) client.broker.authorizeSubscribe(client, one, () => {})
      return void this.#completeClosed()
    }
    client.subscribe(subscriptions, (error) => {
      if (client.closed) return
      this.#completeClosed = null
      if (error) return done(error)
      const granted = requests.map(({ qos, handled, one }) => {
        const code = (handled && returnCodes.get(handled)) ?? SUBSCRIPTION_REFUSED
        return handled === one || code === SUBSCRIPTION_REFUSED ? code : Math.min(code, qos)
      })
      this.write({ cmd: 'suback', messageId, granted } as Packet, done)
    })
  }

  /**
   * From 1.3, aedes does not store a subscription that is granted after its connection has closed.
   * @returns the hook's error, if any, once it has answered
   */
  #storeIfClosed(asked: Subscription): Promise<Error | undefined> {
    const client = this.#client
    return new Promise((resolve) => {
      whenAuthorized.set(asked, (error) => {
        // A failure is reported through `subscriptionWrites`.
        if (client.closed && !client.clean) client.broker.persistence.addSubscriptions(client, [asked]).catch(() => {})
        resolve(error ?? undefined)
      })
    })
  }

  refreshKeepAlive(): void {
    this.#client._keepaliveTimer?.refresh()
  }

  refreshDrainTimeout(): void {
    this.#client._drainTimer?.refresh()
  }

  pause(): void {
    this.#client.pause()
  }

  resume(): void {
    this.#client._parsingBatch = 0
    if (!this.#client.closed) this.#client.resume()
  }

  close(): void {
    this.#flush()
    this.#client.close()
  }

  /** Closes the connection and emits `clientError`. */
  fail(error: unknown): void {
    this.#flush()
    if (!this.#client.closed) this.#client.emit('error', error)
  }

  /** mqtt-packet corks the socket until the next tick. */
  #flush(): void {
    const { conn } = this.#client
    for (let corks = conn.writableCorked; corks > 0; corks--) conn.uncork()
  }
}
