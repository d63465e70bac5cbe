/** What membership stores in gossip: one report per node, and registers for node lifecycles, accepted sizes, retired services, upgrades and lost writes. */
import { createHash } from 'node:crypto'
import { type ClusterMember, type HealthProblem, healthSeverities } from '@base-kv/health'
import { isEpoch } from '@base-kv/identity'
import { SERVING_LEVEL, LATEST_LEVEL } from '@base-kv/landscape'

export interface OwnFindings {
  readonly problems?: readonly HealthProblem[] | undefined
  /** Identifies the access file in use, and is empty without one. Absent on a node without TLS and access control. */
  readonly accessDigest?: string | undefined
}

/** What only the reporting node knows. */
export interface NodeReport extends OwnFindings {
  /** Stores it remembers that gossip does not show as live. A new node learns their names from this. */
  readonly absent: readonly ClusterMember[]
  readonly conflicts: readonly string[]
  readonly bootstrapsAlone: boolean
  /** By service: the epoch of its absent stores. Re-creating a lost service needs it. */
  readonly epochs?: Readonly<Record<string, string>>
}

/** A request names stores, so it does not affect a node that reuses the name with an empty disk. */
export interface LifecycleRequest {
  readonly kind: 'drain' | 'decommission'
  readonly stores: readonly string[]
  /** The services of those stores. Releases up to 0.5.0 do not record them. */
  readonly services?: readonly string[]
  /** By service: the most nodes that it had had before a decommission. Releases up to 0.6.0 do not record this. */
  readonly formerNodes?: Readonly<Record<string, number>>
  /** The same for machines, for the services in which a node names its machine. Releases up to 0.7.0 do not record this. */
  readonly formerMachines?: Readonly<Record<string, number>>
  /** The node's `node.machine`. A removed node is in no member list, and those of release 0.4.0 have no machines. */
  readonly machine?: string | undefined
  /** A recovery has declared the stores lost, so they must not run again. Releases up to 0.4.0 do not record this. */
  readonly lost?: true
}

/** The size at which an operator lets a service stay. */
export interface Acceptance {
  readonly nodes: string[]
  /** The number of their machines. Release 0.7.0 does not record it. */
  readonly machines?: number
  /** How many of those had a name. The others may turn out to be one machine. */
  readonly namedMachines?: number
}

/** The stores that a retired service had. They are no longer members. */
export interface Retirement {
  readonly stores: readonly string[]
  /** Empty if the service was never bootstrapped. */
  readonly epoch: string
}

/** The report of a node that has acknowledged writes in a second cluster. */
export interface LostWrites {
  readonly node: string
  readonly address: string
  readonly report: string
  /** The stores that this cluster had at that address when the report arrived. */
  readonly stores: readonly string[]
  /** When it arrived, by the wall clock. */
  readonly atMs: number
}

const REGISTER_PREFIX = 'n/'
const ACCEPTANCE_PREFIX = 'a/'
const RETIREMENT_PREFIX = 's/'
const UPGRADE_PREFIX = 'u/'
const LOST_WRITES_PREFIX = 'w/'
/** A register can never be deleted, and their number is limited. From this many on, new names reuse those of old ones. */
const LIFECYCLE_REGISTERS_MAX = 256
/** These keep a report below the size limit of a gossip entry. */
const ABSENT_MAX = 400
const CONFLICTS_MAX = 10
const PROBLEMS_MAX = 6
const MESSAGE_CHARS_MAX = 400

export const encodeReport = ({
  absent,
  conflicts,
  bootstrapsAlone,
  epochs,
  problems = [],
  accessDigest,
}: NodeReport): Uint8Array =>
  Buffer.from(
    JSON.stringify({
      absent: absent
        .slice(-ABSENT_MAX)
        .map(({ id, service, node, address, machine }) => ({ id, service, node, address, machine })),
      conflicts: conflicts.slice(-CONFLICTS_MAX),
      bootstrapsAlone,
      epochs,
      ...(problems.length > 0 && {
        problems: problems
          .slice(0, PROBLEMS_MAX)
          .map((one) => ({ ...one, message: one.message.slice(0, MESSAGE_CHARS_MAX) })),
      }),
      accessDigest,
    }),
  )

/** Ignores malformed parts. */
export function decodeReport(bytes: Uint8Array): NodeReport {
  const { absent, conflicts, bootstrapsAlone, epochs, problems, accessDigest } = parseObject(bytes)
  return {
    absent: listOf(absent).filter(isMember),
    conflicts: listOf(conflicts).filter(isText),
    bootstrapsAlone: bootstrapsAlone === true,
    epochs: Object.fromEntries(Object.entries(epochs ?? {}).filter(([, epoch]) => isEpoch(epoch))),
    ...(problems !== undefined && { problems: listOf(problems).filter(isProblem) }),
    ...(isText(accessDigest) && { accessDigest }),
  }
}

/**
 * The register writes that record requests by node name. A null request returns the node to service.
 * @param members the cluster's stores. The register of a request that names none of them is free for another name.
 */
export function lifecycleWrites(
  registers: ReadonlyMap<string, Uint8Array>,
  requests: ReadonlyMap<string, LifecycleRequest | null>,
  members: readonly ClusterMember[],
): Map<string, Uint8Array> {
  const slots = lifecycleSlots(registers)
  const known = new Set(members.map(({ id }) => id))
  const free = slots.filter(({ node, request }) => !requests.has(node) && !request?.stores.some((id) => known.has(id)))
  // A completed decommission still keeps its node out if that returns, so cancelled requests go first.
  const cancelled = free.filter(({ request }) => !request)
  const completed = free.filter(({ request }) => request)
  const writes = new Map<string, Uint8Array>()
  for (const [node, request] of requests) {
    const keys = slots.flatMap((slot) => (slot.node === node ? slot.key : []))
    if (keys.length === 0 && request) {
      const ownKey = REGISTER_PREFIX + node
      const pool = cancelled.length > 0 ? cancelled : completed
      const mayAdd = !registers.has(ownKey) && (slots.length < LIFECYCLE_REGISTERS_MAX || pool.length === 0)
      // By hash, so that concurrent requests for different nodes rarely choose the same register.
      const [reused] = mayAdd ? [] : pool.splice(hashOf(node) % Math.max(pool.length, 1), 1)
      keys.push(reused?.key ?? (registers.has(ownKey) ? `${ownKey}/${slots.length}` : ownKey))
    }
    for (const key of keys) {
      const value = request && { ...request, ...(key !== REGISTER_PREFIX + node && { node }) }
      writes.set(key, Buffer.from(value ? JSON.stringify(value) : ''))
    }
  }
  return writes
}

/** By node name. */
export const lifecycleRequests = (registers: ReadonlyMap<string, Uint8Array>): Map<string, LifecycleRequest> =>
  new Map(lifecycleSlots(registers).flatMap(({ node, request }) => (request ? [[node, request]] : [])))

/** The stores that a recovery has declared lost. */
export const lostStores = (registers: ReadonlyMap<string, Uint8Array>): Set<string> =>
  new Set([...lifecycleRequests(registers).values()].flatMap(({ lost, stores }) => (lost ? stores : [])))

/** @param acceptance null ends it */
export const acceptanceRegister = (service: string, acceptance: Acceptance | null): [string, Uint8Array] => [
  ACCEPTANCE_PREFIX + service,
  Buffer.from(acceptance ? JSON.stringify(acceptance) : ''),
]

/** By service. */
export function acceptances(registers: ReadonlyMap<string, Uint8Array>): Map<string, Acceptance> {
  const own = [...registers].filter(([key, value]) => key.startsWith(ACCEPTANCE_PREFIX) && value.length > 0)
  return new Map(
    own.map(([key, value]) => {
      const { nodes, machines, namedMachines } = parseObject(value)
      const acceptance = { nodes: listOf(nodes).filter(isText), ...countsOf({ machines, namedMachines }) }
      return [key.slice(ACCEPTANCE_PREFIX.length), acceptance]
    }),
  )
}

/** @param retirement null cancels it */
export const retirementRegister = (service: string, retirement: Retirement | null): [string, Uint8Array] => [
  RETIREMENT_PREFIX + service,
  Buffer.from(retirement ? JSON.stringify(retirement) : ''),
]

/** By service. */
export function retirements(registers: ReadonlyMap<string, Uint8Array>): Map<string, Retirement> {
  const found = new Map<string, Retirement>()
  for (const [key, value] of registers) {
    if (!key.startsWith(RETIREMENT_PREFIX) || value.length === 0) continue
    const { stores, epoch } = parseObject(value)
    const retirement = { stores: listOf(stores).filter(isText), epoch: isEpoch(epoch) ? epoch : '' }
    found.set(key.slice(RETIREMENT_PREFIX.length), retirement)
  }
  return found
}

/** The request names the epochs of the services, so it does not affect a cluster that one of their nodes joins later. */
export const upgradeRegister = (level: number, epochs: readonly string[]): [string, Uint8Array] => [
  UPGRADE_PREFIX + level,
  Buffer.from(JSON.stringify({ epochs })),
]

/** The highest feature level of this release that an operator has requested for an epoch. */
export function requestedLevel(registers: ReadonlyMap<string, Uint8Array>, epoch: string | null): number {
  for (let level = LATEST_LEVEL; level > SERVING_LEVEL; level--) {
    const value = registers.get(UPGRADE_PREFIX + level)
    if (value && listOf(parseObject(value).epochs).includes(epoch)) return level
  }
  return SERVING_LEVEL
}

export const lostWritesRegister = ({ address, node, report, ...rest }: LostWrites): [string, Uint8Array] => [
  LOST_WRITES_PREFIX + address,
  Buffer.from(
    JSON.stringify({ ...rest, node: node.slice(0, MESSAGE_CHARS_MAX), report: report.slice(0, MESSAGE_CHARS_MAX) }),
  ),
]

export const lostWritesRecords = (registers: ReadonlyMap<string, Uint8Array>): LostWrites[] =>
  [...registers].flatMap(([key, value]) => {
    if (!key.startsWith(LOST_WRITES_PREFIX)) return []
    const { node, report, stores, atMs } = parseObject(value)
    if (!isText(node) || !isText(report) || typeof atMs !== 'number') return []
    return { address: key.slice(LOST_WRITES_PREFIX.length), node, report, stores: listOf(stores).filter(isText), atMs }
  })

/** Sorted by key. A register belongs to the node in its key, unless its value names another. */
function lifecycleSlots(registers: ReadonlyMap<string, Uint8Array>) {
  const own = [...registers].filter(([key]) => key.startsWith(REGISTER_PREFIX)).sort(([a], [b]) => (a < b ? -1 : 1))
  return own.map(([key, value]) => {
    const { kind, stores, services, formerNodes, formerMachines, node, machine, lost } =
      value.length > 0 ? parseObject(value) : ({} as Record<string, unknown>)
    const request: LifecycleRequest | null =
      kind === 'drain' || kind === 'decommission'
        ? {
            kind,
            stores: listOf(stores).filter(isText),
            ...(services !== undefined && { services: listOf(services).filter(isText) }),
            ...(formerNodes !== undefined && { formerNodes: countsOf(formerNodes) }),
            ...(formerMachines !== undefined && { formerMachines: countsOf(formerMachines) }),
            ...(isText(machine) && { machine }),
            ...(lost === true && { lost }),
          }
        : null
    return { key, node: isText(node) ? node : key.slice(REGISTER_PREFIX.length), request }
  })
}

const hashOf = (text: string): number => createHash('sha256').update(text).digest().readUInt32BE()

function parseObject(bytes: Uint8Array): Record<string, unknown> {
  try {
    return { ...(JSON.parse(Buffer.from(bytes).toString()) as object) }
  } catch {
    return {}
  }
}

const listOf = (value: unknown): unknown[] => (Array.isArray(value) ? value : [])
const countsOf = (value: unknown): Record<string, number> =>
  Object.fromEntries(Object.entries(value ?? {}).filter(([, count]) => Number.isInteger(count)))
const isText = (value: unknown): value is string => typeof value === 'string'

function isProblem(value: unknown): value is HealthProblem {
  const { code, severity, message, hint, node } = (value ?? {}) as Record<string, unknown>
  const isKnown = isText(code) && Object.hasOwn(healthSeverities, code)
  return isKnown && (severity === 'warning' || severity === 'info') && [message, hint, node].every(isText)
}

function isMember(value: unknown): value is ClusterMember {
  const { id, service, node, address, machine = '' } = (value ?? {}) as Record<string, unknown>
  return [id, service, node, address, machine].every(isText)
}
