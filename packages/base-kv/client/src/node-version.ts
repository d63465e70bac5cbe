import { KvError } from '@base-kv/base/internal'

/**
 * Refuses the versions of Node.js on which the client cannot work, because a caller such as Keyv would hide that every call fails.
 * The other unsupported versions lack only what a node needs.
 * @throws KvError BadConfig
 */
export function checkNodeVersion(): void {
  const version = process.versions.node
  // Before Node.js 20, strings lack `isWellFormed`. Node.js 22.7 sometimes encodes them as Latin-1 instead of UTF-8.
  if (Number.parseInt(version) >= 20 && !version.startsWith('22.7.')) return
  throw new KvError('BadConfig', `the client does not work on Node.js ${version}`, {
    hint: 'use Node.js 20.15 or a later 20.x, or 22.8 or later',
  })
}
