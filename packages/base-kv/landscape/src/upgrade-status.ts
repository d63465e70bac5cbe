/** How far a cluster is from the latest feature level, and what prevents the upgrade. */
import { effectiveRoute, isWhole } from './effective-route.ts'
import { type Landscape, storeOf } from './landscape.ts'
import { FIRST_LEVEL, LATEST_LEVEL, levelOf } from './level.ts'

export interface UpgradeStatus {
  readonly targetLevel: number
  /** Some store has enabled the target level, so a rollback is no longer possible. */
  readonly started: boolean
  /** Every range is at the target level, and so is every live store that supports it. */
  readonly done: boolean
  /** Nodes whose release does not support the target level. */
  readonly outdatedNodes: string[]
  /** Why the upgrade cannot start or finish now. */
  readonly blockers: string[]
  readonly services: { readonly name: string; readonly ranges: number; readonly upgradedRanges: number }[]
}

/** @param landscapes the live stores, by service */
export function upgradeStatus(landscapes: ReadonlyMap<string, Landscape>): UpgradeStatus {
  const stores = [...landscapes.values()].flatMap((landscape) => landscape.stores)
  const outdated = stores.filter(({ supportedLevel = FIRST_LEVEL }) => supportedLevel < LATEST_LEVEL)
  const outdatedNodes = [...new Set(outdated.map(({ node }) => node))].sort()
  const blockers = new Set(outdatedNodes.map((node) => `node ${node} runs an older release`))
  if (stores.length === 0) blockers.add('no store has reported yet')
  let done = stores.length > 0 && stores.every((store) => isUpgraded(store) || outdated.includes(store))
  const services = [...landscapes].map(([name, landscape]) => {
    const route = effectiveRoute(landscape)
    const waiting = route.filter(({ range }) => !isUpgraded(range))
    if (!isWhole(route)) blockers.add(`a range of ${name} has no leader`)
    for (const { range } of waiting) {
      const { voters, learners, nextVoters, nextLearners } = range.config
      for (const member of [...voters, ...learners, ...nextVoters, ...nextLearners]) {
        if (!storeOf(landscape, member)) blockers.add(`store ${member} of ${name} holds replicas and is unreachable`)
      }
    }
    done &&= isWhole(route) && waiting.length === 0
    return { name, ranges: route.length, upgradedRanges: route.length - waiting.length }
  })
  const started = stores.some(isUpgraded)
  return { targetLevel: LATEST_LEVEL, started, done, outdatedNodes, blockers: done ? [] : [...blockers], services }
}

const isUpgraded = (described: { readonly level?: number }): boolean => levelOf(described) >= LATEST_LEVEL
