import { shortRangeId } from '@base-kv/base'
import type { PlacedRange, Placement } from '@base-kv/history'
import { rangeOfKey } from '../keys.ts'

/** The rows of the grid. `key` is a key or a range ID, and takes precedence over the filters. */
export function selectRanges(
  { ranges, nodes }: Placement,
  { key, node, show, sort }: Readonly<Record<string, string | undefined>>,
): readonly PlacedRange[] {
  if (key) {
    const named = ranges.filter(({ id }) => id === key || shortRangeId(id) === key)
    if (named.length > 0) return named
    const found = rangeOfKey(ranges, key)
    return found ? [found] : []
  }
  const down = new Set(nodes.flatMap(({ name, up }) => (up ? [] : name)))
  const selected = ranges.filter(({ available, voters, learners }) => {
    const members = [...voters, ...learners]
    if (node && !members.includes(node)) return false
    return show !== 'problems' || !available || members.some((member) => down.has(member))
  })
  return sort === 'load' || sort === 'bytes' ? selected.sort((a, b) => (b[sort] ?? 0) - (a[sort] ?? 0)) : selected
}
