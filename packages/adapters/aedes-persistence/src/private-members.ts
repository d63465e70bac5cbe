/** The private members of aedes that the adapter uses, and the check that a broker has them. */
import { PassThrough } from 'node:stream'
import { KvError } from '@base-kv/base'
import { type Emitter, type Listener, PARSER_MEMBERS, type PrivateParser } from '@base-kv/mqtt-engine'
import type { Aedes, Client as AedesClient } from 'aedes'
import type { Client, Done, Packet, SubscribingBroker, Subscription } from './aedes-types.ts'

/** Must equal the peer dependency. */
export const TESTED_AEDES = '~1.2.0 || ~1.3.0 || ~2.2.1'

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
export const ON_CLIENT = Symbol.for('base-kv.aedes.onClient')

interface SubscriptionStore {
  addSubscriptions(client: Client, subscriptions: readonly Subscription[]): Promise<void>
  removeSubscriptions(client: Client, filters: readonly string[]): Promise<void>
}

export interface PrivateBroker extends AedesBroker, Pick<Aedes, 'handle' | 'preConnect' | 'authenticate' | 'on'> {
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

export interface PrivateClient extends AedesClient {
  readonly broker: PrivateBroker
  readonly _parser: PrivateParser
  readonly _keepaliveTimer: NodeJS.Timeout | null
  /** One and a half keep-alive intervals, in milliseconds; negative: none. */
  readonly _keepaliveInterval: number
  /** Runs while the socket is full. */
  _drainTimer: NodeJS.Timeout | null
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
  _handleDrainTimeout(): void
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
  function: ['_eos', 'deliver0', 'deliverQoS', 'waitForDrain', '_handleDrainTimeout', 'pause', 'resume'],
  number: ['_parsingBatch', '_keepaliveInterval'],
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

export function onClose(client: PrivateClient, run: () => void): void {
  const original = client._eos.bind(client)
  client._eos = () => {
    original()
    run()
  }
}
