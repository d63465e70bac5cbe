/** A broker's configuration from its file, the environment and flags. */
import { hostname } from 'node:os'
import { ADMIN_PORT_OFFSET } from '@base-kv/base'
import {
  configError,
  environmentNames,
  fileFault,
  type LoadOptions,
  loadSettings,
  schema as nodeSchema,
  type Settings,
  type SettingSpec,
} from '@base-kv/config'
import { isLoopback, parseAddress } from '@base-kv/rpc'
import { brokerSchema, PAGE } from './schema.ts'

const PROTOCOLS = ['tcp', 'tls', 'ws', 'wss'] as const
export type Protocol = (typeof PROTOCOLS)[number]

export interface ListenerConfig {
  readonly protocol: Protocol
  readonly bind: string
}

export interface KeyPairPaths {
  readonly cert: string
  readonly key: string
  readonly passphraseFile?: string
}

export interface ListenerTlsPaths extends KeyPairPaths {
  /** Signs the clients' certificates. Without it, none is requested. */
  readonly ca?: string
}

export interface BrokerConfig {
  readonly endpoints: readonly string[]
  readonly clusterTls: ({ readonly ca: string } & Partial<KeyPairPaths>) | null
  readonly token: string | null
  readonly tokenFile: string | null
  readonly id: string
  readonly tenant: string
  /** At least one. */
  readonly listeners: readonly ListenerConfig[]
  /** Null if no listener uses TLS. */
  readonly listenerTls: ListenerTlsPaths | null
  /** Whether a TLS client must have a certificate. Absent if none is requested. */
  readonly clientCertificate?: 'required' | 'optional'
  readonly origins: readonly string[] | null
  readonly usersFile: string | null
  readonly adminBind: string
  /** 0: the cluster's default. */
  readonly queueMax: number
  readonly dropOldest: boolean
  readonly sessionExpiryMs: number
  readonly heartbeatMs: number
  readonly sharedSubscriptions: boolean
  readonly connectionsMax: number
  readonly pendingConnectionsMax: number
  readonly connectTimeoutMs: number
  readonly drainTimeoutMs: number
  /** 0 or absent: no limit. */
  readonly keepAliveMaxMs?: number
  readonly disconnectOnRefusal?: boolean
  /** Default: 20. */
  readonly inFlightMax?: number
  readonly logLevel: string
}

const DEFAULT_LISTENER: ListenerConfig = { protocol: 'tcp', bind: '127.0.0.1:1883' }

export const usesTls = ({ protocol }: ListenerConfig): boolean => protocol === 'tls' || protocol === 'wss'

/** The listeners that other machines can reach without a client certificate. */
export const openListeners = ({ listeners, clientCertificate }: BrokerConfig): ListenerConfig[] =>
  listeners.filter(
    (listener) =>
      !isLoopback(parseAddress(listener.bind).host) && !(usesTls(listener) && clientCertificate === 'required'),
  )

/** @throws KvError BadConfig that names the setting and where it was given */
export function loadBrokerConfig(options: LoadOptions): BrokerConfig {
  const settings = loadSettings(brokerSchema, { ...options, env: withoutNodeVariables(options.env) }, PAGE)
  const { get, origin } = settings
  if (get<string[]>('endpoints').length === 0) {
    throw configError(origin('endpoints'), 'endpoints is empty', 'list the gRPC address of at least one node')
  }
  const given = PROTOCOLS.flatMap((protocol) => {
    const bind = get<string | null>(`mqtt.${protocol}.bind`)
    return bind === null ? [] : [{ protocol, bind }]
  })
  const [first = DEFAULT_LISTENER, ...others] = given
  const listeners = [first, ...others]
  const { port } = parseAddress(first.bind)
  const config: BrokerConfig = {
    endpoints: get('endpoints'),
    clusterTls: clusterTls(settings),
    token: get<string | null>('token')?.trim() ?? null,
    tokenFile: get('tokenFile'),
    id: get<string | null>('mqtt.id') ?? `${hostname().replaceAll(/[^\w.-]/g, '_')}-${port}`,
    tenant: get('mqtt.tenant'),
    listeners,
    listenerTls: listenerTls(settings, listeners),
    ...clientCertificate(settings),
    origins: get('mqtt.origins'),
    usersFile: get('mqtt.usersFile'),
    adminBind: get<string | null>('mqtt.admin.bind') ?? defaultAdminBind(settings, port),
    queueMax: get<number | null>('mqtt.queueMax') ?? 0,
    dropOldest: get('mqtt.dropOldest'),
    sessionExpiryMs: get('mqtt.sessionExpiryMs'),
    heartbeatMs: get('mqtt.heartbeatMs'),
    sharedSubscriptions: get('mqtt.sharedSubscriptions'),
    connectionsMax: get('mqtt.connectionsMax'),
    pendingConnectionsMax: get('mqtt.pendingConnectionsMax'),
    connectTimeoutMs: get('mqtt.connectTimeoutMs'),
    drainTimeoutMs: get('mqtt.drainTimeoutMs'),
    keepAliveMaxMs: get('mqtt.keepAliveMaxMs'),
    disconnectOnRefusal: get('mqtt.disconnectOnRefusal'),
    inFlightMax: get('mqtt.inFlightMax'),
    logLevel: get('log.level'),
  }
  requireDistinctAddresses(config, settings)
  requireReadableFiles(settings)
  requireUsers(config, settings)
  return config
}

const variablesOf = (specs: readonly SettingSpec[]): string[] =>
  specs.flatMap(({ key, aliases = [] }) => [key, ...aliases].flatMap((one) => [...environmentNames(one)]))

/** A broker may share its environment with a node, as in the image. */
function withoutNodeVariables(env: LoadOptions['env']): LoadOptions['env'] {
  const own = new Set(variablesOf(brokerSchema))
  const ofNode = new Set(variablesOf(nodeSchema))
  return Object.fromEntries(Object.entries(env).filter(([name]) => own.has(name) || !ofNode.has(name)))
}

function required({ get, origin }: Settings, key: string, by: string): string {
  const value = get<string | null>(key)
  if (value !== null) return value
  throw configError(origin(by), `${by} requires ${key}`, `set ${key}, or remove ${by}`)
}

function optionalPath({ get }: Settings, section: string, name: string): Record<string, string> {
  const path = get<string | null>(`${section}.${name}`)
  return path === null ? {} : { [name]: path }
}

function clientCertificate(settings: Settings): Pick<BrokerConfig, 'clientCertificate'> {
  const key = 'mqtt.tls.clientCertificate'
  if (settings.get('mqtt.tls.ca') === null && settings.origin(key).kind === 'default') return {}
  required(settings, 'mqtt.tls.ca', key)
  return { clientCertificate: settings.get<'required' | 'optional'>(key) }
}

function clusterTls(settings: Settings): BrokerConfig['clusterTls'] {
  const isSet = (key: string): boolean => settings.get(key) !== null
  const by = ['tls.cert', 'tls.key', 'tls.passphraseFile'].find(isSet)
  if (by !== undefined) {
    const path = (key: string): string => required(settings, key, by)
    return {
      ca: path('tls.ca'),
      cert: path('tls.cert'),
      key: path('tls.key'),
      ...optionalPath(settings, 'tls', 'passphraseFile'),
    }
  }
  if (!isSet('tls.ca')) return null
  if (isSet('token') || isSet('tokenFile')) return { ca: settings.get('tls.ca') }
  throw configError(
    settings.origin('tls.ca'),
    'tls.ca requires a credential',
    'set tls.cert and tls.key, or token or tokenFile',
  )
}

function listenerTls(settings: Settings, listeners: readonly ListenerConfig[]): ListenerTlsPaths | null {
  const secure = listeners.find(usesTls)
  if (secure) {
    const by = `mqtt.${secure.protocol}.bind`
    return {
      cert: required(settings, 'mqtt.tls.cert', by),
      key: required(settings, 'mqtt.tls.key', by),
      ...optionalPath(settings, 'mqtt.tls', 'passphraseFile'),
      ...optionalPath(settings, 'mqtt.tls', 'ca'),
    }
  }
  // Ignoring the certificate would serve plain text to someone who expects TLS.
  const unused = ['mqtt.tls.cert', 'mqtt.tls.key', 'mqtt.tls.ca', 'mqtt.tls.passphraseFile'].find(
    (key) => settings.get(key) !== null,
  )
  if (unused === undefined) return null
  throw configError(
    settings.origin(unused),
    `${unused} is set, but no listener uses TLS`,
    'set mqtt.tls.bind or mqtt.wss.bind',
  )
}

function defaultAdminBind({ origin }: Settings, listenerPort: number): string {
  const port = listenerPort + ADMIN_PORT_OFFSET
  if (port <= 65_535) return `127.0.0.1:${port}`
  throw configError(
    origin('mqtt.admin.bind'),
    `mqtt.admin.bind is not set, and its default port ${port} is out of range`,
    'set mqtt.admin.bind',
  )
}

function requireDistinctAddresses({ listeners, adminBind }: BrokerConfig, { origin }: Settings): void {
  const keys = new Map([[adminBind, 'mqtt.admin.bind']])
  for (const { protocol, bind } of listeners) {
    const key = `mqtt.${protocol}.bind`
    const other = keys.get(bind)
    if (other) throw configError(origin(key), `${key} and ${other} are both ${bind}`, 'give one of them another port')
    keys.set(bind, key)
  }
}

function requireUsers(config: BrokerConfig, { get, origin }: Settings): void {
  const [open] = openListeners(config)
  if (!open || config.usersFile !== null || get<boolean>('insecure')) return
  const key = `mqtt.${open.protocol}.bind`
  throw configError(
    origin(key),
    `${key} is "${open.bind}", a non-loopback address, but the broker has no users`,
    'set mqtt.usersFile, or let anyone use every topic with "insecure: true" (BASE_KV_INSECURE=true)',
  )
}

function requireReadableFiles({ get, origin }: Settings): void {
  for (const { key, type } of brokerSchema) {
    const path = type.kind === 'path' ? get<string | null>(key) : null
    const fault = path !== null && fileFault(path)
    if (fault) throw configError(origin(key), `${key} is "${path}": ${fault}`, 'name a readable file')
  }
}
