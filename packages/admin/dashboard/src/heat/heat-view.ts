/** Selects the part of a heat map to draw: a measure, a time window and a span of keys. */
import type { HeatMap } from '@base-kv/history'
import { keyBytes } from '../keys.ts'

export interface HeatView {
  /** `reads` or `writes`; both otherwise. */
  readonly measure?: string | undefined
  readonly minutes?: string | undefined
  /** Keys; empty for an open end. */
  readonly from?: string | undefined
  readonly to?: string | undefined
}

/** The result's `endKey` is where its last row ends; undefined at the end of the key space. */
export function viewOf(
  { intervalMs, keys, columns }: HeatMap,
  { measure, minutes, from, to }: HeatView,
): HeatMap & { readonly endKey: string | undefined } {
  const bounds = keys.map((key) => keyBytes(key) ?? '')
  const low = keyBytes(from ?? '') ?? ''
  const high = to ? keyBytes(to) : undefined
  const first = Math.max(
    0,
    bounds.findLastIndex((bound) => bound <= low),
  )
  const after = bounds.findIndex((bound, row) => row > first && high !== undefined && bound >= high)
  const end = after < 0 ? keys.length : after
  const sinceMs = (columns.at(-1)?.atMs ?? 0) - (Number(minutes) > 0 ? Number(minutes) * 60_000 : Infinity)
  return {
    intervalMs,
    keys: keys.slice(first, end),
    endKey: keys[end],
    columns: columns
      .filter(({ atMs }) => atMs > sinceMs)
      .map((column) => {
        const loads = measure === 'reads' || measure === 'writes' ? column[measure] : undefined
        const shown = column.spans
          .map(([row, load, ranges], at) => ({ row, load: loads?.[at] ?? load, ranges, at }))
          .filter(({ row, at }) => row < end && (column.spans[at + 1]?.[0] ?? keys.length) > first)
        return {
          atMs: column.atMs,
          spans: shown.map(({ row, load, ranges }) => [Math.max(0, row - first), load, ranges] as const),
          unavailable: shown.flatMap(({ at }, index) => (column.unavailable?.includes(at) ? index : [])),
        }
      }),
  }
}

/** The span that is `factor` times as high as the rows `shown`, centered on the row that starts at `center`. */
export function zoomed(
  keys: readonly string[],
  shown: readonly string[],
  { center, factor }: { center: string | undefined; factor: number },
): Pick<HeatView, 'from' | 'to'> {
  const rows = Math.min(keys.length, Math.max(1, Math.ceil(shown.length * factor)))
  const middle = keys.indexOf(center ?? shown[Math.floor(shown.length / 2)] ?? '')
  const first = Math.max(0, Math.min(keys.length - rows, middle - Math.floor(rows / 2)))
  return { from: first === 0 ? '' : keys[first], to: keys[first + rows] ?? '' }
}
