/**
 * Patches aedes, to make it a host of the MQTT engine. aedes-link.ts has the patches of a connection, and
 * aedes-subscriptions.ts those of subscriptions. No other module may use the private members of aedes.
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
 * | `_drainTimer`, `_handleDrainTimeout` | Let a slow reader take one and a half keep-alive intervals          |
 * | `_eos`, `will`                       | Publish the will after earlier messages, unless another broker has  |
 * | `registerClient`, `unregisterClient` | Keep a closed connection from displacing its successor              |
 * | `client.subscribe`                   | Let the application reuse the object of a shared subscription       |
 * | `client.unsubscribe`                 | Leave a shared subscription's group before UNSUBACK                 |
 * | `mq.on`, `mq.close`                  | Ignore stale takeover notices; finish closing connections first     |
 *
 * `checkAedes` in private-members.ts verifies at start that these members exist.
 */
import { PassThrough } from 'node:stream'
import {
  checkConnect,
  ConnectRefused,
  type Engine,
  type Host,
  type Listener,
  type LivePacket,
  makeStrict,
} from '@base-kv/mqtt-engine'
import * as mqtt from 'mqtt-packet'
import { AedesLink } from './aedes-link.ts'
import { copySharedSubscriptions, patchSubscriptions, type SubscriptionHandlers } from './aedes-subscriptions.ts'
import type { Client, Done, Packet } from './aedes-types.ts'
import { type AedesBroker, ON_CLIENT, type PrivateBroker, type PrivateClient } from './private-members.ts'
import { firstAnswer, wrapAnsweringHook } from './wrap-hook.ts'

/** The adapter does not pass the properties of MQTT 5 between aedes and the engine. */
const PROTOCOL_LEVEL_MAX = 4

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

/** The brokers that were passed to `shareSubscriptions`. */
export const sharingBrokers = new WeakSet<object>()

/** The engine of each broker that runs on this adapter. */
export const engines = new WeakMap<object, Engine>()

/** The brokers whose persistence is being destroyed, or was. That interrupts their background calls, which is no error. */
export const destroyedBrokers = new WeakSet<object>()

/** Reports a failed background call. */
export function reportFailure(broker: { emit(event: 'error', error: unknown): unknown }, error: unknown): void {
  if (!destroyedBrokers.has(broker)) broker.emit('error', error)
}

export interface BrokerHandlers extends SubscriptionHandlers {
  /** Stands in for each client's Receive Maximum. */
  readonly inFlightMax: number
  /** CONNECT has arrived. The client is not yet authenticated. */
  accept(link: AedesLink): void
  /** The client is authenticated. Rejecting refuses the connection. */
  open(client: Client): Promise<void>
  /** Another broker has announced a connection with this client ID, which may be older than the one here. */
  connectedElsewhere(clientId: string): void
  publish(packet: Packet, client: Client | null, done: Done): void
  /** Resolves when closed connections no longer need the emitter. */
  closing(): Promise<void>
}

const SERVER_UNAVAILABLE = 3
/** More than a broker can publish. */
const NUMBERS_PER_MS = 1_000

/** The largest Message Expiry Interval of MQTT 5. */
const EXPIRY_SECONDS_MAX = 0xffff_ffff

/** As in aedes 2.2, the application can give a message a lifetime. The engine has another name for it. */
function withExpiry(packet: Packet): LivePacket {
  const { properties } = packet as Partial<mqtt.IPublishPacket>
  const expirySeconds = Math.min(Math.ceil(properties?.messageExpiryInterval ?? 0), EXPIRY_SECONDS_MAX)
  return expirySeconds > 0 ? { ...packet, properties: { ...properties, expirySeconds } } : packet
}

export function patchBroker(aedes: AedesBroker, handlers: BrokerHandlers): void {
  const broker = aedes as PrivateBroker
  broker.counter = Math.max(broker.counter, Date.now() * NUMBERS_PER_MS)
  broker.publish = (given, client, done) => {
    const packet = withExpiry(given)
    if (typeof client === 'function') handlers.publish(packet, null, client)
    else handlers.publish(packet, client ?? null, done ?? (() => {}))
  }
  onNewClient(broker, (client) => {
    copySharedSubscriptions(client)
    makeStrict(client._parser, PROTOCOL_LEVEL_MAX)
    client._parser
      .removeAllListeners('error')
      .on('error', (error: Error) => refuseConnect(client, error, () => client.emit('error', error)))
  })
  wrapAnsweringHook(broker, 'preConnect', (own) => (client, packet, done) => {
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
  wrapAnsweringHook(broker, 'authenticate', (own) => (client, username, password, done) => {
    own(client, username, password, (error, success) => {
      if (error || !success || client.closed || broker.closed) return done(error, success)
      handlers.open(client).then(
        () => done(null, true),
        (cause: Error) =>
          done(Object.assign(new Error(cause.message, { cause }), { returnCode: SERVER_UNAVAILABLE }), false),
      )
    })
  })
  patchSubscriptions(broker, handlers)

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
    authorizePublish: (client, packet, done) => broker.authorizePublish(client, packet, firstAnswer(done)),
    authorizeForward: (client, packet) => broker.authorizeForward(client, packet),
    publish: (packet, client, done) => broker.publish(packet, client, done),
    published(packet, client, done) {
      broker.published(packet, client, done)
      broker.emit('publish', packet, client)
    },
    // Applications rely on a refusal closing the connection.
    discardsRefused: () => false,
    failed: (error) => reportFailure(broker, error),
    acknowledged: (packet, client) => void broker.emit('ack', packet, client),
    pinged: (packet, client) => void broker.emit('ping', packet, client),
  }
}
