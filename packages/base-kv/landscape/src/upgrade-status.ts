/** How far a cluster is from a feature level, and what prevents the upgrade. */
import type { StoreDescriptor } from './descriptors.ts'
import { effectiveRoute, isWhole } from './effective-route.ts'
import { type Landscape, storeOf } from './landscape.ts'
import { commonLevel, highestLevel, LATEST_LEVEL, levelOf, SERVING_LEVEL, supportedLevelOf } from './level.ts'
import { storeLabel } from './store-names.ts'

export interface ServiceUpgrade {
  readonly name: string
  readonly ranges: number
  readonly upgradedRanges: number
  /** Some keys have no leader. Their ranges are upgraded when they return or are re-created. */
  readonly unavailable: boolean
}

export interface UpgradeStatus {
  readonly targetLevel: number
  /** The lowest level of the ranges that have a leader. */
  readonly currentLevel: number
  /** The highest level that this release supports. */
  readonly latestLevel: number
  /** In every service with replicas, a store has enabled the target level, so a rollback is no longer possible. */
  readonly started: boolean
  /** Every range is at the target level, and so is every live store that supports it. */
  readonly done: boolean
  /** True despite `blockers` if they concern only unavailable services, and another service can be upgraded. */
  readonly canStart: boolean
  /** Nodes whose release does not support the target level. */
  readonly outdatedNodes: string[]
  /** Why the upgrade cannot start or finish now. */
  readonly blockers: string[]
  /** What the operator can do about the blockers. */
  readonly nextSteps: string[]
  /** What the upgrade leaves out without being blocked by it. */
  readonly warnings: string[]
  readonly services: ServiceUpgrade[]
}

export interface UpgradeNode {
  readonly name: string
  readonly state: 'up' | 'down'
  readonly stores: readonly { readonly id: string; readonly service: string }[]
}

export interface UpgradeStatusOptions {
  /** Default: the highest level that all live stores support or that every service has enabled. */
  readonly level?: number | undefined
  /** All members of the cluster, including those that are down. */
  readonly nodes?: readonly UpgradeNode[]
}

interface Blocker {
  readonly reason: string
  readonly nextStep: string
}

interface ServiceReport {
  readonly progress: ServiceUpgrade
  readonly lowestLevel: number
  readonly blockers: readonly Blocker[]
}

/**
 * The level gate keeps every upgrade safe for the data. The blockers keep an operator from giving up the rollback while a
 * node may still run an earlier release, or for an upgrade that no service can complete.
 * @param landscapes the live stores, by service
 */
export function upgradeStatus(
  landscapes: ReadonlyMap<string, Landscape>,
  { level, nodes = [] }: UpgradeStatusOptions = {},
): UpgradeStatus {
  const stores = [...landscapes.values()].flatMap((landscape) => landscape.stores)
  // A node may have joined with a service that is ahead of the others.
  const startedLevel = [...landscapes.values()]
    .filter((landscape) => landscape.stores.some(({ ranges }) => ranges.length > 0))
    .reduce((lowest, landscape) => Math.min(lowest, highestLevel(landscape.stores)), highestLevel(stores))
  const targetLevel = level ?? Math.min(LATEST_LEVEL, Math.max(SERVING_LEVEL, commonLevel(stores), startedLevel))
  const reports = [...landscapes].map(([name, landscape]) => reportOn(name, landscape, targetLevel, nodes))
  const services = reports.map(({ progress }) => progress)
  const available = reports.filter(({ progress }) => !progress.unavailable)
  const known = new Set(nodes.flatMap((node) => node.stores.map(({ service }) => service)))
  const lost = [...known].filter((name) => !landscapes.has(name)).sort()
  const outdatedNodes = nodesBelow(targetLevel, stores)

  const general: Blocker[] = outdatedNodes.map((node) => ({
    reason: `node ${node} runs an older release`,
    nextStep: 'install this release on every node',
  }))
  if (stores.length === 0) general.push({ reason: 'no store has reported yet', nextStep: 'retry shortly' })
  // To a node on the minority side of a partition, services look lost and outdated nodes are invisible.
  const up = nodes.filter(({ state }) => state === 'up').length
  if (nodes.length > 0 && 2 * up <= nodes.length && available.length < reports.length + lost.length) {
    general.push({
      reason: `the contacted node reaches only ${up} of ${nodes.length} nodes`,
      nextStep: 'start the missing nodes, or repair the network',
    })
  }
  const canStart =
    general.length === 0 && available.length > 0 && available.every(({ blockers }) => blockers.length === 0)
  const done =
    stores.length > 0 &&
    stores.every((store) => levelOf(store) >= targetLevel || supportedLevelOf(store) < targetLevel) &&
    services.every(({ unavailable, ranges, upgradedRanges }) => !unavailable && upgradedRanges === ranges)
  const blockers = done ? [] : [...general, ...reports.flatMap((report) => report.blockers)]
  const olderNodes = nodesBelow(LATEST_LEVEL, stores).filter((node) => done || !outdatedNodes.includes(node))
  return {
    targetLevel,
    currentLevel: reports.reduce((lowest, report) => Math.min(lowest, report.lowestLevel), highestLevel(stores)),
    latestLevel: LATEST_LEVEL,
    started: startedLevel >= targetLevel,
    done,
    canStart: done || canStart,
    outdatedNodes,
    blockers: [...new Set(blockers.map(({ reason }) => reason))],
    nextSteps: [...new Set(blockers.map(({ nextStep }) => nextStep))],
    warnings: [
      ...olderNodes.map((node) => `node ${node} runs an older release, which lacks feature level ${LATEST_LEVEL}`),
      ...lost.map(
        (name) =>
          `no running node hosts ${name}; start one, or preview giving the service up with \`base-kv cluster recover --retire ${name} --dry-run\``,
      ),
    ],
    services,
  }
}

function reportOn(name: string, landscape: Landscape, level: number, nodes: readonly UpgradeNode[]): ServiceReport {
  const route = effectiveRoute(landscape)
  const waiting = route.filter(({ range }) => levelOf(range) < level)
  const unavailable = !isWhole(route)
  // The serving level needs only a quorum.
  const members = new Set(
    (level > SERVING_LEVEL ? waiting : []).flatMap(({ range: { config } }) => [
      ...config.voters,
      ...config.learners,
      ...config.nextVoters,
      ...config.nextLearners,
    ]),
  )
  const blockers = [...members].flatMap((id) => (storeOf(landscape, id) ? [] : unreachable(id, name, nodes)))
  if (unavailable) {
    blockers.unshift({
      reason: `a range of ${name} has no leader`,
      nextStep: `start the nodes of ${name}; if its replicas are lost or corrupt, \`base-kv status\` shows how to recover them`,
    })
  }
  return {
    progress: { name, ranges: route.length, upgradedRanges: route.length - waiting.length, unavailable },
    lowestLevel: route.reduce((lowest, { range }) => Math.min(lowest, levelOf(range)), LATEST_LEVEL),
    blockers,
  }
}

function unreachable(store: string, service: string, nodes: readonly UpgradeNode[]): Blocker {
  const node = nodes.find(({ stores }) => stores.some(({ id }) => id === store))
  // A node that is up has returned with a new disk, and the balancers are replacing its old store.
  if (node?.state !== 'down') {
    return {
      reason: `${node ? `a former store of node ${node.name}` : storeLabel(store, null)} holds replicas of ${service} and is unreachable`,
      nextStep: 'wait until `base-kv status` reports a healthy cluster',
    }
  }
  return {
    reason: `node ${node.name} holds replicas of ${service} and is unreachable`,
    nextStep: `start or reconnect ${node.name}; if it is lost, see \`base-kv status\``,
  }
}

const nodesBelow = (level: number, stores: readonly StoreDescriptor[]): string[] =>
  [...new Set(stores.flatMap((store) => (supportedLevelOf(store) < level ? store.node : [])))].sort()
