import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { mutants, type Mutant } from './mutants.ts'
import { ownProcess } from './own-process.ts'

/** A scripted scenario varies little with the seed, so a longer search would only delay the report of a survivor. */
const SCENARIO_SEEDS_MAX = 25

export interface MutantResult {
  readonly id: string
  /** How many seeds were run. */
  readonly seeds: number
  /** The one that caught it. */
  readonly seed: number | null
  readonly checker: string | null
  readonly message: string | null
}

/** Each mutant needs its own process, because a module is loaded only once. */
async function runMutantProcess(
  { id }: Mutant,
  { from, seeds }: { readonly from: number; readonly seeds: number },
): Promise<MutantResult> {
  const { out, err } = await ownProcess('--mutant', id, '--from', String(from), '--seeds', String(seeds))
  const line = out.trim().split('\n').at(-1) ?? ''
  if (line.startsWith('{')) return JSON.parse(line) as MutantResult
  const message = err.split('\n').find((text) => text.includes('Error: ')) ?? 'no answer'
  return { id, seeds: 0, seed: null, checker: null, message }
}

/** All mutants, `width` processes at a time, in the order of the list. */
async function runMutants(
  range: (mutant: Mutant) => { readonly from: number; readonly seeds: number },
  width: number,
  each: (mutant: Mutant, result: MutantResult) => void,
): Promise<void> {
  const running: Promise<MutantResult>[] = []
  for (let i = 0; i < mutants.length; i++) {
    const next = i + width - 1
    while (running.length <= next && running.length < mutants.length) {
      const mutant = mutants[running.length] as Mutant
      running.push(runMutantProcess(mutant, range(mutant)))
    }
    each(mutants[i] as Mutant, await (running[i] as Promise<MutantResult>))
  }
}

/**
 * Prints the table of mutants. Any change to the simulated code reshuffles which seeds expose a bug, so a mutant's recorded seed
 * is only where the search starts; with `search` it starts at `from`. `record` saves the seeds found, which makes later runs quick.
 *
 * @returns 0 if all mutants were caught
 */
export async function replayMutants(options: {
  readonly search: boolean
  readonly record: boolean
  readonly from: number
  readonly seeds: number
}): Promise<number> {
  let survivors = 0
  const seeds = new Map<string, number>()
  console.log(row('mutant', 'seed', 'checker', 'bug'))
  await runMutants(
    (mutant) => ({
      from: options.search ? options.from : mutant.seed,
      seeds: mutant.scenario ? Math.min(options.seeds, SCENARIO_SEEDS_MAX) : options.seeds,
    }),
    2,
    (mutant, result) => {
      if (result.seed === null) survivors++
      else seeds.set(mutant.id, result.seed)
      const seed = result.seed === null ? `none in ${result.seeds}` : String(result.seed)
      console.log(row(mutant.id, seed, result.checker ?? 'SURVIVED', mutant.bug))
      if (result.seeds === 0) console.log(`  could not run: ${result.message}`)
    },
  )
  if (options.record) recordSeeds(seeds)
  console.log(`${mutants.length - survivors} of ${mutants.length} mutants caught`)
  return survivors === 0 ? 0 : 1
}

/** Rewrites the `seed` of each mutant in the sources of the list. */
function recordSeeds(seeds: ReadonlyMap<string, number>): void {
  const folder = fileURLToPath(new URL('mutants/', import.meta.url))
  for (const name of readdirSync(folder)) {
    const old = readFileSync(join(folder, name), 'utf8')
    let text = old
    for (const [id, seed] of seeds) {
      const place = new RegExp(`(id: '${id}',[^]*?\\n    seed: )\\d+`)
      text = text.replace(place, (_, before: string) => before + String(seed))
    }
    if (text !== old) writeFileSync(join(folder, name), text)
  }
}

const row = (id: string, seed: string, checker: string, bug: string): string =>
  `${id.padEnd(30)} ${seed.padEnd(12)} ${checker.padEnd(22)} ${bug}`
