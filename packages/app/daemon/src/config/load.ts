/**
 * A node's configuration from all its sources. A flag wins over the environment, the environment over the file, the file
 * over the default. Every value is checked wherever it comes from, also one that another source then hides.
 */
import { dirname, resolve } from 'node:path'
import { ADMIN_PORT_OFFSET, nearest, limits, memoryShares } from '@base-kv/base'
import { MACHINE_ATTRIBUTE } from '@base-kv/landscape'
import { checkValue } from './check-value.ts'
import { readConfigFile } from './config-file.ts'
import { environmentName, readEnvironment } from './environment.ts'
import type { NodeConfig, ServiceConfig } from './node-config.ts'
import { configError, type Given, type Origin, originText } from './origin.ts'
import { checkRelations, checkTls } from './relations.ts'
import type { Knob, KnobValue } from './knob.ts'
import { schema } from './schema.ts'
import { serviceSections } from './service-knobs.ts'
import { unexpandedHint } from './unexpanded.ts'

export interface LoadOptions {
  readonly file?: string
  readonly env: Readonly<Record<string, string | undefined>>
  /** Values by dotted key, such as `{'rpc.bind': '127.0.0.1:7701'}`: what flags say. An undefined one is no value. */
  readonly overrides?: Readonly<Record<string, unknown>>
  /** Called for each probable mistake that does not prevent a start. */
  readonly onWarning?: (message: string) => void
}

interface Setting {
  readonly value: KnobValue | null
  readonly origin: Origin
}

const DEFAULT: Origin = { kind: 'default' }

/** @throws KvError BadConfig that says where, which key, what was given, what is allowed */
export function loadNodeConfig(options: LoadOptions): NodeConfig {
  const { onWarning = () => {} } = options
  const settings = new Map<string, Setting>()
  const fileFolder = options.file === undefined ? '.' : dirname(resolve(options.file))
  const take = (source: readonly Given[], folder: string) => {
    for (const given of source) {
      settings.set(given.key, { value: checkValue(knobOf(given.key), given, folder), origin: given.origin })
      const hint = unexpandedHint(knobOf(given.key), given.value)
      if (hint) onWarning(`${originText(given.origin)}${given.key} is used literally; ${hint}`)
    }
  }
  if (options.file !== undefined) take(readConfigFile(options.file, schema, onWarning), fileFolder)
  take(readEnvironment(options.env, schema, onWarning), '.')
  take(flags(options.overrides ?? {}), '.')
  for (const knob of schema) {
    if (settings.has(knob.key)) continue
    if (knob.required) throw missing(knob, options.file)
    settings.set(knob.key, { value: knob.default, origin: DEFAULT })
  }

  const origin = (key: string): Origin => settings.get(key)?.origin ?? DEFAULT
  const config = assemble(settings, origin)
  checkRelations(config, origin, origin('bootstrap.expect').kind !== 'default')
  return deepFreeze(config)
}

function flags(overrides: Readonly<Record<string, unknown>>): readonly Given[] {
  return Object.entries(overrides).flatMap(([key, value]) => {
    if (value === undefined) return []
    const knob = schema.find((each) => each.key === key || each.aliases?.includes(key))
    if (knob) return [{ key: knob.key, value, origin: { kind: 'flag' } as const }]
    const meant = nearest(
      key,
      schema.map((each) => each.key),
    )
    throw configError(
      { kind: 'flag' },
      `unknown key "${key}"`,
      meant ? `did you mean "${meant}"?` : 'see docs/configuration.md',
    )
  })
}

function knobOf(key: string): Knob {
  const knob = schema.find((each) => each.key === key)
  if (!knob) throw new TypeError(`no such key: ${key}`)
  return knob
}

function missing(knob: Knob, file: string | undefined) {
  const where: Origin = file === undefined ? DEFAULT : { kind: 'file', file, line: 1, column: 1 }
  return configError(
    where,
    `${knob.key} is missing`,
    `set it in the file, or ${environmentName(knob.key)} in the environment`,
  )
}

function assemble(settings: ReadonlyMap<string, Setting>, origin: (key: string) => Origin): NodeConfig {
  // The type of each value was checked against the schema; that schema and NodeConfig agree is tested.
  const get = <T>(key: string): T => settings.get(key)?.value as T
  const advertise = get<string | null>('rpc.advertise')
  const shares = memoryShares(get('storage.memoryBytes'))
  const rpcBind = get<string>('rpc.bind')
  const attributesOf = (section: string) => get<ServiceConfig['attributes']>(`${section}.attributes`)
  // The stores of a node fail together, so a zone that is set for one of them applies to the others too.
  const zone = get<string | null>('node.zone') ?? serviceSections.map(({ key }) => attributesOf(key).zone).find(Boolean)
  const machine = get<string | null>('node.machine')
  const service = (section: string): ServiceConfig => ({
    attributes: { ...(zone && { zone }), ...attributesOf(section), ...(machine && { [MACHINE_ATTRIBUTE]: machine }) },
    balanceConfig: {
      balancers: get(`${section}.balanceConfig.balancers`),
      bootstrapDelayMs: get(`${section}.balanceConfig.bootstrapDelayMs`),
      retryDelayMs: get(`${section}.balanceConfig.retryDelayMs`),
      zombieProbeDelayMs: get(`${section}.balanceConfig.zombieProbeDelayMs`),
    },
  })
  const paths = (['ca', 'cert', 'key'] as const).map((name) => [name, get<string | null>(`tls.${name}`)])
  return {
    node: { name: get('node.name'), zone: get('node.zone'), machine },
    cluster: {
      name: get('cluster.name'),
      seeds: get('cluster.seeds'),
      secret: get('cluster.secret'),
      deadKeptMs: get('cluster.deadKeptMs'),
    },
    bootstrap: { expect: get('bootstrap.expect') },
    stores: get('stores'),
    plugins: get('plugins'),
    dataDir: get('dataDir'),
    rpc: { bind: rpcBind, advertise },
    admin: {
      bind: get<string | null>('admin.bind') ?? adminBeside(rpcBind, origin),
      keys: get('admin.keys'),
    },
    tls: checkTls(Object.fromEntries(paths), origin),
    auth: { file: get('auth.file'), nodeToken: get('auth.nodeToken') },
    insecure: get('insecure'),
    raft: {
      tickMs: get('raft.tickMs'),
      electionTimeoutMs: get('raft.electionTimeoutMs'),
      heartbeatIntervalMs: get('raft.heartbeatIntervalMs'),
      lease: get('raft.lease'),
    },
    storage: {
      memoryBytes: get('storage.memoryBytes'),
      flushAgeMs: get('storage.flushAgeMs'),
      replicaCheckMs: get('storage.replicaCheckMs'),
      flushBytes: get<number | null>('storage.flushBytes') ?? Math.min(shares.flushBytes, limits.flushBytesSoft),
      diskFreeBytesMin: get('storage.diskFreeBytesMin'),
      ballastBytes: get('storage.ballastBytes'),
      logEngine: get('storage.logEngine'),
      scrubBytesPerSecond: get('storage.scrubBytesPerSecond'),
      logCacheBytes: get<number | null>('storage.logCacheBytes') ?? shares.logCacheBytes,
    },
    kvStoreConfig: service('kvStoreConfig'),
    distWorkerConfig: {
      ...service('distWorkerConfig'),
      groupMembersMax: get('distWorkerConfig.groupMembersMax'),
      crowdReceivers: get('distWorkerConfig.crowdReceivers'),
    },
    inboxStoreConfig: {
      ...service('inboxStoreConfig'),
      queueMax: get('inboxStoreConfig.queueMax'),
      subscriptionsMax: get('inboxStoreConfig.subscriptionsMax'),
      incomingMax: get('inboxStoreConfig.incomingMax'),
    },
    retainStoreConfig: service('retainStoreConfig'),
    limits: { valueBytesMax: get('limits.valueBytesMax'), liveFiltersMax: get('limits.liveFiltersMax') },
    topics: {
      bytesMax: get('topics.bytesMax'),
      levelsMax: get('topics.levelsMax'),
      levelBytesMax: get('topics.levelBytesMax'),
    },
    log: { level: get('log.level') },
  }
}

function adminBeside(rpcBind: string, origin: (key: string) => Origin): string {
  const port = Number(rpcBind.slice(rpcBind.lastIndexOf(':') + 1)) + ADMIN_PORT_OFFSET
  if (port <= 65_535) return `127.0.0.1:${port}`
  throw configError(
    origin('rpc.bind'),
    `admin.bind is not set, and its default port (rpc.bind + ${ADMIN_PORT_OFFSET} = ${port}) is out of range`,
    'set admin.bind',
  )
}

function deepFreeze<T extends object>(value: T): T {
  for (const child of Object.values(value)) if (typeof child === 'object' && child !== null) deepFreeze(child)
  return Object.freeze(value)
}
