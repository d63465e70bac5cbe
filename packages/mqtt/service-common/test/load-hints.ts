/** Observes the load that a range reports for what a test does. */
import { HINT_WINDOW_MS, type SplitHint } from '@base-kv/landscape'
import { sleep } from '@base-kv/sim/stores'
import type { ServiceCluster } from './service-cluster.ts'

/** Runs `work` in a load window of its own, after an idle one. @returns the hints of the first range for that window */
export async function hintsOf({ node }: ServiceCluster, work: () => Promise<unknown>): Promise<readonly SplitHint[]> {
  const nextWindow = () => sleep(HINT_WINDOW_MS - (performance.now() % HINT_WINDOW_MS) + 1)
  await nextWindow()
  await nextWindow()
  await work()
  await nextWindow()
  return node.range.describe().hints
}

export const costSplitOf = (hints: readonly SplitHint[]) => hints.find(({ type }) => type === 'cost_split')
