/** Jest's `test`, with a fresh simulation for each test. docs/internals/testing.md describes `SIM_SEED` and `SIM_TRACE`. */
import { relative } from 'node:path'
import { afterEach, expect, test as jestTest } from '@jest/globals'
import { Simulation } from './simulation.ts'

type Script<Args extends readonly unknown[]> = (...args: Args) => unknown
type Define<Args extends readonly unknown[]> = (name: string, script: Script<Args>, timeoutMs?: number) => void

const SWEEP_TIMEOUT_MS = 60 * 60_000
const seeds = parseSeeds(process.env.SIM_SEED ?? '1')
let latest: { readonly simulation: Simulation; readonly ended: Promise<unknown> } | null = null

// After jest's timeout, the simulation must not run on into the next test.
afterEach(async () => {
  latest?.simulation.abort()
  await Promise.allSettled([latest?.ended])
  latest = null
})

export function test(name: string, script: Script<[]>, timeoutMs?: number): void {
  jestTest(name, () => runSeeds(script), timeoutOf(timeoutMs))
}

test.only = (name: string, script: Script<[]>, timeoutMs?: number): void =>
  jestTest.only(name, () => runSeeds(script), timeoutOf(timeoutMs))

test.skip = (name: string, script: Script<[]>): void => jestTest.skip(name, () => runSeeds(script))

test.each =
  <const Row>(table: readonly Row[]): Define<Row extends readonly unknown[] ? Row : [Row]> =>
  (name, script, timeoutMs) => {
    const run = (...args: unknown[]): Promise<void> => runSeeds(() => Reflect.apply(script, undefined, args))
    jestTest.each(table as readonly unknown[])(name, run, timeoutOf(timeoutMs))
  }

const timeoutOf = (timeoutMs?: number): number | undefined => (seeds.length > 1 ? SWEEP_TIMEOUT_MS : timeoutMs)

/** A sweep runs its first seed twice, to check that the test replays. */
async function runSeeds(script: Script<[]>): Promise<void> {
  for (const seed of seeds) {
    const first = await runSeed(seed, script)
    if (seeds.length === 1 || seed !== seeds[0] || !first.isReplayable) continue
    const second = await runSeed(seed, script)
    if (second.hash !== first.hash)
      throw new Error(`two runs of seed ${seed} differ: the test depends on real I/O, real randomness or shared state`)
  }
}

async function runSeed(seed: number, script: Script<[]>): Promise<Simulation> {
  const trace: string[] = []
  const simulation = new Simulation(seed, process.env.SIM_TRACE ? (line) => trace.push(line) : null)
  const ended = simulation.run(script)
  latest = { simulation, ended }
  try {
    await ended
    return simulation
  } catch (thrown) {
    if (trace.length > 0) process.stderr.write(`trace of "${expect.getState().currentTestName}"\n${trace.join('\n')}\n`)
    throw withReplayCommand(thrown, seed, simulation)
  }
}

function withReplayCommand(thrown: unknown, seed: number, { heap, isReplayable }: Simulation): Error {
  const path = relative(process.cwd(), expect.getState().testPath ?? '')
  const command = `SIM_SEED=${seed} SIM_TRACE=1 npm run ${path.includes('.long.') ? 'test:long' : 'test:unit'} -- ${path}`
  const label = isReplayable ? 'Replay' : 'The test uses real I/O, so a rerun may differ'
  const { message = String(thrown), stack = '' } = Object(thrown) as Partial<Error>
  const error = new Error(`${message}\n\nSeed ${seed} failed at ${heap.now.toFixed(1)} ms.\n${label}: ${command}`)
  const frames = stack.split('\n').filter((line) => /^\s+at /.test(line))
  error.stack = [error.message, ...frames].join('\n')
  return error
}

/** `7`, or the inclusive range `1-50`. */
function parseSeeds(text: string): number[] {
  const [, first, last = first] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? []
  const count = Number(last) - Number(first) + 1
  if (!(count >= 1)) throw new Error(`SIM_SEED must be a number or a range such as 1-50, not ${JSON.stringify(text)}`)
  return Array.from({ length: count }, (_, index) => Number(first) + index)
}
