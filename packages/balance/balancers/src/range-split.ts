/** Splits ranges that are too large, and ranges under sustained load that a split would divide. */
import { compareKeys, type StoreId } from '@base-kv/base'
import {
  FIRST_LEVEL,
  levelOf,
  type RangeDescriptor,
  type RouteEntry,
  type SplitHint,
  type StoreDescriptor,
} from '@base-kv/landscape'
import type { Balancer, Evidence, Finding, Move, Outcome, RuleSpec, View } from '@base-kv/runtime'
import { notNegative, rangeUsage, rateOf, share, wholeFrom } from '@base-kv/runtime'
import { Findings } from './findings.ts'
import { tooRecentToSplit } from './lasting-load.ts'
import { CPU_MAX_WITHOUT_SPARE, SIZE_MIN_BYTES, SplitDefaults } from './split-defaults.ts'

/** A load split must leave at least this share of the load on each side. */
const SPLIT_SHARE_MIN = 0.2
/** A store is overloaded if the ranges it leads have this multiple of the mean load. */
const OVERLOAD_FACTOR = 1.2
/** Batches of random keys reach 0.25 to 0.5. */
const STRADDLE_SHARE_MAX = 0.15

export const defaultRangesPerStore = (cores: number): number => Math.max(16, 4 * cores)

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
      'If set, no split takes a store past this many ranges. The default counts only small ranges and does not stop size splits.',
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
    about: 'Sustained load, in keys read and written per second, above which a range is split; 0: never.',
  },
]

export const rangeSplit: Balancer<null> = {
  initial: null,
  balance: (_state, view) => new SplitPlan(view).outcome(),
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
  /** The ranges of each store that count towards its cap, including planned ones. */
  readonly #counts = new Map<StoreId, number>()
  readonly #leaderLoads = new Map<StoreId | null, number>()
  #meanLoad = 0

  constructor(view: View) {
    this.#view = view
    this.#findings = new Findings(view)
    this.#defaults = new SplitDefaults(view)
    this.#stores = new Map(view.landscape.stores.map((store) => [store.id, store]))
    for (const { leader, reads, writes } of rangeUsage(view.landscape).values()) {
      this.#leaderLoads.set(leader, (this.#leaderLoads.get(leader) ?? 0) + reads + writes)
      this.#meanLoad += (reads + writes) / this.#stores.size
    }
    // If large ranges counted towards the default cap, a cluster with much data could never split for load.
    const largeBytes =
      (!this.#isSet('maxRangesPerStore') && this.#rule('maxSizePerRange') / 4) || Number.POSITIVE_INFINITY
    for (const { id, ranges } of view.landscape.stores) {
      this.#counts.set(id, ranges.filter(({ statistics }) => (statistics.dataSize ?? 0) < largeBytes).length)
    }
  }

  outcome(): Outcome<null> {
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
        for (const member of membersOf(range)) this.#counts.set(member, (this.#counts.get(member) ?? 0) + 1)
        moves.push({ command: { kind: 'split', store: store.id, range: range.id, ver: range.ver, key }, ...evidence })
        break
      }
    }
    return this.#findings.outcome(null, moves, 'no range is hot or too large')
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
    const load = this.#compare('maxLoadPerRange', sustained(range.hints))
    // Ranges just below the limit can be too coarse to spread evenly, such as four equal ones on three nodes.
    const storeLoad = this.#leaderLoads.get(store.id) ?? 0
    const isOverloaded = storeLoad > OVERLOAD_FACTOR * Math.max(load.limit, this.#meanLoad)
    if (isOverloaded && !this.#isSet(load.rule) && load.measured > storeLoad / 4 && load.measured <= load.limit)
      load.limit /= 2
    if (load.measured <= load.limit) {
      const isBurst = range.hints.reduce((sum, hint) => sum + rateOf(hint.load), 0) > load.limit
      return isBurst
        ? { ...load, status: 'waiting', reason: 'load is high, but not sustained' }
        : { ...load, status: 'ok', reason: 'load is within the limit' }
    }
    // An operator who sets only the density rule has defined "hot" by it.
    if (this.#isSet('maxIODensityPerRange') && !this.#isSet('maxLoadPerRange')) return null
    const hints = range.hints.toSorted((a, b) => sustained([b]) - sustained([a]))
    const divisible = hints.filter(
      (hint) => (hint.load.splitShare ?? 0) >= SPLIT_SHARE_MIN && inside(range, hint.splitKey),
    )
    const [best] = divisible
    if (!best?.splitKey || sustained(divisible) <= load.limit) {
      const worst = hints.find((hint) => !divisible.includes(hint))
      const cause =
        worst?.load.keys === 1
          ? 'it is all on one key'
          : inside(range, worst?.splitKey)
            ? 'it is on a hot key, or on sequential or moving keys'
            : 'its keys must stay in one range'
      return {
        status: 'blocked',
        rule: 'splitShare',
        measured: worst?.load.splitShare ?? 0,
        limit: SPLIT_SHARE_MIN,
        reason: `load is high, but ${cause}`,
      }
    }
    const slowIo = this.#isSet('ioNanosLimitPerRange') ? this.#slowIo(best) : null
    const pointless = this.#isSet(load.rule)
      ? null
      : (this.#noGain(store, range) ?? tooRecentToSplit(range, this.#view))
    return slowIo ?? pointless ?? { ...load, key: best.splitKey, reason: 'sustained load is above the limit' }
  }

  /** Every range costs CPU, so by default a hot range is split only if that helps. */
  #noGain(store: StoreDescriptor, range: RangeDescriptor): Finding | null {
    const measured = this.#leaderLoads.get(store.id) ?? 0
    const limit = OVERLOAD_FACTOR * this.#meanLoad
    if (measured <= limit) {
      return {
        status: 'ok',
        rule: 'leaderLoad',
        measured,
        limit,
        reason: `load is high, but ${store.node} has no more than its share`,
      }
    }
    // Only the key-value service needs a distributed transaction for a batch that spans ranges.
    const writes = store.name === 'kv.store' ? hintOf(range, 'kv_io_mutation') : undefined
    const straddling = writes ? ((writes.load.straddleShare ?? 0) * sustained([writes])) / sustained(range.hints) : 0
    if (straddling <= STRADDLE_SHARE_MAX) return null
    return {
      status: 'blocked',
      rule: 'straddleShare',
      measured: straddling,
      limit: STRADDLE_SHARE_MAX,
      reason: 'load is high, but most batches would span both halves',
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
      (isForSize && !this.#isSet('maxRangesPerStore') ? null : this.#atCap(range)) ??
      (isForSize ? null : this.#busyCpu(entry, rule))
    )
  }

  #atCap(range: RangeDescriptor): Finding | null {
    for (const member of membersOf(range)) {
      const cap = this.#compare('maxRangesPerStore', this.#counts.get(member) ?? 0)
      // Use the member's own cores, so that nodes of different sizes agree on the default.
      const cores = this.#stores.get(member)?.statistics['cpu.cores']
      const limit = cores && !this.#isSet(cap.rule) ? defaultRangesPerStore(cores) : cap.limit
      if (cap.measured >= limit)
        return { ...cap, limit, status: 'blocked', reason: `${this.#findings.name(member)} is at its range cap` }
    }
    return null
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
const sustained = (hints: readonly SplitHint[]): number =>
  hints.reduce((sum, { load }) => sum + (load.sustainedRate ?? 0), 0)
const membersOf = ({ config }: RangeDescriptor): StoreId[] => [...config.voters, ...config.learners]

/** `key`, if a split there leaves part of the range on both sides. */
function inside({ boundary: { start, end } }: RangeDescriptor, key: Uint8Array | null | undefined): Uint8Array | null {
  if (!key?.length) return null
  return (start === null || compareKeys(start, key) < 0) && (end === null || compareKeys(key, end) < 0) ? key : null
}
