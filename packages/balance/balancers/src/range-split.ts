/** Splits ranges that are too large, and ranges under sustained load that a split would divide. */
import { compareKeys, type StoreId } from '@base-kv/base/internal'
import {
  FIRST_LEVEL,
  levelOf,
  type RangeDescriptor,
  type RouteEntry,
  type SplitHint,
  type StoreDescriptor,
} from '@base-kv/landscape/internal'
import type { Balancer, Evidence, Finding, Move, Outcome, RuleSpec, View } from '@base-kv/runtime/internal'
import {
  currentWorkOf,
  leaderWorkOf,
  notNegative,
  rangeUsage,
  rateOf,
  share,
  sustainedWorkOf,
  wholeFrom,
} from '@base-kv/runtime/internal'
import { CoolDowns, type CoolDownState } from './cool-downs.ts'
import { Findings } from './findings.ts'
import { tooRecentToSplit } from './lasting-load.ts'
import { MEASURING_MS, RangeCap } from './range-cap.ts'
import { spanningBatches, spanningRequests } from './spanning-requests.ts'
import { CPU_MAX_WITHOUT_SPARE, SIZE_MIN_BYTES, SplitDefaults } from './split-defaults.ts'

/** A load split must leave at least this share of the load on each side. */
const SPLIT_SHARE_MIN = 0.2
/** A store is overloaded if the ranges it leads have this multiple of the mean load. */
const OVERLOAD_FACTOR = 1.2

export { defaultRangesPerStore } from './range-cap.ts'

export const rangeSplitRules = (rangesPerStoreMax: number): readonly RuleSpec[] => [
  {
    key: 'maxCpuUsagePerRange',
    aliases: ['maxCPUUsage'],
    initial: 0.8,
    ...share,
    about:
      'CPU usage that stops load splits: of the leader if the rule is set, otherwise of every voter. By default 0.5 if every node holds the range.',
  },
  {
    key: 'maxIODensityPerRange',
    aliases: ['maxIODensity'],
    initial: 100,
    ...notNegative,
    about:
      'If set, a range is hot when its log entries access more keys than this on average. Replaces the default of maxLoadPerRange.',
  },
  {
    key: 'ioNanosLimitPerRange',
    aliases: ['ioNanosLimit'],
    initial: 30_000,
    ...notNegative,
    about: 'Time per key access, in nanoseconds, that stops IO density splits and, if the rule is set, load splits.',
  },
  {
    key: 'maxRangesPerStore',
    initial: rangesPerStoreMax,
    initialText: 'max(16, 4 × cores)',
    ...wholeFrom(1),
    about:
      'If set, no split takes a store past this many ranges. The default counts only small, unpinned ranges with load, and does not stop size splits.',
  },
  {
    key: 'maxSizePerRange',
    initial: SIZE_MIN_BYTES,
    initialText: '64 to 256 MiB',
    ...notNegative,
    about:
      'Size in bytes above which a range is split; 0: never. The default depends on the nodes and their data, and applies only in upgraded clusters.',
  },
  {
    key: 'maxLoadPerRange',
    initial: 1_000,
    ...notNegative,
    about:
      'Sustained load above which a range is split: keys read and written per second if the rule is set, otherwise their cost in small gets; 0: never.',
  },
]

/** A state of null is the initial one. */
export const rangeSplit: Balancer<CoolDownState | null> = {
  initial: CoolDowns.none,
  balance: (state, view) => new SplitPlan(state ?? CoolDowns.none, view).outcome(),
}

interface Split extends Evidence {
  readonly key: Uint8Array
}

/** What one criterion concludes; null if it does not apply. */
type Conclusion = Split | Finding | null

class SplitPlan {
  readonly #view: View
  readonly #findings: Findings
  readonly #defaults: SplitDefaults
  readonly #stores: ReadonlyMap<StoreId, StoreDescriptor>
  readonly #coolDowns: CoolDowns
  readonly #cap: RangeCap
  /** The cost of the ranges that each store leads. */
  readonly #leaderLoads = new Map<StoreId | null, number>()
  #meanLoad = 0

  constructor(state: CoolDownState, view: View) {
    this.#view = view
    this.#findings = new Findings(view)
    this.#defaults = new SplitDefaults(view)
    this.#stores = new Map(view.landscape.stores.map((store) => [store.id, store]))
    this.#coolDowns = new CoolDowns(state, view, {
      firstSeen: 'isOver',
      markOf: ({ range }) => `${range.ver.high}`,
      longestMs: MEASURING_MS,
    })
    this.#cap = new RangeCap(view, { findings: this.#findings, coolDowns: this.#coolDowns })
    for (const usage of rangeUsage(view.landscape).values()) {
      const [{ leader }, cost] = [usage, leaderWorkOf(usage, 'current')]
      this.#leaderLoads.set(leader, (this.#leaderLoads.get(leader) ?? 0) + cost)
      this.#meanLoad += cost / this.#stores.size
    }
  }

  outcome(): Outcome<CoolDownState> {
    const moves: Move[] = []
    for (const entry of this.#view.route) {
      const { store, range } = entry
      for (const conclusion of [
        this.#byFanOut(entry),
        this.#byDensity(entry),
        this.#byLoad(entry),
        this.#bySize(entry),
      ]) {
        if (conclusion === null) continue
        if ('status' in conclusion) {
          this.#findings.add(range.id, conclusion)
          continue
        }
        const { key, ...evidence } = conclusion
        const obstacle = this.#obstacle(entry, evidence.rule)
        if (obstacle) {
          this.#findings.add(range.id, { ...obstacle, reason: `${evidence.reason}, but ${obstacle.reason}` })
          continue
        }
        this.#cap.add(range)
        moves.push({ command: { kind: 'split', store: store.id, range: range.id, ver: range.ver, key }, ...evidence })
        break
      }
    }
    const { state, timestamps } = this.#coolDowns
    return { ...this.#findings.outcome(state, moves, 'no range is hot or too large'), timestamps }
  }

  #byFanOut({ range }: RouteEntry): Conclusion {
    const key = inside(range, hintOf(range, 'fanout_split_hinter')?.splitKey)
    return key && { key, rule: 'fanOut', reason: 'a high-fan-out filter needs its own range' }
  }

  #byDensity({ range }: RouteEntry): Conclusion {
    const hint = this.#isSet('maxIODensityPerRange') && hintOf(range, 'kv_io_mutation')
    if (!hint) return null
    const density = this.#compare('maxIODensityPerRange', hint.load.ioDensity)
    if (density.measured <= density.limit) return { ...density, status: 'ok', reason: 'IO density is within the limit' }
    const key = inside(range, hint.splitKey)
    if (key === null || hint.load.keys < 2)
      return { ...density, status: 'blocked', reason: 'IO density is high, but no key divides the load' }
    return this.#slowIo(hint) ?? { ...density, key, reason: `IO density ${density.measured} is above ${density.limit}` }
  }

  #byLoad({ range, store }: RouteEntry): Conclusion {
    if (range.hints.length === 0 || this.#rule('maxLoadPerRange') === 0) return null
    const isSet = this.#isSet('maxLoadPerRange')
    const sustained = isSet ? sustainedKeys : sustainedCost
    const load = this.#compare('maxLoadPerRange', sustained(range.hints))
    // Ranges just below the limit can be too coarse to spread evenly, such as four equal ones on three nodes.
    const storeLoad = this.#leaderLoads.get(store.id) ?? 0
    const isOverloaded = storeLoad > OVERLOAD_FACTOR * Math.max(load.limit, this.#meanLoad)
    if (isOverloaded && !isSet && load.measured > storeLoad / 4 && load.measured <= load.limit) load.limit /= 2
    if (load.measured <= load.limit) {
      const isBurst =
        range.hints.reduce((sum, hint) => sum + (isSet ? rateOf : currentWorkOf)(hint.load), 0) > load.limit
      return isBurst
        ? { ...load, status: 'waiting', reason: 'load is high, but not sustained' }
        : { ...load, status: 'ok', reason: 'load is within the limit' }
    }
    // An operator who sets only the density rule has defined "hot" by it.
    if (this.#isSet('maxIODensityPerRange') && !isSet) return null
    const hints = range.hints
      .filter(({ type }) => type !== 'cost_split')
      .sort((a, b) => sustained([b]) - sustained([a]))
    const divides = (hint: SplitHint): boolean =>
      (hint.load.splitShare ?? 0) >= SPLIT_SHARE_MIN && inside(range, hint.splitKey) !== null
    // Older nodes report only the median keys of reads and of writes, which a rule that is set uses as well.
    const byCost = isSet ? undefined : hintOf(range, 'cost_split')
    const spanning = byCost && spanningRequests(store, byCost)
    if (spanning) return spanning
    const divisible = (byCost ? [byCost] : hints).filter(divides)
    const [best] = divisible
    if (!best?.splitKey || (!byCost && sustained(divisible) <= load.limit))
      return indivisible(range, byCost ?? hints.find((hint) => !divides(hint)))
    const slowIo = this.#isSet('ioNanosLimitPerRange') ? this.#slowIo(byCost ? (hints[0] ?? best) : best) : null
    const pointless = isSet
      ? null
      : (this.#hasItsShare(store) ??
        (byCost ? null : spanningBatches(store, range)) ??
        tooRecentToSplit(range, this.#view))
    return slowIo ?? pointless ?? { ...load, key: best.splitKey, reason: 'sustained load is above the limit' }
  }

  /** Every range costs CPU, so by default a hot range is split only if that helps. */
  #hasItsShare(store: StoreDescriptor): Finding | null {
    const measured = this.#leaderLoads.get(store.id) ?? 0
    const limit = OVERLOAD_FACTOR * this.#meanLoad
    if (measured > limit) return null
    return {
      status: 'ok',
      rule: 'leaderLoad',
      measured,
      limit,
      reason: `load is high, but ${store.node} has no more than its share`,
    }
  }

  #bySize({ range }: RouteEntry): Conclusion {
    const { dataSize, sizeEstimated } = range.statistics
    const byDefault = this.#isSet('maxSizePerRange') ? null : this.#defaults.sizeLimit(range)
    const size = { ...this.#compare('maxSizePerRange', dataSize ?? 0), ...(byDefault && { limit: byDefault.limit }) }
    const basis = byDefault ? ` (${byDefault.basis})` : ''
    if (size.limit === 0) return null
    if (dataSize === undefined || sizeEstimated)
      return { status: 'waiting', rule: size.rule, limit: size.limit, reason: 'the size has not been measured yet' }
    if (dataSize <= size.limit) return { ...size, status: 'ok', reason: `size is within the limit${basis}` }
    const isUpgraded = levelOf(range) > FIRST_LEVEL
    if (!isUpgraded && !this.#isSet('maxSizePerRange')) {
      return {
        ...size,
        status: 'blocked',
        reason: 'the range is too large, but size splits wait for `base-kv cluster upgrade`',
      }
    }
    // Before the upgrade a batch must stay in one range, and only the write hint's key respects that.
    const writes = hintOf(range, 'kv_io_mutation')
    const key = inside(range, !isUpgraded && writes ? writes.splitKey : range.middleKey)
    return key
      ? { ...size, key, reason: `the range is too large${basis}` }
      : { ...size, status: 'blocked', reason: 'the range is too large, but no key divides it' }
  }

  #obstacle(entry: RouteEntry, rule: Evidence['rule']): Finding | null {
    const isForSize = rule === 'maxSizePerRange'
    const { range } = entry
    return (
      this.#findings.changing(range) ??
      this.#findings.incomplete(range) ??
      (isForSize && !this.#isSet('maxRangesPerStore') ? null : this.#cap.obstacle(range)) ??
      (isForSize ? null : this.#busyCpu(entry, rule))
    )
  }

  /** A busy leader gains most from a split, provided that another voter can take one half. */
  #busyCpu({ store, range }: RouteEntry, rule: Evidence['rule']): Finding | null {
    const isSet = this.#isSet('maxCpuUsagePerRange')
    const usages = (isSet ? [store.id] : range.config.voters).map(
      (id) => this.#stores.get(id)?.statistics['cpu.usage'] ?? 1,
    )
    const cpu = this.#compare('maxCpuUsagePerRange', Math.min(...usages))
    // An operator who has defined "hot" expects such ranges to split, also where that moves no work.
    const isByDefault = !isSet && !this.#isSet('maxLoadPerRange') && rule === 'maxLoadPerRange'
    const isEverywhere = isByDefault && !this.#defaults.hasSpareStore(range)
    if (isEverywhere) cpu.limit = CPU_MAX_WITHOUT_SPARE
    return cpu.measured < cpu.limit
      ? null
      : {
          ...cpu,
          status: 'blocked',
          reason: `${isSet ? store.node : 'every voter'} is short of CPU${isEverywhere ? ', and no other node could take a half' : ''}`,
        }
  }

  #slowIo({ load }: SplitHint): Finding | null {
    const latency = this.#compare('ioNanosLimitPerRange', load.ioLatencyNanos)
    return latency.measured < latency.limit
      ? null
      : { ...latency, status: 'blocked', reason: 'the range is hot, but its IO is slow' }
  }

  #compare(rule: string, measured: number) {
    return { rule, measured, limit: this.#rule(rule) }
  }

  #rule(key: string): number {
    return this.#view.rules[key] ?? 0
  }

  #isSet(key: string): boolean {
    return !this.#view.defaultedRules?.has(key)
  }
}

const hintOf = ({ hints }: RangeDescriptor, type: SplitHint['type']) => hints.find((hint) => hint.type === type)
const sustainedKeys = (hints: readonly SplitHint[]): number =>
  hints.reduce((sum, { load }) => sum + (load.sustainedRate ?? 0), 0)
const sustainedCost = (hints: readonly SplitHint[]): number =>
  Math.round(hints.reduce((sum, { load }) => sum + sustainedWorkOf(load), 0))

function indivisible(range: RangeDescriptor, hint: SplitHint | undefined): Finding {
  const cause =
    hint?.load.keys === 1
      ? 'it is all on one key'
      : inside(range, hint?.splitKey)
        ? 'it is on a hot key, or on sequential or moving keys'
        : 'its keys must stay in one range'
  return {
    status: 'blocked',
    rule: 'splitShare',
    measured: hint?.load.splitShare ?? 0,
    limit: SPLIT_SHARE_MIN,
    reason: `load is high, but ${cause}`,
  }
}

/** `key`, if a split there leaves part of the range on both sides. */
function inside({ boundary: { start, end } }: RangeDescriptor, key: Uint8Array | null | undefined): Uint8Array | null {
  if (!key?.length) return null
  return (start === null || compareKeys(start, key) < 0) && (end === null || compareKeys(key, end) < 0) ? key : null
}
