/** Converts the ways people write a value to its canonical form. Anything else is returned unchanged, for validation to reject. */
import { coerceQuantity, parseSizeBytes } from '@base-kv/base'
import type { SettingSpec } from './setting-spec.ts'

export function coerce({ key, type }: SettingSpec, value: unknown): unknown {
  if (type.kind === 'boolean' && (value === 0 || value === 1)) return value === 1
  // A list whose entries are all commented out is null in YAML. Addresses are excluded: no seeds means a new cluster.
  if (value === null && (type.kind === 'list' || type.kind === 'plugins')) return []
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
      return coerceQuantity(key, value)
    case 'bytes':
      return parseSizeBytes(text) ?? value
    case 'address':
      return type.unspecified && /^:\d+$/.test(text) ? `0.0.0.0${text}` : text
    case 'addresses':
    case 'list':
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

/** Splits at commas and ignores empty items. */
export const splitList = (text: string): string[] =>
  text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '')
