/** Why a projection may differ from what then happens. */
import type { RangeId } from '@base-kv/base'
import { leaderWorkOf, type Move, type RangeUsage, rangeUsage, type Situation } from '@base-kv/runtime/internal'
import type { Usage } from './usage.ts'

/** Less load or data than this changes no plan. */
export const LOAD_MIN = 50
const BYTES_MIN = 1_048_576
/** From this CPU usage, a node may serve less than its clients ask for. */
const SATURATED_CPU = 0.9
/** The standard error of a sampled size. */
const SIZE_ERROR = 0.05
/** A range that is split this often right after a merge is in a cycle. */
const CYCLES_MIN = 3
/** The share of a service's load or bytes from which the other services affect its placement. */
const OTHER_SERVICES_SHARE = 0.1

export interface Projected {
  readonly moves: readonly Move[]
  /** How many nodes were lost or added. */
  readonly changedNodes: number
  readonly hasLostQuorum: boolean
  readonly after: Usage
}

export function caveatsOf(situation: Situation, { moves, changedNodes, hasLostQuorum, after }: Projected): string[] {
  const ranges = [...rangeUsage(situation.landscape).values()]
  const { stores } = situation.landscape
  const splits = moves.filter(({ command }) => command.kind === 'split')
  const split = new Set(splits.map(({ command }) => command.range))
  const ofRanges = (text: string, applies: (usage: RangeUsage) => boolean): string | false => {
    const count = ranges.filter(applies).length
    return count > 0 && `${count} of ${ranges.length} ranges ${text}`
  }
  const cycling = cyclingRange(moves)
  const saturated = stores.filter(({ statistics }) => statistics['cpu.usage'] >= SATURATED_CPU).length
  const led = after.ranges.filter(({ leader }) => leader !== null)
  const canMove = led.some(({ range }) => range.config.voters.length < after.nodes.length)
  return [
    ofRanges('have no measured size yet, so the bytes may be too low', ({ bytes }) => bytes === null),
    ofRanges(
      'had load a moment ago and report none now, as just after a split',
      (usage) => leaderWorkOf(usage, 'current') === 0 && leaderWorkOf(usage, 0) >= LOAD_MIN,
    ),
    ofRanges(
      'have load, but their leaders have not yet measured where to split them, as just after a leader transfer',
      lacksSplitKey,
    ),
    ofRanges(
      'are being moved; the simulation does not know where to, and may undo that',
      ({ range }) => range.state === 'ConfigChanging',
    ),
    ofRanges(
      'have load and are split; the simulation assumes that their load is spread evenly over their data',
      (usage) => split.has(usage.range.id) && leaderWorkOf(usage, 'current') >= LOAD_MIN,
    ),
    splits.some(isCloseCall) &&
      'some halves of a split are close to the size limit, so the number of ranges may differ',
    splits.length > 0 && canMove && 'ranges split one by one, so nodes look uneven meanwhile and more may be copied',
    moves.some(({ command }) => command.kind === 'merge') &&
      'timing decides which neighbours merge, so the number of ranges and the bytes copied may differ',
    cycling !== undefined && `range ${cycling} is split and merged again and again; the cluster may do so too`,
    changedNodes > 1 && canMove && 'if the balancers notice the lost or new nodes one by one, more may be copied',
    hasLostQuorum &&
      canMove &&
      'rebalancing stops when the lost quorum is detected; ranges that move before that stay where they are',
    saturated > 0 &&
      `${saturated} of ${stores.length} nodes are short of CPU, so clients may send more requests once work has moved off them`,
    changedNodes > 0 &&
      othersMatter(situation, ranges) &&
      'other services have data or load on these nodes; the simulation leaves it where it is',
  ].filter((caveat) => caveat !== false)
}

const lacksSplitKey = ({ range: { hints } }: RangeUsage): boolean =>
  hints.some(({ load }) => load.keys === 0 && (load.sustainedRate ?? 0) >= LOAD_MIN)

const isCloseCall = ({ rule, measured = 0, limit = 0 }: Move): boolean =>
  rule === 'maxSizePerRange' && Math.abs(measured / 2 - limit) <= SIZE_ERROR * limit

function cyclingRange(moves: readonly Move[]): RangeId | undefined {
  const merged = new Set<RangeId>()
  const cycles = new Map<RangeId, number>()
  for (const { kind, range } of moves.map(({ command }) => command)) {
    if (kind === 'merge') merged.add(range)
    else if (kind === 'split' && merged.delete(range)) cycles.set(range, (cycles.get(range) ?? 0) + 1)
  }
  return [...cycles].find(([, count]) => count >= CYCLES_MIN)?.[0]
}

function othersMatter({ nodes }: Situation, ranges: readonly RangeUsage[]): boolean {
  const others = [...(nodes?.values() ?? [])]
  const ownLoad = sum(ranges, ({ reads, writes }) => reads + writes)
  const ownBytes = sum(ranges, ({ bytes, range }) => (bytes ?? 0) * range.config.voters.length)
  return (
    sum(others, ({ leaderLoad }) => leaderLoad) > Math.max(LOAD_MIN, OTHER_SERVICES_SHARE * ownLoad) ||
    sum(others, ({ bytes }) => bytes) > Math.max(BYTES_MIN, OTHER_SERVICES_SHARE * ownBytes)
  )
}

const sum = <T>(items: readonly T[], valueOf: (item: T) => number): number =>
  items.reduce((total, item) => total + valueOf(item), 0)
