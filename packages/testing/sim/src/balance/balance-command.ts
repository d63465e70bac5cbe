/** `npm run sim -- --balance`: one self-balancing cluster per seed, and for some seeds another with full disks. */
import type { SimOptions } from '../options.ts'
import { runBalanceSeed } from './balance-run.ts'
import { runCopySeed } from './copy-run.ts'

/** As a multiple of the minimum, over all seeds. */
const COPIES_MAX = 1.2
/** In a sweep of few seeds, one cluster that gathers its ranges on copysets would decide the ratio. */
const EXTRA_COPIES_MAX = 8
/** Those runs take several times as long. */
const COPY_RUN_EVERY = 3

/** @returns the exit code: 1 for a violation */
export function balanceCommand({ seeds, from, trace }: SimOptions): number {
  const begunMs = performance.now()
  const sums = { commands: 0, simulatedMs: 0, copies: 0, leastCopies: 0, transfers: 0, leastTransfers: 0 }
  let restMs = 0
  let broken = 0
  for (let seed = from; seed < from + seeds; seed++) {
    const say = trace ? console.log : undefined
    const run = runBalanceSeed(seed, say)
    const violation = run.violation ?? (seed % COPY_RUN_EVERY === 0 ? runCopySeed(seed, say) : null)
    for (const key of Object.keys(sums) as (keyof typeof sums)[]) sums[key] += run[key]
    restMs = Math.max(restMs, run.restMs)
    if (violation === null) continue
    broken++
    console.log(`seed ${seed}: ${violation}\n  npm run sim -- --balance --seeds 1 --from ${seed} --trace`)
  }
  const { commands, simulatedMs, copies, leastCopies, transfers, leastTransfers } = sums
  const isThrifty = copies <= COPIES_MAX * leastCopies + EXTRA_COPIES_MAX
  console.log(
    [
      `${seeds} clusters, ${(simulatedMs / 86_400_000).toFixed(1)} simulated days, ${commands} commands`,
      `converged after ${(restMs / 1_000).toFixed(0)} s at most`,
      `${copies} replicas copied, ${leastCopies} had to be${isThrifty ? '' : `: more than ${COPIES_MAX} times as many`}`,
      `${transfers} leaders moved, ${leastTransfers} had to`,
      `${broken} violations`,
      `${((performance.now() - begunMs) / 1_000).toFixed(1)} s`,
    ].join('; '),
  )
  return broken === 0 && isThrifty ? 0 : 1
}
