/** Any change to the product alters what a seed meets, so the tests force the episodes that their seeds have missed. */
import { expect } from '@jest/globals'
import type { EpisodeName } from '../src/nodes/run.ts'
import { ownProcess as sim } from '../src/own-process.ts'
import type { Counted } from '../src/stores/coverage.ts'

/** The situations that each episode can lead to. */
const SITUATIONS: Partial<Record<EpisodeName, readonly Counted[]>> = {
  lastingFaults: ['faultsStayed', 'stayedWhileHibernating', 'stayedWhileLagging', 'stayedBeforeSnapshot'],
  sickNodes: ['statusInOutage', 'readWithoutCommits', 'refusedByPacer'],
  stalledRead: ['readStalled'],
  closeConnections: ['electedAtOnce', 'leaderKeptLeading'],
  stopNodes: ['drained', 'askedDuringMove', 'stopApproved', 'stopRefused'],
  checkStatus: ['statusHealthy', 'statusNotHealthy'],
  decommissionNodes: ['decommissioned', 'decommissionRefused'],
  lostMajority: ['majorityLost', 'rangeRecovered', 'recoveredLargeTables', 'keysRecreated'],
}
const SEEDS_PER_BATCH = 4

interface Seeds {
  readonly from: number
  readonly seeds: number
}

/**
 * Fails on a violation, which carries its seed and a replay command.
 * @returns the faults and situations that no run has met
 */
export async function search({ from, seeds }: Seeds, ...flags: string[]): Promise<Counted[]> {
  const { out } = await sim('--nodes', '--seeds', String(seeds), '--from', String(from), '--json', ...flags)
  const sums = JSON.parse(out) as { readonly missing: Counted[] }
  expect(sums).toMatchObject({ violations: [], seeds })
  return sums.missing
}

/**
 * Runs the episode of each situation until the situation occurs or the seeds are used up.
 * @returns the situations that are still missing
 */
export async function force(situations: readonly Counted[], { from, seeds }: Seeds): Promise<readonly Counted[]> {
  let left = situations
  for (const [episode, reachable] of Object.entries(SITUATIONS)) {
    for (let done = 0; done < seeds && left.some((one) => reachable.includes(one)); done += SEEDS_PER_BATCH) {
      const missing = await search({ from: from + done, seeds: SEEDS_PER_BATCH }, '--episode', episode)
      left = left.filter((one) => missing.includes(one))
    }
  }
  return left
}
