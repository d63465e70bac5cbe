/** Tells callers which keys they may list. A listing of any others is refused. */
import { readablePrefixes } from '@base-kv/access'
import { showText } from '@base-kv/client/internal'
import { DEFAULT_STORE } from '../endpoint.ts'
import { listOf, named, record } from '../schema.ts'
import { bytesText } from './key-json.ts'
import { keyRoute } from './key-route.ts'

export const prefixesRoute = keyRoute({
  method: 'GET',
  path: '/prefixes',
  operationId: 'listReadablePrefixes',
  about: 'List the key prefixes that the caller may read, in key order.',
  answers: named(
    'ReadablePrefixes',
    record({ prefixes: listOf(bytesText('A prefix; the empty one covers all keys')) }),
  ),
  async handle({ authorize }) {
    // Without access control there is no user, and every key is readable.
    let prefixes = ['']
    authorize((user) => {
      prefixes = readablePrefixes(user, DEFAULT_STORE).map(showText)
      return true
    }, 'small')
    return { prefixes }
  },
})
