import { KvError } from '@base-kv/base'

/** The same as `engines` in the root package.json. */
const NODE_MAJOR_MIN = 26

/**
 * Refuses an unsupported Node.js at once, because a caller such as Keyv would hide that its calls fail.
 * @throws KvError BadConfig
 */
export function checkNodeVersion(): void {
  const version = process.versions.node
  if (Number.parseInt(version) >= NODE_MAJOR_MIN) return
  throw new KvError('BadConfig', `the client does not support Node.js ${version}`, {
    hint: `use Node.js ${NODE_MAJOR_MIN} or later`,
  })
}
