/** One range change, as an operator would make it. `dice` selects the range and nodes. */
import { shortRangeId } from '@base-kv/base/internal'
import { openClient } from '@base-kv/client/internal'
import { clusterView } from '@base-kv/health/internal'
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
      const out = pick(nodes, Math.floor(dice / ranges.length))
      const voters = nodes.filter((node) => node !== out && node.store !== '')
      await client.changeReplicas({ rangeId: range.id, voters: voters.map(({ store }) => store) })
      return `${shortRangeId(range.id)} is on ${voters.map(({ node }) => node).join(', ')}`
    }
  }
}

const pick = <T>(items: readonly T[], dice: number): T | undefined => items[dice % items.length]
