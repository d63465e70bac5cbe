/**
 * A node leaves for good: other stores get its replicas first, then it stops, and its folder goes. It says so in the landscape,
 * else balancers would fill it again. They help to empty it instead; who comes second finds another version of the range,
 * looks again, and goes on with what is left.
 */
import { existsSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { compareKeys, KvError, toKvError } from '@base-kv/base'
import {
  type ClusterView,
  clusterView,
  type KvClient,
  openClient,
  type RangeView,
  type StoreRef,
} from '@base-kv/client'
import { v1 } from '@base-kv/protocol'
import { openChannel } from '@base-kv/rpc'
import { callAdmin } from '../call-admin.ts'
import { clientCredentials } from '../security/client-credentials.ts'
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

const MOVED_WITHIN_MS = 10 * 60_000
const LOOK_MS = 5_000
const RETRY_MS = 200
/** Another range may be without a leader just now. */
const UNSURE_MS = 5_000
const SAY_MS = 2_000
/** Ranges on their way at once. */
const AT_ONCE = 4

export interface Move {
  readonly range: string
  readonly voters: readonly string[]
  readonly learners: readonly string[]
  /** Of the voters those whose nodes answer. */
  readonly votersUp: number
}

/** @throws KvError; nothing is lost then, and the command may be given again */
export async function remove(folder: string, name: string, say: (text: string) => void): Promise<void> {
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
  const services = await callAdmin<string[]>({ endpoints: endpoints.join() }, { path: '/stores' })
  const credentials = await clientCredentials({})
  const clients = [...new Set([...services, ...ownStores(folder, name)])].map((storeName) => ({
    storeName,
    client: openClient({ endpoints, storeName, timeoutMs: LOOK_MS, ...credentials }),
  }))
  try {
    // All are looked at before anything is moved.
    for (const { client } of clients) needMajorities(clusterView(await client.describe()), folder, name)
    for (const { client, storeName } of clients) await emptyStore(client, { folder, name, storeName }, say)
  } finally {
    for (const { client } of clients) client.close()
  }
  const broker = needCluster(folder).brokers?.find((one) => numberOf(one) === numberOf(node))
  if (broker) await removeBroker(folder, broker.name, say)
  await withFolderLock(folder, async () => {
    // It may have started anew since.
    const now = needCluster(folder)
    await stopNodes(now.nodes.filter((one) => one.name === name))
    writeCluster(folder, { ...now, nodes: now.nodes.filter((one) => one.name !== name) })
    rmSync(nodeFolder(folder, name), { recursive: true, force: true })
  })
  say(`removed ${name} and deleted its directory\n`)
}

/** Also one that nobody else has must be empty. */
function ownStores(folder: string, name: string): readonly string[] {
  const stores = join(dataPath(folder, name), 'stores')
  return existsSync(stores) ? readdirSync(stores).filter((name) => !name.startsWith('.')) : []
}

/** @throws KvError TryLater when a range would be left to voters of which too many do not answer */
export function needMajorities(view: ClusterView, folder: string, name: string): void {
  const store = storeOn(view, name)
  const stuck = store === undefined ? undefined : movesAway(view, store).find((move) => !hasMajority(move))
  if (stuck === undefined) return
  // Not whom the voters were on: a node that was wiped has another store now.
  const down = view.nodes.find((one) => one.state !== 'up' && one.node !== name && one.node !== '?')
  throw new KvError('TryLater', `cannot remove ${name} now: ${whyStuck(stuck)}`, {
    hint: down
      ? `${down.node} is unreachable; start it first: ${clusterCommand(folder, `start ${down.node}`)}`
      : 'wait until the balancers have replaced the others: see `base-kv balancer plan`',
  })
}

/** Without one the range would stop, and could not even be given other members any more. */
const hasMajority = ({ voters, votersUp }: Move): boolean => voters.length === 0 || 2 * votersUp > voters.length

const whyStuck = ({ range, voters, votersUp }: Move): string =>
  `range ${range} would lose its quorum, with only ${votersUp} of ${voters.length} voters`

/** The one of that name on the node. */
interface Leaving {
  readonly folder: string
  readonly name: string
  readonly storeName: string
}

async function emptyStore(client: KvClient, leaving: Leaving, say: (text: string) => void): Promise<void> {
  const { folder, name, storeName } = leaving
  const deadline = performance.now() + MOVED_WITHIN_MS
  let sureMs = performance.now()
  let why = ''
  for (let told = ''; performance.now() < deadline; await sleep(RETRY_MS)) {
    const view = clusterView(await client.describe())
    const node = findNode(needCluster(folder), name)
    const store = storeOn(view, name)
    const held = rangesOn(view, store)
    if (held === 0 && everyKeyIsLed(view)) return
    if (held > 0 || isAlive(node)) sureMs = performance.now()
    else if (performance.now() - sureMs > UNSURE_MS) {
      throw new KvError('TryLater', `${name} is not running and may hold the only copy of some ${storeName} data`, {
        hint: `start it so that its replicas can be moved: ${clusterCommand(folder, `start ${name}`)}`,
      })
    }
    await sayThatItLeaves(node, storeName)
    const text = `${name} still holds ${held || 'perhaps some'} of the ranges of ${storeName} …\n`
    if (text !== told) say((told = text))
    const moves = store === undefined ? [] : movesAway(view, store)
    const stuck = moves.filter((move) => !hasMajority(move)).map(whyStuck)
    const possible = moves.filter(hasMajority).slice(0, AT_ONCE)
    const failures = await Promise.all(possible.map((move) => carryOut(client, move)))
    why = [...failures, ...stuck].find((failure) => failure !== '') ?? why
  }
  throw new KvError('TryLater', `${name} still holds ranges of ${storeName}${why && `: ${why}`}`, {
    hint: 'see `base-kv range list`; repeat the command to continue',
  })
}

/** Of which it is a member, or still has a replica. */
function rangesOn({ ranges }: ClusterView, store: string | undefined): number {
  if (store === undefined) return 0
  const held = ranges.filter((range) => holds(range, store)).length
  return Math.max(held, ranges.filter(({ replicas }) => replicas.some((replica) => replica.store === store)).length)
}

/** Only then it is known who holds what: a range whose holders do not answer is not seen at all. */
export function everyKeyIsLed({ ranges }: ClusterView): boolean {
  let next: Uint8Array | null = new Uint8Array(0)
  for (const { leader, startKey, endKey } of ranges) {
    if (!leader || next === null || compareKeys(startKey ?? new Uint8Array(0), next) !== 0) return false
    next = endKey
  }
  return next === null
}

/** Each time: it may have started anew. One that does not run gets nothing anyway. */
async function sayThatItLeaves(node: ClusterNode, storeName: string): Promise<void> {
  const channel = openChannel(node.rpc, {})
  try {
    const metadata = { store_name: storeName }
    const request = v1.LeaveRequest.encode({}).finish()
    await channel.unary('/basekv.v1.BaseKVStore/Leave', request, { deadlineMs: SAY_MS, metadata })
  } catch (thrown) {
    if (toKvError(thrown).code !== 'Unreachable' && toKvError(thrown).code !== 'TryLater') throw thrown
  } finally {
    channel.close()
  }
}

/** What gives each range that the store holds to others, the emptiest first. Where there is no other store it gets one member less. */
export function movesAway(view: ClusterView, store: string): Move[] {
  const up = new Set(view.nodes.filter(({ state }) => state === 'up').map((one) => one.store))
  const load = new Map(
    view.nodes
      .filter(({ state, isLeaving, store: one }) => state === 'up' && !isLeaving && one !== store)
      .map(({ store: one }) => [one, view.ranges.filter((range) => holds(range, one)).length]),
  )
  return view.ranges
    .filter((range) => holds(range, store))
    .map((range) => {
      const [heir] = [...load]
        .filter(([one]) => !holds(range, one))
        .sort(([a, ofA], [b, ofB]) => ofA - ofB || (a < b ? -1 : 1))
        .map(([one]) => one)
      if (heir !== undefined) load.set(heir, (load.get(heir) ?? 0) + 1)
      const given = (members: readonly StoreRef[]): string[] =>
        members.flatMap((member) => (member.store === store ? (heir ?? []) : member.store))
      const voters = given(range.voters)
      const votersUp = voters.filter((voter) => up.has(voter)).length
      return { range: range.id, voters, votersUp, learners: given(range.learners) }
    })
}

const holds = ({ voters, learners }: RangeView, store: string): boolean =>
  [...voters, ...learners].some((member) => member.store === store)

/** Also of a node that does not run any more: the others know it. */
const storeOn = ({ nodes, ranges }: ClusterView, name: string): string | undefined =>
  nodes.find((one) => one.node === name && one.store !== '')?.store ??
  ranges.flatMap(({ voters, learners }) => [...voters, ...learners]).find((member) => member.node === name)?.store

/** @returns why not; empty when it is done */
async function carryOut(client: KvClient, { range: rangeId, voters, learners }: Move): Promise<string> {
  if (voters.length === 0) return `range ${rangeId} has no other voter`
  try {
    await client.changeReplicas({ rangeId, voters, learners, timeoutMs: 60_000 })
    return ''
  } catch (thrown) {
    return toKvError(thrown).message
  }
}
