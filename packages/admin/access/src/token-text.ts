/** A bearer token as people save it, and as the access file lists it. */
import { createHash } from 'node:crypto'
import { KvError } from '@base-kv/base'

/** Generated tokens have 256 random bits, so a fast hash without salt is enough. */
export const hashToken = (token: string): string => `sha256:${createHash('sha256').update(token).digest('hex')}`

/**
 * Drops a byte order mark, surrounding white space and the `Bearer ` of a copied header. Errors never quote the text.
 * @param source the file or variable, for error messages
 * @throws KvError BadConfig
 */
export function parseToken(text: string, source: string): string {
  const token = text.trim().replace(/^(?:Authorization:\s*)?Bearer[ \t]+/i, '')
  if (/^[!-~]+$/.test(token)) return token
  if (/[\0\ufffd]/.test(token)) {
    throw new KvError('BadConfig', `${source} is not UTF-8 text`, { hint: 'save the token as UTF-8 or ASCII' })
  }
  const problem = token === '' ? 'is empty' : /[\r\n]/.test(token) ? 'has more than one line' : 'does not hold a token'
  throw new KvError('BadConfig', `${source} ${problem}`, {
    hint: 'a token is one word of printable ASCII, as written by `base-kv token create FILE`',
  })
}
