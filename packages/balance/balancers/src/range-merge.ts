/** Merges adjacent ranges that are small and have been cold for long, unless an operator pinned the split between them. */
import { compareKeys } from '@base-kv/base/internal'
import { FIRST_LEVEL, levelOf, type RouteEntry } from '@base-kv/landscape/internal'
import type { Balancer, Finding, Move, Outcome, RuleSpec, View } from '@base-kv/runtime/internal'
import { leaderWorkOf, notNegative, rangeUsage } from '@base-kv/runtime/internal'
import { CoolDowns, type CoolDownState } from './cool-downs.ts'
import { Findings } from './findings.ts'
import { busyEarlier } from './lasting-load.ts'

export const rangeMergeRules: readonly RuleSpec[] = [
  {
    key: 'maxSizeToMerge',
    initial: 16 * 1_048_576,
    ...notNegative,
    about: 'Largest combined size, in bytes, of two adjacent ranges that are merged.',
  },
  {
    key: 'coldForMs',
    initial: 600_000,
    ...notNegative,
    about: 'How long both ranges must have been cold, with unchanged boundaries.',
  },
  {
    key: 'maxLoadToMerge',
    initial: 10,
    ...notNegative,
    about:
      'A range is cold up to this load: keys read and written per second if the rule is set, otherwise their cost in small gets.',
  },
]

export const rangeMerge: Balancer<CoolDownState> = {
  initial: CoolDowns.none,
  balance(state, view): Outcome<CoolDownState> {
    const { rules, route } = view
    const findings = new Findings(view)
    const coolDowns = new CoolDowns(state, view, {
      firstSeen: 'begins',
      markOf: (entry) => (activity(entry, view) ? 'active' : `${entry.range.ver.high}`),
      longestMs: rules.coldForMs as number,
    })
    const moves: Move[] = []
    for (let at = 0; at + 1 < route.length; at++) {
      const left = route[at] as RouteEntry
      const right = route[at + 1] as RouteEntry
      const obstacle = obstacleTo(left, right, { view, findings, coolDowns })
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
        ...combinedSize(left, right, view),
        reason: 'both ranges are small and cold',
      })
      // Skip the right range, which is now taken.
      at++
    }
    const allOk = route.length > 1 ? 'no adjacent ranges are both small and cold' : 'there is only one range'
    return { ...findings.outcome(coolDowns.state, moves, allOk), timestamps: coolDowns.timestamps }
  },
}

function pinned({ leftMs }: { readonly leftMs: number }, subject: string): Finding {
  return { status: 'blocked', rule: 'pin', waitMs: leftMs, reason: `${subject} is pinned` }
}

function obstacleTo(
  left: RouteEntry,
  right: RouteEntry,
  { view, findings, coolDowns }: { view: View; findings: Findings; coolDowns: CoolDowns },
): Finding | null {
  const [{ end }, { start }] = [left.boundary, right.boundary]
  if (end === null || start === null || compareKeys(end, start) !== 0) {
    return { status: 'waiting', rule: 'leader', reason: 'an adjacent range has no leader' }
  }
  const pin = view.pins?.splits.get(right.range.id)
  if (pin) return pinned(pin, `the split before range ${right.range.id}`)
  const size = combinedSize(left, right, view)
  if (Number.isNaN(size.measured))
    return { status: 'waiting', rule: size.rule, limit: size.limit, reason: 'the size has not been measured yet' }
  if (size.measured > size.limit) return { ...size, status: 'ok', reason: 'the merged range would be too large' }
  const active = activity(left, view) ?? activity(right, view)
  if (active) return active
  const earlier = busyEarlier(left.range, view) ?? busyEarlier(right.range, view)
  if (earlier) return earlier
  const leaderPin = view.pins?.leaders.get(right.range.id)
  if (leaderPin) return pinned(leaderPin, `the leader of range ${right.range.id}`)
  const [a, b] = [levelOf(left.range), levelOf(right.range)]
  if (a !== b || (view.isDefaulted && a === FIRST_LEVEL)) {
    return {
      status: 'blocked',
      rule: 'level',
      measured: Math.min(a, b),
      limit: Math.max(a, b, FIRST_LEVEL + 1),
      reason: 'merging waits for `base-kv cluster upgrade`',
    }
  }
  const limit = view.rules.coldForMs as number
  const waitMs = Math.max(coolDowns.leftMs(left.range.id, limit), coolDowns.leftMs(right.range.id, limit))
  if (waitMs > 0)
    return {
      status: 'waiting',
      rule: 'coldForMs',
      measured: limit - waitMs,
      limit,
      waitMs,
      reason: 'not cold for long enough',
    }
  return (
    findings.changing(left.range) ??
    findings.changing(right.range) ??
    findings.incomplete(left.range) ??
    findings.incomplete(right.range)
  )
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

/** Why a range is not cold. */
function activity({ range }: RouteEntry, { landscape, rules, defaultedRules }: View): Finding | null {
  if (range.hints.some(({ type }) => type === 'fanout_split_hinter')) {
    return { status: 'ok', rule: 'fanOut', reason: 'one of the two ranges holds a high-fan-out filter' }
  }
  const usage = rangeUsage(landscape).get(range.id)
  const keys = usage ? usage.reads + usage.writes : 0
  const measured = defaultedRules?.has('maxLoadToMerge') ? (usage ? leaderWorkOf(usage, 'current') : 0) : keys
  // Older nodes report no smoothed rate, so any load of theirs counts.
  const limit = range.hints.some(({ load }) => load.rate === undefined) ? 0 : (rules.maxLoadToMerge ?? 0)
  return measured > limit
    ? { status: 'ok', rule: 'maxLoadToMerge', measured, limit, reason: 'one of the two ranges has load' }
    : null
}
