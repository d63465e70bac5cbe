import type { StoreId } from '@base-kv/base'

/** The item with the smallest key; keys compare element by element. Of equal keys, `compare` decides, or else the order. */
export function leastOf<T>(
  from: readonly T[],
  keyOf: (one: T) => readonly number[],
  compare: (a: T, b: T) => number = () => 0,
): T | undefined {
  let best: { readonly one: T; readonly key: readonly number[] } | undefined
  for (const one of from) {
    const key = keyOf(one)
    if (best === undefined || (compareLists(key, best.key) || compare(one, best.one)) < 0) best = { one, key }
  }
  return best?.one
}

export const compareText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0)

/** Of stores with equal keys, the one with the lowest ID. */
export const leastStore = (
  stores: readonly StoreId[],
  keyOf: (store: StoreId) => readonly number[],
): StoreId | undefined => leastOf(stores, keyOf, compareText)

function compareLists(a: readonly number[], b: readonly number[]): number {
  for (const [i, value] of a.entries()) {
    const difference = value - (b[i] as number)
    if (difference !== 0) return difference
  }
  return 0
}
