/**
 * Removes a node permanently: moves its replicas to other stores, stops it and deletes its directory. Its stores are
 * marked as leaving first, or the balancers would refill them. Balancers may move the same replicas; the change that
 * comes second fails on the range version, and the next pass plans again.
 */
import { existsSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { isRetryable, KvError, ProgressTimer, toKvError } from '@base-kv/base'
import { type ClusterDescription, openClient, type SnapshotClient, type WorkListener } from '@base-kv/client/internal'
import {
  allMembers,
  type ClusterObservation,
  isFullyServed,
  observeCluster,
  planRemoval,
  type ReplicaMove,
  surveyServices,
} from '@base-kv/health'
import { dataWork } from '@base-kv/landscape'
import { v1 } from '@base-kv/protocol'
import { openChannel } from '@base-kv/rpc'
import { callAdmin } from '../call-admin.ts'
import { warnOfTooFewNodes } from '../commands/accept-size.ts'
import { clientCredentials } from '../security/client-credentials.ts'
import { showProgress } from '../show-progress.ts'
import { removeBroker } from './brokers.ts'
import {
  clusterCommand,
  type ClusterNode,
  dataPath,
  findNode,
  isBrokerName,
  needCluster,
  nodeFolder,
  withFolderLock,
  writeCluster,
} from './cluster-folder.ts'
import { numberOf } from './ports.ts'
import { isAlive } from './process-identity.ts'
import { stopNodes } from './stop-nodes.ts'

/** The removal fails after a period of this length in which none of the node's replicas has moved or advanced its copy. */
const MOVED_WITHIN_MS = 10 * 60_000
const DESCRIBE_TIMEOUT_MS = 5_000
const RETRY_MS = 200
/** How long to wait for elections before suspecting that a stopped node holds unserved keys. */
const ELECTION_WAIT_MS = 5_000
const LEAVE_TIMEOUT_MS = 2_000
const GOSSIP_WAIT_MS = 2_000
const CONCURRENCY = 4

/** @throws KvError, in which case no data is lost and the command can be repeated */
export async function remove(
  folder: string,
  name: string,
  say: (text: string) => void,
  movedWithinMs = MOVED_WITHIN_MS,
): Promise<void> {
  if (isBrokerName(name)) return removeBroker(folder, name, say)
  const cluster = needCluster(folder)
  const node = findNode(cluster, name)
  const others = cluster.nodes.filter((one) => one !== node && isAlive(one))
  if (others.length === 0) {
    throw new KvError('BadRequest', `${name} is the only running node, so its ranges cannot be moved`, {
      hint: `to stop the cluster, run ${clusterCommand(folder, 'down')}`,
    })
  }
  const endpoints = others.map(({ rpc }) => rpc)
  const services = await callAdmin({ endpoints: endpoints.join() }, { path: '/stores' })
  const credentials = await clientCredentials({})
  const clients = [...new Set([...services, ...ownStores(folder, name)])].map((storeName) => ({
    storeName,
    client: openClient({ endpoints, storeName, timeoutMs: DESCRIBE_TIMEOUT_MS, ...credentials }),
  }))
  try {
    // Check every service before moving anything.
    for (const { client } of clients) requireSafeMoves(observe(await client.describe()), folder, name)
    // Empty stores too, or the others would expect them back. `emptyStore` reports a failure that matters.
    await Promise.allSettled(clients.map(({ storeName }) => markLeaving(node, storeName)))
    for (const { client, storeName } of clients)
      await emptyStore(client, { folder, name, storeName, movedWithinMs }, say)
  } finally {
    for (const { client } of clients) client.close()
  }
  // A decommission is durable, and also covers a stopped node. If it is refused,
  // the others forget the node only if gossip brings them its marks before it stops.
  const decommission = { method: 'PUT', path: '/node/decommission', body: { node: name } } as const
  await callAdmin({ endpoints: endpoints.join() }, decommission).catch(() => sleep(GOSSIP_WAIT_MS))
  const broker = needCluster(folder).brokers?.find((one) => numberOf(one) === numberOf(node))
  if (broker) await removeBroker(folder, broker.name, say)
  await withFolderLock(folder, async () => {
    // The node may have been restarted meanwhile.
    const now = needCluster(folder)
    const current = findNode(now, name)
    writeCluster(folder, { ...now, removingPid: current.pid })
    await stopNodes([current])
    writeCluster(folder, { ...now, nodes: now.nodes.filter((one) => one.name !== name) })
    rmSync(nodeFolder(folder, name), { recursive: true, force: true })
  })
  say(`removed ${name} and deleted its directory\n`)
  await warnOfTooFewNodes({ endpoints: endpoints.join() })
}

/** Includes services that no other node hosts, which must be empty too. */
function ownStores(folder: string, name: string): readonly string[] {
  const stores = join(dataPath(folder, name), 'stores')
  return existsSync(stores) ? readdirSync(stores).filter((name) => !name.startsWith('.')) : []
}

function observe(description: ClusterDescription): ClusterObservation {
  const observation = observeCluster([description])
  const leaving = observation.stores.filter((store) => store.leaving === 'forGood')
  return {
    ...observation,
    lifecycles: new Map(leaving.map(({ node }) => [node ?? '', 'decommissioning'])),
    // Each range keeps its number of voters if there are enough stores, whatever the balancers' rules are.
    votersPerRange: new Map(observation.stores.map(({ name }) => [name ?? '', Infinity])),
  }
}

/** @throws KvError TryLater if a range cannot do without the node */
function requireSafeMoves(observation: ClusterObservation, folder: string, name: string): void {
  const obstacle = planRemoval(observation, name).find((move) => move.obstacle)?.obstacle
  if (!obstacle) return
  const stopped = needCluster(folder).nodes.filter((node) => !isAlive(node))
  const down = stopped.find((node) => node.name !== name) ?? stopped[0]
  throw new KvError('TryLater', `cannot remove ${name} now: ${obstacle}`, {
    hint: down
      ? `${down.name} is unreachable; start it first: ${clusterCommand(folder, `start ${down.name}`)}`
      : 'see `base-kv status`',
  })
}

interface Leaving {
  readonly folder: string
  readonly name: string
  readonly storeName: string
  readonly movedWithinMs: number
}

async function emptyStore(client: SnapshotClient, leaving: Leaving, say: (text: string) => void): Promise<void> {
  const { folder, name, storeName, movedWithinMs } = leaving
  let certainMs = performance.now()
  let why = ''
  let shown = ''
  const timer = new ProgressTimer({ timeoutMs: movedWithinMs }, () => performance.now())
  const progress = showProgress()
  for (; ; await sleep(RETRY_MS)) {
    const description = await client.describe()
    const observation = observe(description)
    const node = findNode(needCluster(folder), name)
    const surveys = surveyServices(observation)
    const own = allMembers(observation).flatMap((member) => (member.node === name ? member.id : []))
    const heldRanges = surveys
      .flatMap(({ ranges }) => ranges)
      .filter(({ members, replicas }) => own.some((store) => members.includes(store) || replicas.has(store)))
      .map(({ id }) => id)
    const held = heldRanges.length
    // A range without a reachable replica is invisible, so the count is reliable only if every key is served.
    if (held === 0 && surveys.every(isFullyServed)) return
    const copies = dataWork(description, heldRanges)
    timer.reached(-held)
    timer.observe(copies)
    progress.onWork(copies)
    if (timer.isOver()) break
    if (held > 0 || isAlive(node)) certainMs = performance.now()
    else if (performance.now() - certainMs > ELECTION_WAIT_MS) {
      throw new KvError('TryLater', `${name} is not running and may hold the only copy of some ${storeName} data`, {
        hint: `start it so that its replicas can be moved: ${clusterCommand(folder, `start ${name}`)}`,
      })
    }
    await markLeaving(node, storeName)
    const text = `${name} still holds ${held || 'perhaps some'} of the ranges of ${storeName} …\n`
    if (text !== shown) say((shown = text))
    const moves = planRemoval(observation, name)
    const stuck = moves.flatMap(({ obstacle }) => obstacle ?? [])
    const possible = moves.filter(({ obstacle }) => obstacle === null).slice(0, CONCURRENCY)
    const failures = await Promise.all(possible.map((move) => execute(client, move, progress)))
    why = [...failures, ...stuck].find((failure) => failure !== '') ?? why
  }
  throw new KvError('TryLater', `${name} still holds ranges of ${storeName}${why && `: ${why}`}`, {
    hint: 'see `base-kv range list`; repeat the command to continue',
  })
}

/** Repeated on every pass, because a restart clears the mark. A stopped node receives no replicas anyway. */
async function markLeaving(node: ClusterNode, storeName: string): Promise<void> {
  const channel = openChannel(node.rpc, {})
  try {
    const metadata = { store_name: storeName }
    const request = v1.LeaveRequest.encode({}).finish()
    await channel.unary('/basekv.v1.BaseKVStore/Leave', request, { deadlineMs: LEAVE_TIMEOUT_MS, metadata })
  } catch (thrown) {
    if (!isRetryable(thrown)) throw thrown
  } finally {
    channel.close()
  }
}

/** @returns the error message, or an empty string on success */
async function execute(
  client: SnapshotClient,
  { rangeId, voters, learners }: ReplicaMove,
  progress: WorkListener,
): Promise<string> {
  try {
    await client.changeReplicas({ rangeId, voters, learners, timeoutMs: 60_000, ...progress })
    return ''
  } catch (thrown) {
    return toKvError(thrown).message
  }
}
