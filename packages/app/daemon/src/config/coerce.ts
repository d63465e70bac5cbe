/** Converts the ways people write a value to its canonical form. Anything else is returned unchanged, for validation to reject. */
import type { Knob } from './knob.ts'

const NUMBER = /^[+-]?\d+(?:_\d{3})*(?:\.\d+)?$/
const DURATION_PART = /(\d{1,15}(?:\.\d{1,15})?) ?(ms|sec|s|min|m|h|d) ?/gy
const UNIT_MS = { ms: 1, s: 1_000, sec: 1_000, m: 60_000, min: 60_000, h: 3_600_000, d: 86_400_000 }
const SIZE = /^(\d+(?:\.\d+)?)\s*(?:([kmgt])(i)?)?b?$/i

export function coerce({ key, type }: Knob, value: unknown): unknown {
  if (type.kind === 'boolean' && (value === 0 || value === 1)) return value === 1
  if (typeof value !== 'string') return value
  const text = value.trim()
  switch (type.kind) {
    case 'boolean':
      if (/^(true|yes|on|1)$/i.test(text)) return true
      return /^(false|no|off|0)$/i.test(text) ? false : value
    case 'choice': {
      const word = text.toLowerCase().replace(/^warning$/, 'warn')
      return type.of.find((choice) => choice.toLowerCase() === word) ?? value
    }
    case 'integer':
      return coerceNumber(key, value)
    case 'bytes':
      return parseNumber(text) ?? parseSize(text) ?? value
    case 'address':
      return type.unspecified && /^:\d+$/.test(text) ? `0.0.0.0${text}` : text
    case 'addresses':
    case 'stores':
    case 'plugins': {
      // "," is what "$A,$B" gives when both are unset. As an empty seed list it would bootstrap a new cluster.
      const items = splitList(text)
      return items.length > 0 ? items : value
    }
    default:
      return value
  }
}

/** For a numeric setting or balancer rule, whose name says which units it takes. */
export function coerceNumber(name: string, value: unknown): unknown {
  if (typeof value !== 'string') return value
  const text = value.trim()
  if (isDuration(name)) return parseNumber(text) ?? parseDuration(text) ?? value
  return parseNumber(text) ?? (/bytes|size/i.test(name) ? parseSize(text) : undefined) ?? value
}

export const isDuration = (name: string): boolean => /(Ms|InMS)$/.test(name)

/** Splits at commas and ignores empty items. */
export const splitList = (text: string): string[] =>
  text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '')

const parseNumber = (text: string): number | undefined =>
  NUMBER.test(text) ? Number(text.replaceAll('_', '')) : undefined

/** `500ms`, `1.5s` or `1h30m`, in milliseconds. */
function parseDuration(text: string): number | undefined {
  if (text === '' || text.replaceAll(DURATION_PART, '') !== '') return undefined
  let ms = 0
  for (const [, count, unit] of text.matchAll(DURATION_PART))
    ms += Number(count) * UNIT_MS[unit as keyof typeof UNIT_MS]
  return Math.round(ms)
}

/** As in Kubernetes, `Mi` and `MiB` are powers of 1024, and `M` and `MB` are powers of 1000. */
function parseSize(text: string): number | undefined {
  const [, count, prefix = ' ', binary] = SIZE.exec(text) ?? []
  if (count === undefined) return undefined
  return Math.round(Number(count) * (binary ? 1024 : 1000) ** ' kmgt'.indexOf(prefix.toLowerCase()))
}
