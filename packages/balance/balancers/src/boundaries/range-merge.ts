/**
 * Merges small adjacent ranges that have been cold for long, or whose boundary costs more than it gains (warm-merge.ts), unless
 * an operator pinned the split between them.
 */
import { compareKeys, formatDuration, formatSize } from '@base-kv/base'
import { levelOf, LOAD_SCALES_MS, type RouteEntry, SERVING_LEVEL } from '@base-kv/landscape'
import type { Balancer, Evidence, Finding, Move, Outcome, RuleSpec, View } from '@base-kv/runtime/internal'
import { leaderWorkOf, newMembers, notNegative, percentText, rangeUsage, rateText } from '@base-kv/runtime/internal'
import { CoolDowns, type CoolDownState } from '../cool-downs.ts'
import { Findings } from '../findings.ts'
import { workText } from '../load/load-text.ts'
import { type MergeLimit, SplitDefaults } from './split-defaults.ts'
import { type Pair, pairText, tooLarge, WarmMerges } from './warm-merge.ts'

/** A range with less than this holds only the bookkeeping of its service. */
const EMPTY_BYTES = 4_096

export const rangeMergeRules: readonly RuleSpec[] = [
  {
    key: 'maxSizeToMerge',
    automatic: 'larger ranges can merge too if that copies little data',
    initial: 16 * 1_048_576,
    ...notNegative,
    about:
      'Two adjacent cold ranges are merged if together they hold at most this many bytes. Unless you set this rule, larger ranges can merge too if little data has to be copied.',
  },
  {
    key: 'coldForMs',
    automatic: 'a range that was busy in the last hours can wait longer',
    initial: 600_000,
    ...notNegative,
    about:
      'How long two adjacent ranges must stay cold before they are merged. maxLoadToMerge defines cold. A split or merge restarts the wait.',
  },
  {
    key: 'maxLoadToMerge',
    automatic: 'load is measured as work, not as keys per second',
    initial: 10,
    ...notNegative,
    about:
      'Highest load at which a range counts as cold. If you set this rule, it is the number of keys read or written per second. The default is as much work as 10 reads of small values per second.',
  },
]

export const rangeMerge: Balancer<CoolDownState> = {
  initial: CoolDowns.none,
  balance(state, view): Outcome<CoolDownState> {
    const { rules, route } = view
    const findings = new Findings(view)
    const longestMs = rules.coldForMs as number
    const pairs = route.slice(1).map((right, at): Pair => ({ left: route[at] as RouteEntry, right }))
    const isWarm = ({ left, right }: Pair): boolean => (activity(left, view) ?? activity(right, view)) !== null
    const warm = WarmMerges.of(view, () => pairs.filter((pair) => fixedObstacle(pair, view) === null && isWarm(pair)))
    const coolDowns = new CoolDowns(state, view, {
      firstSeen: 'begins',
      markOf: (entry) => (activity(entry, view) ? 'active' : `${entry.range.ver.high}`) + (warm?.markOf(entry) ?? ''),
      longestMs,
    })
    const isDefault = view.hasDefaultSplits && view.defaultedRules?.has('maxSizeToMerge')
    const defaults = isDefault && pairs.length > 0 ? new SplitDefaults(view) : null
    const moves: Move[] = []
    for (let at = 0; at < pairs.length; at++) {
      const pair = pairs[at] as Pair
      const { left, right } = pair
      const verdict =
        fixedObstacle(pair, view) ??
        warm?.judge(pair, longestMs - coolDowns.leftMs(left.range.id, longestMs)) ??
        judgeCold(pair, view, coolDowns, defaults)
      const obstacle = isFinding(verdict)
        ? verdict
        : (findings.unsettled(left.range) ??
          findings.unsettled(right.range) ??
          findings.incomplete(left.range) ??
          findings.incomplete(right.range))
      if (obstacle) {
        findings.add(left.range.id, obstacle)
        findings.add(right.range.id, obstacle)
        continue
      }
      moves.push({
        command: {
          kind: 'merge',
          store: left.store.id,
          range: left.range.id,
          ver: left.range.ver,
          right: { range: right.range.id, ver: right.range.ver },
        },
        ...verdict,
      })
      // Skip the right range, which is now taken.
      at++
    }
    const unpinned = view.pins?.splits.size || view.pins?.leaders.size ? 'unpinned ' : ''
    const allOk = route.length > 1 ? `no adjacent ${unpinned}ranges are worth merging` : 'there is only one range'
    return { ...findings.outcome(coolDowns.state, moves, allOk), timestamps: coolDowns.timestamps }
  },
}

const isFinding = (verdict: Evidence): verdict is Finding => 'status' in verdict

function pinned(
  { leftMs }: { readonly leftMs: number },
  kind: 'split' | 'leader',
  { range, store }: RouteEntry,
): Finding {
  const subject = `${kind === 'split' ? 'the split before' : 'the leader of'} range ${range.id}`
  const service = store.name === 'kv.store' ? '' : ` --service ${store.name}`
  return {
    status: 'ok',
    rule: 'pin',
    waitMs: leftMs,
    reason: `${subject} is pinned; \`base-kv balancer unpin --range ${range.id} --kind ${kind}${service}\` removes the pin`,
  }
}

/** What prevents a merge whatever the load is. */
function fixedObstacle({ left, right }: Pair, view: View): Finding | null {
  const { end } = left.boundary
  const { start } = right.boundary
  if (end === null || start === null || compareKeys(end, start) !== 0) {
    return { status: 'waiting', rule: 'leader', reason: 'an adjacent range has no leader' }
  }
  const pin = view.pins?.splits.get(right.range.id)
  if (pin) return pinned(pin, 'split', right)
  const size = combinedSize(left, right, view)
  if (Number.isNaN(size.measured))
    return { status: 'waiting', rule: size.rule, limit: size.limit, reason: 'the size has not been measured yet' }
  const fanOut = fanOutOf(left) ?? fanOutOf(right)
  if (fanOut) return fanOut
  const leaderPin = view.pins?.leaders.get(right.range.id)
  if (leaderPin) return pinned(leaderPin, 'leader', right)
  const a = levelOf(left.range)
  const b = levelOf(right.range)
  // Below the serving level, a range is raised without an operator.
  if (a === b || Math.min(a, b) < SERVING_LEVEL) return null
  return {
    status: 'blocked',
    rule: 'level',
    measured: Math.min(a, b),
    limit: Math.max(a, b),
    reason: 'merging waits for `base-kv cluster upgrade`',
  }
}

/**
 * The limit that replaces the default `maxSizeToMerge`. One idle range less is not worth a large copy, so it applies only if the
 * merge copies little.
 */
function raisedLimit({ left, right }: Pair, view: View, defaults: SplitDefaults): MergeLimit | null {
  const isCopied = newMembers(right.range.config, left.range.config).length > 0
  if (isCopied && (right.range.statistics.dataSize ?? 0) > (view.rules.maxSizeToMerge as number)) return null
  return defaults.coldMergeLimit(left.range)
}

/** @param defaults null if an operator's rule says how large ranges are */
function judgeCold(
  { left, right }: Pair,
  view: View,
  coolDowns: CoolDowns,
  defaults: SplitDefaults | null,
): Evidence | Finding {
  const size = { ...combinedSize(left, right, view), ...(defaults && raisedLimit({ left, right }, view, defaults)) }
  if (size.measured > size.limit) return tooLarge({ left, right }, size)
  // The load that a range had says nothing once its keys are gone.
  const hasEmpty = [left, right].some(({ range }) => (range.statistics.dataSize ?? Infinity) < EMPTY_BYTES)
  const earlier = hasEmpty ? null : (busyEarlier(left, view) ?? busyEarlier(right, view))
  const active = activity(left, view) ?? activity(right, view) ?? earlier
  if (active) return active
  const limit = view.rules.coldForMs as number
  const waitMs = Math.max(coolDowns.leftMs(left.range.id, limit), coolDowns.leftMs(right.range.id, limit))
  const small = `${pairText({ left, right })} hold only ${formatSize(size.measured)}`
  if (waitMs === 0) return { ...size, reason: `${small}, and have been nearly idle for ${formatDuration(limit)}` }
  return {
    status: 'waiting',
    rule: 'coldForMs',
    measured: limit - waitMs,
    limit,
    waitMs,
    reason: `${small}, and merge once they have been nearly idle for ${formatDuration(limit)} (coldForMs)`,
  }
}

/** `measured` is NaN until both sizes are known. The limit never allows a merge that a size split would undo. */
function combinedSize(left: RouteEntry, right: RouteEntry, { landscape, rules, splitSizeBytes }: View) {
  const bytesOf = ({ range }: RouteEntry) => rangeUsage(landscape).get(range.id)?.bytes ?? Number.NaN
  const measured = bytesOf(left) + bytesOf(right)
  const limit = rules.maxSizeToMerge as number
  if (splitSizeBytes && splitSizeBytes / 2 < limit)
    return { rule: 'maxSizePerRange / 2', measured, limit: splitSizeBytes / 2 }
  return { rule: 'maxSizeToMerge', measured, limit }
}

const fanOutOf = ({ range }: RouteEntry): Finding | null =>
  range.hints.some(({ type }) => type === 'fanout_split_hinter')
    ? {
        status: 'ok',
        rule: 'fanOut',
        reason: `range ${range.id} stays separate while it holds a topic filter with many subscribers`,
      }
    : null

/** Why a range is not cold. */
function activity(entry: RouteEntry, { landscape, rules, defaultedRules }: View): Finding | null {
  const { range } = entry
  if (fanOutOf(entry)) return fanOutOf(entry)
  const usage = rangeUsage(landscape).get(range.id)
  const keys = usage ? usage.reads + usage.writes : 0
  const measured = defaultedRules?.has('maxLoadToMerge') ? (usage ? leaderWorkOf(usage, 'current') : 0) : keys
  const limit = rules.maxLoadToMerge ?? 0
  if (measured <= limit) return null
  const allowed = defaultedRules?.has('maxLoadToMerge') ? workText(limit) : rateText(limit)
  const reason = `range ${range.id} serves ${rateText(keys)}, and a merge allows at most ${allowed} (maxLoadToMerge)`
  return { status: 'ok', rule: 'maxLoadToMerge', measured, limit, reason }
}

/**
 * Why an idle range is likely to be busy again, so that a merge would be undone; null if it is not. That matters only
 * where some store lacks the range, because merging and splitting then copy replicas.
 */
function busyEarlier(
  { range: { id, config } }: RouteEntry,
  { landscape, rules, defaultedRules }: View,
): Finding | null {
  if (!defaultedRules?.has('coldForMs') || !defaultedRules.has('maxLoadToMerge')) return null
  const usage = rangeUsage(landscape).get(id)
  if (!usage?.work?.isRecorded || landscape.stores.length <= config.voters.length + config.learners.length) return null
  const limit = rules.maxLoadToMerge as number
  const measured = Math.max(...[1, 2].map((back) => leaderWorkOf(usage, LOAD_SCALES_MS.length - back)))
  if (measured <= limit) return null
  return {
    status: 'ok',
    rule: 'longTermLoad',
    measured,
    limit,
    reason: `range ${id} was busy earlier; it can merge once its average load over hours has fallen by another ${percentText(1 - limit / measured)}`,
  }
}
