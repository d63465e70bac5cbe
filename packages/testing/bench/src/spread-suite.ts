/** Puts through the client library: over thirty ranges led by three nodes, against one range, in turn. */
import type { Children } from './children.ts'
import { clientLoad } from './client-suite.ts'
import type { OurSystem } from './our-cluster.ts'
import { cpuSeconds } from './process-stat.ts'
import { splitAndSpread } from './range-layout.ts'
import { median } from './statistics.ts'

/**
 * Thirty ranges share what one range has for itself: it takes that much longer until Node has compiled all that they run, and
 * until then a node writes half as much.
 */
const WARM_UP_SECONDS = 10

interface Rate {
  readonly perSecond: number
  /** CPU time of all nodes and the client, a put. */
  readonly microseconds: number
}

export interface SpreadFigures {
  readonly inFlight: number
  readonly ranges: number
  /** Medians, a second. */
  readonly onePerSecond: number
  readonly manyPerSecond: number
  /** Medians of the CPU time that a put takes, of all nodes and the client together: where they share all processors it decides. */
  readonly oneMicroseconds: number
  readonly manyMicroseconds: number
  /** The median round's: the machine's good and bad minutes are longer than a round, and cancel out within it. */
  readonly ratio: number
  readonly rounds: readonly { readonly one: Rate; readonly many: Rate }[]
}

/** Where so many ranges are cut: keys of the load begin with eight hexadecimal digits, evenly. */
export const spreadKeys = (ranges: number): string[] =>
  Array.from({ length: ranges - 1 }, (_, at) =>
    Math.floor(((at + 1) * 2 ** 32) / ranges)
      .toString(16)
      .padStart(8, '0'),
  )

export async function spreadRanges(system: OurSystem, ranges: number): Promise<void> {
  await splitAndSpread(system, spreadKeys(ranges))
}

export async function measureSpread(
  systems: { readonly one: OurSystem; readonly many: OurSystem },
  load: { readonly inFlight: number; readonly ranges: number; readonly seconds: number; readonly rounds: number },
  { children, say }: { readonly children: Children; readonly say: (line: string) => void },
): Promise<SpreadFigures> {
  const { inFlight } = load
  const rate = async (system: OurSystem, mark: string, seconds = load.seconds): Promise<Rate> => {
    const cpu = () => system.nodes.reduce((sum, { pid }) => sum + cpuSeconds(pid), 0)
    const options = {
      endpoints: system.endpoints,
      inFlight,
      warmUpSeconds: 5,
      seconds,
      mark,
      keys: 'new' as const,
    }
    const before = cpu()
    const result = await clientLoad(children, options)
    // The nodes worked during the warm-up too: all puts, not only the measured ones.
    const microseconds = ((cpu() - before) / result.puts + result.cpuSeconds / result.acknowledged) * 1e6
    return { perSecond: result.acknowledged / result.seconds, microseconds }
  }
  for (const system of [systems.one, systems.many]) await rate(system, `w${inFlight}`, WARM_UP_SECONDS)
  const rounds: { one: Rate; many: Rate }[] = []
  for (let round = 1; round <= load.rounds; round++) {
    const mark = `s${inFlight}r${round}`
    const one = await rate(systems.one, mark)
    const many = await rate(systems.many, mark)
    rounds.push({ one, many })
    say(
      `client-put ${inFlight}: one range ${Math.round(one.perSecond)}/s, ${load.ranges} ranges ${Math.round(many.perSecond)}/s`,
    )
  }
  const middle = (of: (round: (typeof rounds)[number]) => number): number => median(rounds.map(of))
  return {
    inFlight,
    ranges: load.ranges,
    onePerSecond: middle(({ one }) => one.perSecond),
    manyPerSecond: middle(({ many }) => many.perSecond),
    oneMicroseconds: middle(({ one }) => one.microseconds),
    manyMicroseconds: middle(({ many }) => many.microseconds),
    ratio: middle(({ one, many }) => many.perSecond / one.perSecond),
    rounds,
  }
}
