/** `npm run scenarios`: runs the scenarios, prints their table, and exits with 1 if one has failed or become worse. */
import { parseArgs } from 'node:util'
import { endWith, UsageError } from '../../packages/testing/sim/src/options.ts'
import { PREVIOUS_RELEASE } from '../harness/released.ts'
import { readFigures, writeFigures } from './figures.ts'
import { figuresOfRuns, judge, recordAgain, type Row } from './judge.ts'
import { knownFailures } from './known-failures.ts'
import { findingsOf, problemsOf, type Result, tableOf } from './report.ts'
import { Workers } from './workers.ts'

const usage = `Runs ordinary applications on simulated clusters, and compares them with the previous release.

  npm run scenarios                           all scenarios
  npm run scenarios -- orders growth/2GiB     those whose names begin like this
  npm run scenarios -- --record               also record the figures that are new, or over a tenth better
  npm run scenarios -- --accept orders        also record those that are over a tenth worse
  npm run scenarios -- --release VERSION      save all figures as those of a release
  npm run scenarios -- --from 11              use other seeds

docs/internals/scenarios.md explains the table.`

/** While a case is out of line, it gets the next number of runs, because any change to the product reorders the events of a run. */
const SEEDS_TO_JUDGE = [3, 9]
const SEEDS_TO_RECORD = 10

function readOptions() {
  const [flag, text] = [{ type: 'boolean' }, { type: 'string' }] as const
  const options = { record: flag, accept: flag, release: text, from: text, help: { ...flag, short: 'h' } } as const
  try {
    return parseArgs({ options, allowPositionals: true })
  } catch (thrown) {
    throw new UsageError((thrown as Error).message.split(/\.\s/)[0])
  }
}

const isWithin = (name: string, prefix: string): boolean => name.startsWith(prefix) || prefix.startsWith(`${name}/`)

function choose(names: readonly string[], prefixes: readonly string[]): readonly string[] {
  const unknown = prefixes.find((prefix) => !names.some((name) => isWithin(name, prefix)))
  const scenarios = [...new Set(names.map((name) => name.split('/')[0]))].join(', ')
  if (unknown !== undefined) throw new UsageError(`no scenario begins with '${unknown}'; choose from ${scenarios}`)
  return prefixes.length === 0 ? names : names.filter((name) => prefixes.some((prefix) => isWithin(name, prefix)))
}

/** The runs so far, by case. */
class Runs {
  readonly recorded = readFigures('recorded')
  readonly errors: string[] = []
  readonly #rows = new Map<string, Row[]>()
  readonly #workers: Workers

  constructor(workers: Workers) {
    this.#workers = workers
  }

  async add(names: readonly string[], from: number, count: number): Promise<void> {
    const jobs = names.flatMap((name) => Array.from({ length: count }, (_, at) => ({ name, seed: from + at })))
    let done = 0
    const replies = await this.#workers.run(jobs, ({ name, seed }) => {
      if (process.stderr.isTTY)
        process.stderr.write(
          `\r\x1b[K${++done < jobs.length ? `${done} of ${jobs.length} runs: ${name}, seed ${seed}` : ''}`,
        )
    })
    for (const [at, { rows = [], error }] of replies.entries()) {
      const { name, seed } = jobs[at]!
      this.#rows.set(name, [...(this.#rows.get(name) ?? []), ...rows])
      if (error) this.errors.push(`FAIL ${name} did not finish with seed ${seed}: ${error}`)
    }
  }

  resultsOf(caseName: string): Result[] {
    return [...Map.groupBy(this.#rows.get(caseName) ?? [], ({ name }) => name)].map(([name, runs]) => ({
      name,
      unit: runs[0]!.unit,
      measured: figuresOfRuns(runs),
      recorded: this.recorded[name],
      verdict: judge(runs, this.recorded[name], knownFailures),
    }))
  }
}

await endWith(async () => {
  const { values, positionals } = readOptions()
  const { accept, record = accept, release, from = '1', help } = values
  if (help) return (console.log(usage), 0)
  if (!/^\d{1,9}$/.test(from)) throw new UsageError(`--from must be a whole number, not '${from}'`)
  if (release !== undefined && (!/^\d+\.\d+\.\d+$/.test(release) || positionals.length > 0))
    throw new UsageError('--release takes a version, such as 0.6.0, and no names of scenarios')

  using workers = new Workers()
  const names = choose(await workers.names(), positionals)
  const runs = new Runs(workers)
  await runs.add(names, Number(from), 1)
  const isOutOfLine = (result: Result): boolean =>
    problemsOf(result).length > 0 || Boolean(record && result.verdict.better.length > 0)
  let repeated = names
  let seedsRun = 1
  for (const seeds of record || release ? [SEEDS_TO_RECORD] : SEEDS_TO_JUDGE) {
    repeated = repeated.filter((name) => release || runs.resultsOf(name).some(isOutOfLine))
    if (repeated.length > 0 && !release) console.error(`Running ${seeds} seeds of ${repeated.join(', ')}`)
    await runs.add(repeated, Number(from) + seedsRun, seeds - seedsRun)
    seedsRun = seeds
  }

  const mayWrite = runs.errors.length === 0
  if (record && mayWrite) {
    for (const { name, recorded, measured, verdict } of repeated.flatMap((one) => runs.resultsOf(one))) {
      const accepted = accept && verdict.faults.length === 0 ? verdict.worse : []
      runs.recorded[name] = recordAgain(recorded, measured, [...verdict.better, ...accepted])
    }
    await writeFigures('recorded', runs.recorded)
  }
  const results = names.flatMap((name) => runs.resultsOf(name))
  if (release && mayWrite)
    await writeFigures(release, Object.fromEntries(results.map(({ name, measured }) => [name, measured])))

  const isMissing = (row: string): boolean =>
    mayWrite && positionals.length === 0 && !results.some(({ name }) => name === row)
  const missing = [...new Set([...Object.keys(runs.recorded), ...knownFailures.flatMap(({ rows }) => rows)])].filter(
    isMissing,
  )
  const errors = [
    ...runs.errors,
    ...missing.map((row) => `FAIL ${row}: it is recorded or listed as a known failure, but no scenario measures it`),
  ]
  const failed = results.filter((result) => problemsOf(result).length > 0).length + errors.length
  const known = results.filter((result) => result.verdict.known.length > 0).length
  const { version } = PREVIOUS_RELEASE
  const legend = `The figures of ${version} are medians of ${SEEDS_TO_RECORD} seeds, from which a single run can differ by chance.`
  console.log(
    [tableOf(results, version, readFigures(version)), '', legend, ...findingsOf(results), ...errors].join('\n'),
  )
  console.log(`${results.length} rows: ${failed} failed, ${known} with a known failure`)
  return failed === 0 ? 0 : 1
})
