/**
 * Decides when changed statistics are published again. Every member receives every change, so a member's traffic is the
 * cluster's size times the rate of changes. A change that could alter a balancer's decision is published within seconds. Others
 * wait the longer the larger the cluster is, which keeps the traffic under steady load about constant.
 */
import { HINT_WINDOW_MS } from '@base-kv/landscape'

export const PUBLISH_PAUSE_MS = HINT_WINDOW_MS
/** In a cluster of up to this many members, no change waits longer than `PUBLISH_PAUSE_MS`. */
const MEMBERS_FREE = 5
const WAIT_MS_PER_MEMBER = 3_000
/** The relative change of load that counts as significant. It is less than the imbalance that the balancers tolerate. */
const LOAD_SHARE = 0.15
/**
 * Moves are planned on the means. The figures of a single window vary far more, so in a large cluster they are published early
 * only if they change by this share for each member.
 */
const WINDOW_SHARE = { perMember: 0.01, max: 0.4 }
/**
 * This multiple of a count's square root is about three standard deviations of the difference between two counts of
 * random arrivals.
 */
const NOISE_FACTOR = 4

const STORE_RATES = ['calls.load', 'reads.checks']
/** The statistics of a store that have thresholds of their own. */
const FLUCTUATING = ['cpu.usage', 'node.delayMs', ...STORE_RATES]

type Numbers = Readonly<Record<string, number | undefined>>

interface Hint {
  readonly type?: string | null
  readonly load?: object | null
  readonly splitKey?: Uint8Array | null
}

export interface ReplicaStatistics {
  readonly progress?: readonly { readonly state?: string | null; readonly silentMs?: number | null }[] | null
  readonly hints?: readonly Hint[] | null
  readonly statistics?: object | null
}

/** How long ago the earlier statistics were published, and how many members gossip has. */
export interface Publication {
  readonly ageMs: number
  readonly members: number
}

/** Deep comparison that ignores numeric differences of up to 10%. */
export function differs(a: unknown, b: unknown): boolean {
  if (typeof a === 'number' && typeof b === 'number') return differsBy(0.1, a, b)
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return a !== b
  const left = a as Readonly<Record<string, unknown>>
  const right = b as Readonly<Record<string, unknown>>
  const names = Object.keys(left)
  return names.length !== Object.keys(right).length || names.some((name) => differs(left[name], right[name]))
}

export function isReplicaDue(before: ReplicaStatistics, now: ReplicaStatistics, last: Publication): boolean {
  if (last.ageMs < PUBLISH_PAUSE_MS) return false
  const a = (before.statistics ?? {}) as Numbers
  const b = (now.statistics ?? {}) as Numbers
  // A store receives only a few copies at a time.
  if (a.copiedBytes !== b.copiedBytes) return true
  if (isOld(last)) return differs(before, now)
  const health = ({ progress }: ReplicaStatistics) => progress?.map(({ state, silentMs }) => [state, silentMs])
  const hintOf = ({ hints }: ReplicaStatistics, type: Hint['type']): Hint =>
    hints?.find((one) => one.type === type) ?? {}
  return (
    differs(health(before), health(now)) ||
    differs([a.dataSize, a.sizeEstimated], [b.dataSize, b.sizeEstimated]) ||
    ['reads.15s', 'writes.15s', 'reads.120s', 'writes.120s'].some((mean) => rateDiffers(a[mean], b[mean])) ||
    [...(before.hints ?? []), ...(now.hints ?? [])].some(({ type }) =>
      hintDiffers(hintOf(before, type), hintOf(now, type), windowShare(last)),
    )
  )
}

export function isStoreDue(before: Numbers, now: Numbers, last: Publication): boolean {
  if (last.ageMs < PUBLISH_PAUSE_MS) return false
  const distance = (name: string): number => Math.abs((before[name] ?? 0) - (now[name] ?? 0))
  if (distance('disk.free') > 0.02 * (now['disk.total'] ?? 0)) return true
  if (isOld(last)) return differs(before, now)
  const steady = (numbers: Numbers): Numbers =>
    Object.fromEntries(Object.entries(numbers).filter(([name]) => !FLUCTUATING.includes(name)))
  if (STORE_RATES.some((name) => rateDiffers(before[name], now[name], windowShare(last)))) return true
  const isDelayed = distance('node.delayMs') > 25 && differsBy(0.25, before['node.delayMs'], now['node.delayMs'])
  return isDelayed || distance('cpu.usage') > 0.12 || differs(steady(before), steady(now))
}

const isOld = ({ ageMs, members }: Publication): boolean => ageMs >= WAIT_MS_PER_MEMBER * (members - MEMBERS_FREE)

const windowShare = ({ members }: Publication): number =>
  Math.min(WINDOW_SHARE.max, Math.max(LOAD_SHARE, WINDOW_SHARE.perMember * members))

function hintDiffers(before: Hint, now: Hint, share: number): boolean {
  const a = (before.load ?? {}) as Numbers
  const b = (now.load ?? {}) as Numbers
  const perSecond = ({ reads = 0, writes = 0 }: Numbers): number => ((reads + writes) * 1_000) / HINT_WINDOW_MS
  if (rateDiffers(a.rate, b.rate, share) || rateDiffers(a.sustainedRate, b.sustainedRate, share)) return true
  if (rateDiffers(perSecond(a), perSecond(b), share)) return true
  // While a hint's rate cannot be told from zero, its other figures are noise.
  if (a.rate && !rateDiffers(a.rate, 0)) return false
  const shareDiffers = (name: string): boolean => Math.abs((a[name] ?? 0) - (b[name] ?? 0)) > 0.2
  return (
    !before.splitKey?.length !== !now.splitKey?.length ||
    differsBy(0.25, a.costPerKey, b.costPerKey) ||
    ['splitShare', 'straddleShare', 'spanShare', 'commandSpanShare'].some(shareDiffers)
  )
}

/** Whether two rates per second, each counted over one window, differ by more than chance and a small share. */
function rateDiffers(a = 0, b = 0, share = LOAD_SHARE): boolean {
  const rate = Math.max(a, b)
  return Math.abs(a - b) > share * rate + NOISE_FACTOR * Math.sqrt((rate * 1_000) / HINT_WINDOW_MS)
}

const differsBy = (share: number, a = 0, b = 0): boolean => Math.abs(a - b) > share * Math.max(Math.abs(a), Math.abs(b))
