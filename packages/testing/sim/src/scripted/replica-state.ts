/** Inspects what the replicas of a scripted cluster hold. */
import { isDeepStrictEqual } from 'node:util'
import { compareStarts, type RangeId, type StoreId } from '@base-kv/base'
import { until } from '@base-kv/test-kit'
import { must } from '../checkers/violation.ts'
import { text } from './requests.ts'
import type { SimCluster } from './sim-cluster.ts'
import type { SimNode } from './sim-node.ts'

/** The voters of its only range, sorted. */
export const voters = (node: SimNode): StoreId[] => [...node.range.describe().config.voters].sort()

/** The start keys of its replicas that have data, in order. */
export function startKeys(node: SimNode): string[] {
  const starts = [...node.store.ranges].flatMap(({ boundary }) => (boundary ? [boundary.start] : []))
  return starts.sort(compareStarts).map((start) => text(start) ?? '')
}

/** The applied keys and values of one replica, in order. */
export function entriesOf(node: SimNode, id: RangeId): Promise<(readonly [Uint8Array, Uint8Array])[]> {
  return node.run(async () => {
    const entries: (readonly [Uint8Array, Uint8Array])[] = []
    await using view = node.storage.data.range(id).readView()
    await using iterator = view.scan('user', { start: null, end: null })
    for (let page = await iterator.next(); page.length > 0; page = await iterator.next()) {
      for (const [key, value] of page) entries.push([key, value])
    }
    return entries
  })
}

/**
 * Waits until the nodes hold the same ranges, covering every key, and have applied all entries. Then compares their data.
 * @returns the data as `key=value`, in order
 */
export async function converged(cluster: SimCluster, nodes: readonly SimNode[] = cluster.running): Promise<string[]> {
  const ranges = await until('the nodes hold the same ranges and have applied everything', () => {
    const [first, ...others] = nodes.map(settledRanges)
    return others.every((other) => isDeepStrictEqual(other, first)) && first
  })
  const all: string[] = []
  for (const { id } of ranges) {
    const replicas = await Promise.all(nodes.map((node) => entriesOf(node, id)))
    const [expected = [], ...others] = replicas.map((entries) => entries.map((entry) => entry.map(text).join('=')))
    const differing = others.findIndex((found) => !isDeepStrictEqual(found, expected))
    must('same state', differing < 0, () => `${nodes[differing + 1]?.name} and ${nodes[0]?.name} differ in range ${id}`)
    all.push(...expected)
  }
  return all
}

/** Null while keys are in no range, or a replica has no leader or unapplied entries. */
function settledRanges(node: SimNode): readonly { readonly id: RangeId }[] | null {
  const { ranges } = node.store.describe()
  const isSettled = ranges.every(
    ({ boundary, applied, lastIndex, leader, damage }, index) =>
      compareStarts(boundary.start, ranges[index - 1]?.boundary.end ?? null) === 0 &&
      applied === lastIndex &&
      leader !== null &&
      damage === '',
  )
  if (!isSettled || ranges.at(-1)?.boundary.end !== null) return null
  return ranges.map(({ id, ver, lastIndex }) => ({ id, high: ver.high, lastIndex }))
}
