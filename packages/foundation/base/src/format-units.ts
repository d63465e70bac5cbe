/** The one format of durations and of sizes, rounded for reading. `Intl` is avoided, because balancers format many of them. */

const SIZE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB']
/** Each unit with the next smaller one, and their lengths in milliseconds. */
const LONG_UNITS = [
  ['d', 86_400_000, 'h', 3_600_000],
  ['h', 3_600_000, 'min', 60_000],
  ['min', 60_000, 's', 1_000],
] as const

const threeDigits = (value: number): number => Number(value.toPrecision(3))

/** "250 µs", "800 ms", "3.75 s", "3 min 43 s" or "2 d 5 h". */
export function formatDuration(ms: number): string {
  for (const [unit, unitMs, restUnit, restMs] of LONG_UNITS) {
    if (1_000 * Math.round(ms / 1_000) < unitMs) continue
    const roundedMs = restMs * Math.round(ms / restMs)
    const rest = (roundedMs % unitMs) / restMs
    return `${Math.floor(roundedMs / unitMs)} ${unit}${rest > 0 ? ` ${rest} ${restUnit}` : ''}`
  }
  const shortMs = threeDigits(ms)
  if (shortMs <= 0 || shortMs >= 1_000) return `${threeDigits(shortMs / 1_000)} s`
  return shortMs < 1 ? `${threeDigits(1_000 * shortMs)} µs` : `${shortMs} ms`
}

/** "0 B", "1.5 KiB" or "20 MiB". */
export function formatSize(bytes: number): string {
  let value = bytes
  let unit = 0
  while (value >= 1024 && unit < SIZE_UNITS.length - 1) {
    value /= 1024
    unit++
  }
  return `${value >= 10 || unit === 0 ? Math.round(value) : value.toFixed(1)} ${SIZE_UNITS[unit]}`
}
