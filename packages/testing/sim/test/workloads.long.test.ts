import { expect, test } from '@jest/globals'
import { workloads } from '../src/balance/workloads.ts'
import { workloadResults } from './workload-results.ts'

/** Doing nothing would meet most targets, but these have a lasting imbalance that the balancers must reduce. */
const SKEWED = ['zipfian-6', 'bursts-skewed', 'large-values', 'growth', 'zone-outage', 'cycle-1h']
/** Boundaries that no longer pay must not accumulate. */
const RANGES_MAX: Record<string, number> = { wandering: 8, oversplit: 1, 'oversplit-six': 2, 'grow-reads': 6 }

test.each(workloads.map(({ name }) => name))(
  'balancers meet the targets under the workload %s',
  async (name) => {
    const [{ missed, on, off }] = await workloadResults([name])
    expect([
      ...missed,
      ...(SKEWED.includes(name) && on.busiest >= 0.85 * off.busiest ? [`busiest node: ${on.busiest}`] : []),
      ...(on.ranges > (RANGES_MAX[name] ?? Infinity) ? [`ranges: ${on.ranges}`] : []),
    ]).toEqual([])
  },
  900_000,
)
