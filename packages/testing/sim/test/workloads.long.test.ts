import { expect, test } from '@jest/globals'
import { runWorkload } from '../src/balance/workload-run.ts'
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

test('an outage of one of four nodes causes no merge, and its end no split', () => {
  const puts = { keysPerSecond: 300_000, writeShare: 1, costPerKey: 1.45, shareBefore: (position) => position }
  const workload = {
    name: 'outage',
    about: '128 clients write, and the fourth node is down for 15 minutes',
    nodes: 4,
    ranges: 1,
    size: { cores: 1, capacity: 175_000 },
    inFlight: 128,
    seconds: 3_600,
    phaseS: Infinity,
    bytes: () => 2 ** 30,
    streams: () => [puts],
    events: [
      { atS: 1_500, kill: [4] },
      { atS: 2_400, start: [4] },
    ],
  }
  expect(runWorkload(workload, { seed: 1, balances: true })).toMatchObject({ splits: 1, merges: 0 })
}, 900_000)
