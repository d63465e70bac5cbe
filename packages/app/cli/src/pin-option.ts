import { KvError } from '@base-kv/base'

const UNIT_MS: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 }

/** Parses a pin duration into the API's `pinMs`. @throws KvError BadRequest */
export function pinOption(text: string | undefined): { readonly pinMs?: number } {
  if (text === undefined) return {}
  if (text === 'forever') return { pinMs: -1 }
  const [, amount, unit = 's'] = /^(\d{1,9})([smhd])?$/.exec(text) ?? []
  if (amount !== undefined) return { pinMs: Number(amount) * (UNIT_MS[unit] as number) }
  throw new KvError('BadRequest', `"${text}" is not a valid pin duration`, {
    hint: 'use a value such as 90s, 12h or 7d; 0 for no pin; or forever',
  })
}
