/** `npm run sim -- --gossip`: prints one line per scenario. With --mutants, runs each mutant in its own process. */
import { assert } from '@base-kv/base'
import { installMutant } from '../mutant-hook.ts'
import type { SimOptions } from '../options.ts'
import { ownProcess } from '../own-process.ts'
import { gossipMutants, type GossipMutant } from './gossip-mutants.ts'

/** @returns the exit code: 1 for a violation or a surviving mutant */
export async function gossipCommand(options: SimOptions): Promise<number> {
  if (options.mutants) return replayGossipMutants()
  const mutant = gossipMutants.find(({ id }) => id === options.mutant)
  if (options.mutant !== undefined && !mutant) {
    console.error(
      `error: no gossip mutant is called ${options.mutant}: ${gossipMutants.map(({ id }) => id).join(', ')}`,
    )
    return 2
  }
  if (mutant) installMutant(mutant)
  // Load the cores only after the mutant is installed.
  const { scenarios } = await import('./all-scenarios.ts')
  const names = mutant ? [mutant.scenario] : options.names
  const unknown = names.find((name) => !scenarios.some((scenario) => scenario.name === name))
  if (unknown !== undefined) {
    console.error(`error: no scenario is called '${unknown}': ${scenarios.map(({ name }) => name).join(', ')}`)
    return 2
  }
  let broken = 0
  for (const scenario of scenarios) {
    if (names.length > 0 && !names.includes(scenario.name)) continue
    const begun = performance.now()
    const { violation, metrics } = scenario.run(mutant?.seed ?? options.from, options.quick || mutant ? 'test' : 'full')
    if (violation !== null) broken++
    const seconds = ((performance.now() - begun) / 1000).toFixed(1)
    const text = Object.entries(metrics).map(([name, value]) => `${name} ${value}`)
    console.log(`${scenario.name.padEnd(16)} ${violation ?? 'passed'}: ${scenario.promise}`)
    console.log(`${' '.repeat(17)}${text.join(', ')}; ${seconds} s`)
  }
  return broken === 0 ? 0 : 1
}

/** @returns the violation that the mutant's scenario reports, or null when it survived. */
export async function runGossipMutant({ id }: GossipMutant): Promise<string | null> {
  const { code, out, err } = await ownProcess('--gossip', '--mutant', id)
  const line = out.split('\n')[0]?.slice(17) ?? ''
  if (code === 0) return null
  assert(code === 1 && line !== '', () => `mutant ${id} could not run: ${err}`)
  return line.split(': ')[0] ?? line
}

async function replayGossipMutants(): Promise<number> {
  let survivors = 0
  for (const mutant of gossipMutants) {
    const violation = await runGossipMutant(mutant)
    if (violation === null) survivors++
    console.log(`${mutant.id.padEnd(22)} ${mutant.scenario.padEnd(14)} ${violation ?? 'SURVIVED'} (${mutant.bug})`)
  }
  console.log(`${gossipMutants.length - survivors} of ${gossipMutants.length} mutants caught`)
  return survivors === 0 ? 0 : 1
}
