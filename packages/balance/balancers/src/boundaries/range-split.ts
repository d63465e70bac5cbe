/** Splits ranges that are too large, hot by an operator's rule, or worth splitting for load (load-split.ts). */
import { formatDuration, formatSize, type StoreId } from '@base-kv/base'
import type { RangeDescriptor, RouteEntry, SplitHint, StoreDescriptor } from '@base-kv/landscape'
import type { Balancer, Evidence, Finding, Move, Outcome, RuleSpec, View } from '@base-kv/runtime/internal'
import { countText, notNegative, percentText, rateOf, rateText, share, wholeFrom } from '@base-kv/runtime/internal'
import { CoolDowns, type CoolDownState } from '../cool-downs.ts'
import { JOINING_MS, joiningMs } from '../eligible.ts'
import { Findings } from '../findings.ts'
import { LoadSplits } from './load-split.ts'
import { RangeCap } from './range-cap.ts'
import { SplitDefaults } from './split-defaults.ts'
import { divides, hintOf, indivisible, inside, type Split, sustainedKeys } from './split-hints.ts'

export { defaultRangesPerStore } from './range-cap.ts'

export const rangeSplitRules = (rangesPerStoreMax: number): readonly RuleSpec[] => [
  {
    key: 'maxCpuUsagePerRange',
    automatic: 'a busy leader does not delay the split of a hot range',
    aliases: ['maxCPUUsage'],
    initial: 0.8,
    ...share,
    about: 'If you set this rule, a hot range is not split while the CPU usage of its leader is at least this high.',
  },
  {
    key: 'maxIODensityPerRange',
    automatic: 'a hot range is split only if that helps, whatever the size of its log entries',
    aliases: ['maxIODensity'],
    initial: 100,
    ...notNegative,
    about:
      'Splits a range when its Raft log entries access more than this many keys on average. The rule has no effect until you set it, and it then replaces the default load-based splitting.',
  },
  {
    key: 'ioNanosLimitPerRange',
    automatic: 'slow key access delays only the splits that maxIODensityPerRange causes',
    aliases: ['ioNanosLimit'],
    initial: 30_000,
    ...notNegative,
    about:
      'A hot range is not split while accessing one key takes this many nanoseconds or more. Until you set this rule, a limit of 30000 restricts only the splits that maxIODensityPerRange causes.',
  },
  {
    key: 'maxRangesPerStore',
    automatic: 'large and pinned ranges do not count, and more ranges are allowed if they are cold',
    initial: rangesPerStoreMax,
    initialText: 'max(16, 4 × cores)',
    ...wholeFrom(1),
    about:
      'Number of ranges on a store at which splitting stops. The default limits only splits for load, and counts mainly small, busy ranges. If you set this rule, it limits all splits and counts all ranges.',
  },
  {
    key: 'maxSizePerRange',
    automatic: 'the limit depends on the nodes, their data and their disk space',
    // The default limit is computed. This value only tells range-cap.ts which ranges are small.
    initial: 64 * 1_048_576,
    initialText: '2 to 16 GiB',
    ...notNegative,
    about:
      'Size in bytes above which a range is split. The default is 16 GiB while every node holds every range. On more nodes it grows with the amount of data. It is lower if disk space is short. 0 disables splits for size.',
  },
  {
    key: 'maxLoadPerRange',
    automatic: 'a range is split only if its leader is busy and another node can take over part of the load',
    initial: 1_000,
    ...notNegative,
    about:
      'By default, a range is split when its leader is busy and another node can take over part of the load. If you set this rule, a range is instead split when more than this many of its keys are read or written per second. 0 disables these splits.',
  },
]

/** Splits for load wait this long for a move from the same store, after which the load is measured in other places. */
const MOVE_WAIT_MS = 20_000
/** And this long for a busier store whose ranges have changed. That outlasts the cool-down before their next move. */
const CHANGE_WAIT_MS = 40_000

export const rangeSplit: Balancer<CoolDownState | null> = {
  initial: CoolDowns.none,
  balance: (state, view) => new SplitPlan(state ?? CoolDowns.none, view).outcome(),
}

/** What one criterion concludes; null if it does not apply. */
type Conclusion = Split | Finding | null

/** Setting one of these replaces the comparison of benefit and cost. */
const REPLACING_RULES = ['maxIODensityPerRange', 'maxLoadPerRange']

function noting(conclusion: Conclusion, rules: readonly string[]): Conclusion {
  if (conclusion === null || rules.length === 0) return conclusion
  const note = `with ${rules.join(' and ')} set, the balancer does not check whether a split helps`
  return { ...conclusion, reason: `${conclusion.reason} (${note})` }
}

class SplitPlan {
  readonly #view: View
  readonly #findings: Findings
  readonly #defaults: SplitDefaults
  readonly #stores: ReadonlyMap<StoreId, StoreDescriptor>
  readonly #cap: RangeCap
  #loadSplits: LoadSplits | undefined

  readonly #changes: CoolDowns

  constructor(state: CoolDownState, view: View) {
    this.#changes = new CoolDowns(state, view, {
      firstSeen: 'isOver',
      markOf: ({ store, range }) =>
        `${range.ver.high} ${store.id} ${(range.target ?? range.config).voters.toSorted().join()}`,
      longestMs: CHANGE_WAIT_MS,
    })
    this.#view = view
    this.#findings = new Findings(view)
    this.#defaults = new SplitDefaults(view)
    this.#stores = new Map(view.landscape.stores.map((store) => [store.id, store]))
    this.#cap = new RangeCap(view, this.#findings)
  }

  outcome(): Outcome<CoolDownState> {
    const moves: Move[] = []
    const replaced = REPLACING_RULES.filter((rule) => this.#isSet(rule))
    for (const entry of this.#view.route) {
      const { store, range } = entry
      for (const conclusion of [
        this.#byFanOut(entry),
        noting(this.#byDensity(entry), replaced),
        noting(this.#byLoad(entry), replaced),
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
    for (const ms of this.#loadSplits ? [MOVE_WAIT_MS, CHANGE_WAIT_MS] : [])
      this.#findings.wakeIn(this.#changes.waitMs(ms))
    const { state, timestamps } = this.#changes
    return { ...this.#findings.outcome(state, moves, 'no range needs a split for its size or load'), timestamps }
  }

  #byFanOut({ range }: RouteEntry): Conclusion {
    const key = inside(range, hintOf(range, 'fanout_split_hinter')?.splitKey)
    return key && { key, rule: 'fanOut', reason: 'a topic filter with many subscribers needs its own range' }
  }

  #byDensity({ range }: RouteEntry): Conclusion {
    const hint = this.#isSet('maxIODensityPerRange') && hintOf(range, 'kv_io_mutation')
    if (!hint) return null
    const density = this.#compare('maxIODensityPerRange', hint.load.ioDensity)
    const reason = `a batch of writes accesses ${countText(density.measured, 'key')} on average, and the range splits above ${density.limit}`
    if (density.measured <= density.limit) return { ...density, status: 'ok', reason }
    const key = inside(range, hint.splitKey)
    if (key === null || hint.load.keys < 2)
      return { ...density, status: 'blocked', reason: `${reason}, but no key divides the load` }
    return this.#slowIo(hint) ?? { ...density, key, reason }
  }

  #byLoad(entry: RouteEntry): Conclusion {
    if (entry.range.hints.length === 0 || this.#rule('maxLoadPerRange') === 0) return null
    const conclusion = this.#isSet('maxLoadPerRange')
      ? this.#byKeyRate(entry)
      : // An operator who sets only the density rule has defined "hot" by it.
        this.#isSet('maxIODensityPerRange')
        ? null
        : (this.#loadSplits ??= this.#newLoadSplits()).judge(entry)
    if (conclusion === null || 'status' in conclusion || !this.#isSet('ioNanosLimitPerRange')) return conclusion
    return this.#slowIo(busiestFirst(entry)[0] as SplitHint) ?? conclusion
  }

  #newLoadSplits(): LoadSplits {
    const changedWithin = (ms: number): RouteEntry[] =>
      this.#view.route.filter(({ range }) => this.#changes.leftMs(range.id, ms) > 0)
    return new LoadSplits(this.#view, {
      canSplit: (range) => this.#canSplit(range),
      justMoving: changedWithin(MOVE_WAIT_MS).flatMap(({ range }) => (range.target ? range : [])),
      changedLeaders: changedWithin(CHANGE_WAIT_MS).map(({ store }) => store.id),
    })
  }

  #canSplit(range: RangeDescriptor): boolean {
    const obstacle = this.#findings.unsettled(range) ?? this.#findings.incomplete(range) ?? this.#cap.obstacle(range)
    return obstacle === null && !this.#view.backingOff.has(range.id)
  }

  #byKeyRate(entry: RouteEntry): Conclusion {
    const { range } = entry
    const load = this.#compare('maxLoadPerRange', sustainedKeys(range.hints))
    const served = (rate: number): string =>
      `the range serves ${rateText(rate)} and splits above ${rateText(load.limit)}`
    if (load.measured <= load.limit) {
      const rate = range.hints.reduce((sum, hint) => sum + rateOf(hint.load), 0)
      return rate > load.limit
        ? { ...load, status: 'waiting', reason: `${served(rate)}, once that has held for 8 of 10 seconds` }
        : { ...load, status: 'ok', reason: served(rate) }
    }
    const hints = busiestFirst(entry)
    const divisible = hints.filter((hint) => divides(range, hint))
    const key = divisible[0]?.splitKey
    if (key && sustainedKeys(divisible) > load.limit) return { ...load, key, reason: served(load.measured) }
    const obstacle = indivisible(
      range,
      hints.find((hint) => !divides(range, hint)),
    )
    return { ...obstacle, reason: `${served(load.measured)}, but ${obstacle.reason}` }
  }

  #bySize({ range }: RouteEntry): Conclusion {
    const { dataSize, sizeEstimated } = range.statistics
    const byDefault = this.#isSet('maxSizePerRange') ? null : this.#defaults.sizeLimit(range)
    const size = { ...this.#compare('maxSizePerRange', dataSize ?? 0), ...(byDefault && { limit: byDefault.limit }) }
    const basis = byDefault?.basis ?? 'maxSizePerRange'
    if (size.limit === 0) return null
    // An estimate with a middle key comes from the sample of a range that has just been split.
    if (dataSize === undefined || (sizeEstimated && !(byDefault && range.middleKey && dataSize > size.limit)))
      return { status: 'waiting', rule: size.rule, limit: size.limit, reason: 'the size has not been measured yet' }
    const reason = `the range holds ${formatSize(dataSize)} and splits above ${formatSize(size.limit)} (${basis})`
    if (dataSize <= size.limit) return { ...size, status: 'ok', reason }
    const key = inside(range, range.middleKey)
    return key ? { ...size, key, reason } : { ...size, status: 'blocked', reason: `${reason}, but no key divides it` }
  }

  #obstacle(entry: RouteEntry, rule: Evidence['rule']): Finding | null {
    const isForSize = rule === 'maxSizePerRange'
    const { range } = entry
    // A member that is down cannot be replaced until the range fits on another store.
    const enablesRepair = isForSize && this.#defaults.fitsOnlyInParts(range)
    return (
      this.#findings.unsettled(range) ??
      (enablesRepair ? null : (this.#findings.incomplete(range) ?? (isForSize ? this.#joining() : null))) ??
      (isForSize && !this.#isSet('maxRangesPerStore') ? null : this.#cap.obstacle(range)) ??
      (isForSize ? null : this.#busyCpu(entry, rule))
    )
  }

  /**
   * A new store may replace one whose failure is not known yet, and then takes no part. Half of the wait of the moves is enough to
   * find out, and lets the splits end before a larger part begins to move.
   */
  #joining(): Finding | null {
    const waitMs = this.#isSet('maxSizePerRange') ? 0 : joiningMs(this.#view) - JOINING_MS / 2
    const reason = 'a node has just joined, and may be replacing another'
    return waitMs > 0 ? { status: 'waiting', rule: 'state', waitMs, reason } : null
  }

  /** A busy leader gains most from a split, provided that another voter can take one half. */
  #busyCpu({ store, range }: RouteEntry, rule: Evidence['rule']): Finding | null {
    const isSet = this.#isSet('maxCpuUsagePerRange')
    // The benefit of a default split already accounts for the CPU.
    if (!isSet && rule === 'benefit') return null
    const usages = (isSet ? [store.id] : range.config.voters).map(
      (id) => this.#stores.get(id)?.statistics['cpu.usage'] ?? 1,
    )
    const cpu = this.#compare('maxCpuUsagePerRange', Math.min(...usages))
    if (cpu.measured < cpu.limit) return null
    return {
      ...cpu,
      status: 'blocked',
      reason: `${isSet ? store.node : 'every voter'} is short of CPU (${percentText(cpu.measured)} used; maxCpuUsagePerRange stops splits at ${percentText(cpu.limit)})`,
    }
  }

  #slowIo({ load }: SplitHint): Finding | null {
    const latency = this.#compare('ioNanosLimitPerRange', load.ioLatencyNanos)
    return latency.measured < latency.limit
      ? null
      : {
          ...latency,
          status: 'blocked',
          reason: `the range is busy, but a key access takes ${formatDuration(latency.measured / 1e6)}, and ioNanosLimitPerRange stops splits at ${formatDuration(latency.limit / 1e6)}`,
        }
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

/** The hints for reads and for writes. */
const busiestFirst = ({ range }: RouteEntry): SplitHint[] =>
  range.hints.filter(({ type }) => type !== 'cost_split').sort((a, b) => sustainedKeys([b]) - sustainedKeys([a]))
