import { KvError } from '@base-kv/base'

/** The same as `engines` in the root package.json. */
const [MAJOR_MIN, MINOR_MIN] = [26, 15]

/**
 * Refuses an unsupported Node.js at once, because a caller such as Keyv would hide that its calls fail.
 * @throws KvError BadConfig
 */
export function checkNodeVersion(): void {
  const version = process.versions.node
  const [major = 0, minor = 0] = version.split('.').map(Number)
  if (major > MAJOR_MIN || (major === MAJOR_MIN && minor >= MINOR_MIN)) return
  throw new KvError('BadConfig', `the client does not support Node.js ${version}`, {
    hint: `use Node.js ${MAJOR_MIN}.${MINOR_MIN} or later`,
  })
}
