import { KvError, parseDurationMs } from '@base-kv/base'

/**
 * Parses a pin duration into the API's `pinMs`.
 * @throws KvError BadRequest
 */
export function pinOption(text: string | undefined): { readonly pinMs?: number } {
  if (text === undefined) return {}
  if (text === 'forever') return { pinMs: -1 }
  const pinMs = parseDurationMs(text, 's')
  if (pinMs !== undefined && pinMs >= 0) return { pinMs }
  throw new KvError('BadRequest', `"${text}" is not a valid pin duration`, {
    hint: 'use a value such as 90s, 12h or 7d; 0 for no pin; or forever',
  })
}
