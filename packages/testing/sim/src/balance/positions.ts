/** The model's keys: positions from 0 to 1, written as numbers with leading zeros. */

const KEYS = 1_000_000

/** The ends of the key space are empty. */
export const keyAt = (position: number): string =>
  position <= 0 || position >= 1 ? '' : String(Math.round(position * KEYS)).padStart(6, '0')

/** @param open the position of an empty key */
export const positionOf = (key: string, open: number): number => (key === '' ? open : Number(key) / KEYS)

/** The first position that has at least `share` of something before it. */
export function quantile(shareBefore: (position: number) => number, share: number): number {
  let low = 0
  let high = KEYS
  while (low < high) {
    const middle = (low + high) >> 1
    if (shareBefore(middle / KEYS) < share) low = middle + 1
    else high = middle
  }
  return low / KEYS
}
