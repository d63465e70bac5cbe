/** One range change, as an operator would make it. `dice` selects the range and nodes. */
import { shortRangeId } from '@base-kv/base'
import { openClient } from '@base-kv/client/internal'
import { clusterView } from '@base-kv/health'
import { VOTERS } from './health.ts'
import { LETTERS } from './letters.ts'
import type { RangeChange } from './schedule.ts'

const WITHIN_MS = 5_000

/**
 * @returns a description, or undefined if no range qualifies
 * @throws KvError if it was rejected
 */
export async function changeRanges(
  endpoints: readonly string[],
  { kind, dice }: { readonly kind: RangeChange; readonly dice: number },
): Promise<string | undefined> {
  using client = openClient({ endpoints, timeoutMs: WITHIN_MS })
  const { nodes, ranges } = clusterView(await client.describe({ timeoutMs: WITHIN_MS / 2 }))
  // A merge needs a right neighbour.
  const candidates = kind === 'merge' ? ranges.slice(0, -1) : ranges
  const range = pick(candidates, dice)
  if (!range) return undefined
  switch (kind) {
    case 'split': {
      const key = pick(LETTERS.split(''), dice) ?? ''
      const { rightId } = await client.split({ key })
      return `at ${key}, ${shortRangeId(rightId)} is new`
    }
    case 'merge': {
      const right = ranges[ranges.indexOf(range) + 1]
      if (!right) return undefined
      await client.merge({ leftId: range.id, rightId: right.id })
      return `${shortRangeId(range.id)} has absorbed ${shortRangeId(right.id)}`
    }
    case 'transfer': {
      const to = pick(
        range.voters.filter(({ node }) => node !== range.leader?.node),
        Math.floor(dice / ranges.length),
      )
      if (!to) return undefined
      await client.transfer({ rangeId: range.id, to: to.store })
      return `${to.node} leads ${shortRangeId(range.id)}`
    }
    case 'move': {
      const voters = votersAfterMove(nodes, Math.floor(dice / ranges.length))
      if (!voters) return undefined
      await client.changeReplicas({ rangeId: range.id, voters: voters.map(({ store }) => store) })
      return `${shortRangeId(range.id)} is on ${voters.map(({ node }) => node).join(', ')}`
    }
  }
}

/**
 * The view can omit a node that does not answer, or lack its store. A move must still leave three voters: a range with two
 * loses its majority with one node, and the run would blame the cluster for that outage.
 * @returns undefined if too few stores are known
 */
export function votersAfterMove<T extends { readonly store: string }>(
  nodes: readonly T[],
  dice: number,
): T[] | undefined {
  const known = nodes.filter(({ store }) => store !== '')
  if (known.length < VOTERS) return undefined
  const out = known.length > VOTERS ? pick(known, dice) : undefined
  return known.filter((node) => node !== out)
}

const pick = <T>(items: readonly T[], dice: number): T | undefined => items[dice % items.length]
