/** A node's configuration, assembled from its settings. */
import { ADMIN_PORT_OFFSET, limits, memoryShares } from '@base-kv/base'
import {
  configError,
  type LoadOptions,
  loadSettings,
  type Origin,
  schema,
  serviceSections,
  type Settings,
} from '@base-kv/config'
import { MACHINE_ATTRIBUTE } from '@base-kv/landscape'
import { limitPerNode, nameCollisions, processCount, refuseSharedPorts, settingsOfNode } from './machine-settings.ts'
import { memoryPlan, oversizedBuffers, refuseSmallLimit } from './memory-plan.ts'
import type { NodeConfig, ServiceConfig } from './node-config.ts'
import { checkRelations, checkTls } from './relations.ts'

/** Backups and consistency checks recur in a healthy cluster, and no dip in throughput waits for their end. */
const DEFAULT_SCAN_BYTES_PER_SECOND = 8 * 1024 * 1024

/**
 * The configuration of the node, or of the first one if `node.processes` asks for several.
 * @throws KvError BadConfig with the position, the key, the given value and the allowed ones
 */
export const loadNodeConfig = (options: LoadOptions): NodeConfig => loadMachineConfig(options)[0]

/**
 * The configurations of all nodes that `node.processes` asks for.
 * @throws KvError BadConfig
 */
export function loadMachineConfig(options: LoadOptions): [NodeConfig, ...NodeConfig[]] {
  const machine = loadSettings(schema, options)
  const limitBytes = machine.get<number | null>('limits.memoryBytes') ?? options.memoryLimitBytes ?? null
  if (limitBytes !== null) refuseSmallLimit(limitBytes, machine.origin('limits.memoryBytes'))
  const processes = processCount(machine, limitBytes)
  const share = { limitBytes: limitPerNode(machine, limitBytes, processes), processes }
  const first = configOf(settingsOfNode(machine, 1), share, options)
  const others = Array.from({ length: processes - 1 }, (_, at) => configOf(settingsOfNode(machine, at + 2), share, {}))
  const siblings = others.map(({ node, rpc }) => ({ name: node.name, address: rpc.advertise ?? rpc.bind }))
  const nodes: [NodeConfig, ...NodeConfig[]] = [
    siblings.length > 0 ? deepFreeze({ ...first, siblings }) : first,
    ...others,
  ]
  refuseSharedPorts(machine, nodes)
  for (const warning of nameCollisions(nodes)) options.onWarning?.(warning)
  return nodes
}

interface MachineShare {
  readonly limitBytes: number | null
  readonly processes: number
}

function configOf(settings: Settings, share: MachineShare, options: Pick<LoadOptions, 'onWarning'>): NodeConfig {
  const config = assemble(settings, share)
  const warning = oversizedBuffers(config, settings.origin)
  if (warning) options.onWarning?.(warning)
  checkRelations(config, settings.origin, settings.origin('bootstrap.expect').kind !== 'default')
  return deepFreeze(config)
}

function copyRates({ get, origin }: Pick<Settings, 'get' | 'origin'>) {
  const copy = get<number>('storage.copyBytesPerSecond')
  const repairBytesPerSecond = get<number>('storage.repairBytesPerSecond')
  const isSet = origin('storage.copyBytesPerSecond').kind !== 'default'
  const scanBytesPerSecond = isSet ? copy : DEFAULT_SCAN_BYTES_PER_SECOND
  // Repairs get the higher of the two rates, so the default for moves would override a lower limit for repairs.
  const copyBytesPerSecond = Math.max(scanBytesPerSecond, Math.min(copy, repairBytesPerSecond))
  return { copyBytesPerSecond, scanBytesPerSecond, repairBytesPerSecond }
}

function assemble({ get, origin }: Settings, { limitBytes, processes }: MachineShare): NodeConfig {
  // Each value was validated against the schema. A test checks that the schema matches NodeConfig.
  const advertise = get<string | null>('rpc.advertise')
  const isDerived = limitBytes !== null && origin('storage.memoryBytes').kind === 'default'
  const storageBytes = isDerived ? memoryPlan(limitBytes).storageBytes : get<number>('storage.memoryBytes')
  const shares = memoryShares(storageBytes)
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
  const paths = ['ca', 'cert', 'key', 'clientCert', 'clientKey', 'passphraseFile'].map((name) => [
    name,
    get<string | null>(`tls.${name}`),
  ])
  return {
    node: { name: get('node.name'), zone: get('node.zone'), machine, processes },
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
      bind: get<string | null>('admin.bind') ?? defaultAdminBind(rpcBind, origin),
      keys: get('admin.keys'),
      hostNames: get('admin.hostNames'),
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
      memoryBytes: storageBytes,
      flushAgeMs: get('storage.flushAgeMs'),
      replicaCheckMs: get('storage.replicaCheckMs'),
      flushBytes: get<number | null>('storage.flushBytes') ?? Math.min(shares.flushBytes, limits.flushBytesSoft),
      diskFreeBytesMin: get('storage.diskFreeBytesMin'),
      diskFreePercentMin: get('storage.diskFreePercentMin'),
      ...copyRates({ get, origin }),
      ballastBytes: get('storage.ballastBytes'),
      scrubBytesPerSecond: get('storage.scrubBytesPerSecond'),
      verifyAtStartBytesMax: get('storage.verifyAtStartBytesMax'),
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
    limits: {
      valueBytesMax: get('limits.valueBytesMax'),
      liveFiltersMax: get('limits.liveFiltersMax'),
      memoryBytes: limitBytes,
    },
    topics: {
      bytesMax: get('topics.bytesMax'),
      levelsMax: get('topics.levelsMax'),
      levelBytesMax: get('topics.levelBytesMax'),
    },
    log: { level: get('log.level') },
  }
}

function defaultAdminBind(rpcBind: string, origin: (key: string) => Origin): string {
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
