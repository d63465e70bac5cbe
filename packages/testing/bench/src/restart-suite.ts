/** Kills all nodes right after a load on many ranges, and measures the time until every range accepts a put. */
import { KvError } from '@base-kv/base'
import { openClient } from '@base-kv/client/internal'
import { keyAt } from './call-body.ts'
import type { Children } from './children.ts'
import { clientLoad } from './client-suite.ts'
import type { OurSystem } from './our-cluster.ts'
import { runs } from './process-stat.ts'
import { spreadKeys, spreadRanges } from './spread-suite.ts'
import { median } from './statistics.ts'
import { until } from './until.ts'

const IN_FLIGHT = 256
/** Long enough for every log and deduplication table to reach its maximum size. */
const FILL_SECONDS = 60
/** Between two kills. */
const LOAD_SECONDS = 10
const ANSWER_WITHIN_MS = 120_000
const READ_BACK = 100

export interface RestartResult {
  readonly ranges: number
  /** Acknowledged before the rounds begin. */
  readonly puts: number
  /** Medians, from the restart of the three processes: until the first put succeeds, and until one has in every range. */
  readonly firstMs: number
  readonly allMs: number
  readonly rounds: readonly Restart[]
}

interface Restart {
  readonly firstMs: number
  readonly allMs: number
}

export async function measureRestart(
  ours: OurSystem,
  { ranges, rounds: times }: { readonly ranges: number; readonly rounds: number },
  { children, say }: { readonly children: Children; readonly say: (line: string) => void },
): Promise<{ readonly measured: RestartResult; readonly system: OurSystem }> {
  const load = (system: OurSystem, mark: string, seconds: number) =>
    clientLoad(children, {
      endpoints: system.endpoints,
      inFlight: IN_FLIGHT,
      warmUpSeconds: 0,
      seconds,
      mark,
      keys: 'new',
    })
  await spreadRanges(ours, ranges)
  const { puts } = await load(ours, 'fill', FILL_SECONDS)
  const rounds: Restart[] = []
  let system = ours
  for (let round = 1; round <= times; round++) {
    const mark = `f${round}`
    const written = await load(system, mark, LOAD_SECONDS)
    await killAll(system)
    const startMs = performance.now()
    system = system.startAgain()
    const restart = await answered(system, { ranges, startMs })
    await checkReadBack(system, mark, written.puts)
    rounds.push(restart)
    say(
      `restart after kill -9 of all: first put ${seconds(restart.firstMs)}, all ${ranges} ranges ${seconds(restart.allMs)}`,
    )
  }
  const firstMs = median(rounds.map((restart) => restart.firstMs))
  const allMs = median(rounds.map((restart) => restart.allMs))
  return { measured: { ranges, puts, firstMs, allMs, rounds }, system }
}

async function killAll(system: OurSystem): Promise<void> {
  await system.close()
  for (const { pid } of system.nodes) process.kill(pid, 'SIGKILL')
  await until('the nodes end', 10_000, async () => (system.nodes.some(({ pid }) => runs(pid)) ? undefined : true))
}

async function answered(
  { endpoints }: OurSystem,
  { ranges, startMs }: { readonly ranges: number; readonly startMs: number },
): Promise<Restart> {
  using client = openClient({ endpoints, timeoutMs: ANSWER_WITHIN_MS })
  const puts = ['', ...spreadKeys(ranges)].map((key) =>
    // Before the nodes listen a put fails at once.
    until(`a put into the range from "${key}"`, ANSWER_WITHIN_MS, async () => {
      await client.put(`${key}+`, 'probe')
      return performance.now() - startMs
    }),
  )
  const tookMs = await Promise.all(puts)
  return { firstMs: Math.min(...tookMs), allMs: Math.max(...tookMs) }
}

/**
 * Checks the acknowledged puts.
 * @throws KvError Corrupt if one is missing
 */
async function checkReadBack({ endpoints }: OurSystem, mark: string, puts: number): Promise<void> {
  using client = openClient({ endpoints, timeoutMs: 30_000 })
  for (let i = 0; i < READ_BACK; i++) {
    const put = puts - 1 - Math.floor((i * puts) / READ_BACK)
    if ((await client.get(keyAt(mark, put))) === undefined)
      throw new KvError('Corrupt', `put ${put} of ${mark} was acknowledged and is gone after the restart`)
  }
}

const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`
