/** `npm run sim -- --workloads`: each workload with balancers, without, and on the best fixed layout, and the targets that it misses. */
import { type SimOptions, UsageError } from '../options.ts'
import { bestFixedLayout, type Score } from './best-layout.ts'
import { runWorkload, type WorkloadMetrics } from './workload-run.ts'
import { type Workload, workloads } from './workloads.ts'

export interface WorkloadResult {
  readonly name: string
  readonly seed: number
  readonly on: WorkloadMetrics
  readonly off: WorkloadMetrics
  readonly best: Score
  readonly missed: readonly string[]
}

/** In the first cycle, nothing tells a range that will be busy from one that stays quiet, so a move can do brief harm. */
const BUSIER_SHARE_MAX = 0.01
const SERVED_TO_OFF_MIN = 0.98
const SERVED_TO_BEST_MIN = 0.8
const HOT_SPOT_MAX_S = 60
/** Load that changes faster than this cannot be followed, so leaders must converge. */
const FAST_CYCLE_S = 60
const FAST_CYCLE_TRANSFERS_MAX = 2

const COLUMNS: readonly (readonly [title: string, value: (result: WorkloadResult) => number | string])[] = [
  ['seed', ({ seed }) => seed],
  ['ranges', ({ on }) => on.ranges],
  ['transfers', ({ on }) => on.transfers],
  ['splits', ({ on }) => on.splits],
  ['merges', ({ on }) => on.merges],
  ['copies', ({ on }) => on.copies],
  ['MiB copied', ({ on }) => Math.round(on.copiedBytes / 1_048_576)],
  ['late copies', ({ on }) => on.lateCopies],
  ['busiest on', ({ on }) => Math.round(on.busiest)],
  ['busiest off', ({ off }) => Math.round(off.busiest)],
  ['hot spot s', ({ on }) => on.hotSpotS ?? '-'],
  ['served/off', ({ on, off }) => (on.served / off.served).toFixed(2)],
  ['served/best', ({ on, best }) => (on.served / best.served).toFixed(2)],
  ['latency/off', ({ on, off }) => (on.latencyMs / off.latencyMs).toFixed(2)],
  ['latency/best', ({ on, best }) => (on.latencyMs / best.latencyMs).toFixed(2)],
]

/**
 * @returns the exit code: 1 if a target is missed
 * @throws UsageError for an unknown name
 */
export function workloadCommand({ seeds, from, trace, json, names }: SimOptions): number {
  const chosen = names.length === 0 ? workloads : names.map(workloadNamed)
  const row = (name: string, cells: readonly string[]): void => console.log([name.padEnd(16), ...cells].join('  '))
  if (!json)
    row(
      'workload',
      COLUMNS.map(([title]) => title),
    )
  let isMissed = false
  for (const workload of chosen) {
    const best = bestFixedLayout(workload)
    for (let seed = from; seed < from + seeds; seed++) {
      if (trace) console.log(`${workload.name}: ${workload.about}`)
      const on = runWorkload(workload, { seed, balances: true, say: trace ? console.log : undefined })
      const off = runWorkload(workload, { seed, balances: false })
      const result = { name: workload.name, seed, on, off, best, missed: missedTargets(workload, { on, off, best }) }
      isMissed ||= result.missed.length > 0
      if (json) console.log(JSON.stringify(result))
      else
        row(workload.name, [
          ...COLUMNS.map(([title, value]) => String(value(result)).padStart(title.length)),
          ...result.missed.map((target) => `MISSED: ${target}`),
        ])
    }
  }
  return isMissed ? 1 : 0
}

/** @throws UsageError */
function workloadNamed(name: string): Workload {
  const workload = workloads.find((one) => one.name === name)
  if (workload) return workload
  throw new UsageError(`unknown workload '${name}'; choose from ${workloads.map((one) => one.name).join(', ')}`)
}

function missedTargets(
  { cycleS = Number.POSITIVE_INFINITY, size, lateCopiesMax = 0 }: Workload,
  { on, off, best }: Pick<WorkloadResult, 'on' | 'off' | 'best'>,
): string[] {
  const checks = [
    [on.served < SERVED_TO_OFF_MIN * off.served, 'served less than without balancers'],
    [on.served < SERVED_TO_BEST_MIN * best.served, 'served much less than the best fixed layout'],
    [!size && on.busiest > (1 + BUSIER_SHARE_MAX) * off.busiest, 'busier than without balancers'],
    [on.lateCopies > lateCopiesMax, 'copies after two cycles'],
    [cycleS <= FAST_CYCLE_S && on.lateTransfers > FAST_CYCLE_TRANSFERS_MAX, `${on.lateTransfers} late transfers`],
    [(on.hotSpotS ?? 0) > HOT_SPOT_MAX_S, `a hot spot lasted over ${HOT_SPOT_MAX_S} s`],
  ] as const
  return checks.flatMap(([isMissed, target]) => (isMissed ? target : []))
}
