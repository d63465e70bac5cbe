/** The one syntax for numbers, durations and sizes in files, flags, balancer rules and HTTP bodies. */

const NUMBER = /^[+-]?\d+(?:_\d{3})*(?:\.\d+)?$/
const DURATION_PART = /(\d{1,15}(?:\.\d{1,20})?) ?(ms|sec|s|min|m|h|d) ?/gy
const UNIT_MS = { ms: 1, s: 1_000, sec: 1_000, m: 60_000, min: 60_000, h: 3_600_000, d: 86_400_000 }
const SIZE = /^(\d+(?:\.\d+)?)\s*(?:([kmgt])(i)?)?b?$/i

/** `3`, `-1`, `0.8` or `10_000`. Like the other parsers, ignores surrounding white space and rejects blank text. */
export function parseNumber(text: string): number | undefined {
  const value = Number(text.replaceAll('_', ''))
  return NUMBER.test(text.trim()) && Number.isFinite(value) ? value : undefined
}

/** Rounds to whole milliseconds or bytes. Zero often means "off", so no other quantity may become zero. */
function rounded(value: number): number | undefined {
  const whole = Math.round(value)
  return Number.isFinite(whole) && (whole !== 0 || value === 0) ? whole : undefined
}

/**
 * `500ms`, `1.5s` or `1h30m`, in milliseconds.
 * @param plainUnit the unit of a number that has none
 */
export function parseDurationMs(text: string, plainUnit: 'ms' | 's'): number | undefined {
  const plain = parseNumber(text)
  if (plain !== undefined) return plainUnit === 'ms' ? plain : rounded(plain * UNIT_MS.s)
  const parts = text.trim()
  if (parts === '' || parts.replaceAll(DURATION_PART, '') !== '') return undefined
  let ms = 0
  for (const [, count, unit] of parts.matchAll(DURATION_PART))
    ms += Number(count) * UNIT_MS[unit as keyof typeof UNIT_MS]
  return rounded(ms)
}

/** As in Kubernetes, `Mi` and `MiB` are powers of 1024, and `M` and `MB` are powers of 1000. */
export function parseSizeBytes(text: string): number | undefined {
  const plain = parseNumber(text)
  if (plain !== undefined) return plain
  const [, count, prefix = ' ', binary] = SIZE.exec(text.trim()) ?? []
  if (count === undefined) return undefined
  return rounded(Number(count) * (binary ? 1024 : 1000) ** ' kmgt'.indexOf(prefix.toLowerCase()))
}

export const isDurationName = (name: string): boolean => /(Ms|InMS)$/.test(name)

/**
 * Converts the text of a numeric setting, rule or field, whose name says which units it takes. Any other value is returned
 * unchanged, for validation to reject.
 */
export function coerceQuantity(name: string, value: unknown): unknown {
  if (typeof value !== 'string') return value
  if (isDurationName(name)) return parseDurationMs(value, 'ms') ?? value
  return (/bytes|size/i.test(name) ? parseSizeBytes(value) : parseNumber(value)) ?? value
}
