/** The load that a new leader reports for a range until its own load windows have caught up. */
import { HINT_WINDOW_MS, noLoad, type SplitLoad } from '@base-kv/landscape'
import { currentWorkOf, rateOf, type RangeUsage, sustainedWorkOf } from './range-usage.ts'

export type LoadKind = 'reads' | 'writes'
export const HINT_TYPES = { reads: 'kv_io_query', writes: 'kv_io_mutation' } as const

/** Keys and units of load per second. Unlike a `SplitLoad`, these can be scaled and added. */
export type Rates = Readonly<Record<'keys' | 'sustainedKeys' | 'work' | 'sustainedWork', number>>

/** A measurement that reaches this share of the inherited load replaces it. */
const CAUGHT_UP_SHARE = 0.8

export function ratesOf(reported: Partial<SplitLoad> | undefined): Rates {
  const load = { ...noLoad, ...reported }
  const sustainedKeys = load.sustainedRate ?? 0
  return { keys: rateOf(load), sustainedKeys, work: currentWorkOf(load), sustainedWork: sustainedWorkOf(load) }
}

/** Writes are taken from one replica, the leader if there is one: the highest report may be of a replica that catches up. */
export const reportedRates = ({ range, reads, sustainedReads, work }: RangeUsage): Record<LoadKind, Rates> => ({
  reads: {
    keys: reads,
    sustainedKeys: sustainedReads,
    work: work?.reads ?? 0,
    sustainedWork: work?.sustainedReads ?? 0,
  },
  writes: ratesOf(range.hints.find(({ type }) => type === HINT_TYPES.writes)?.load),
})

export function summedRates(parts: readonly (readonly [rates: Rates, share: number])[]): Rates {
  const sum = (name: keyof Rates): number => parts.reduce((total, [rates, share]) => total + share * rates[name], 0)
  return {
    keys: sum('keys'),
    sustainedKeys: sum('sustainedKeys'),
    work: sum('work'),
    sustainedWork: sum('sustainedWork'),
  }
}

export const hasCaughtUp = (measured: Rates, inherited: Rates): boolean =>
  measured.keys >= CAUGHT_UP_SHARE * inherited.keys &&
  measured.sustainedKeys >= CAUGHT_UP_SHARE * inherited.sustainedKeys

/** @param rates with more than 0 keys */
export function loadOf(kind: LoadKind, { keys, sustainedKeys, work, sustainedWork }: Rates): SplitLoad {
  const seconds = HINT_WINDOW_MS / 1_000
  return {
    ...noLoad,
    [kind]: Math.round(keys * seconds),
    rate: keys,
    sustainedRate: sustainedKeys,
    cost: work * seconds,
    costPerKey: work / keys,
    ...(sustainedKeys > 0 && { sustainedCostPerKey: sustainedWork / sustainedKeys }),
  }
}
