/** The step of a complete build that provides the patched LevelDB. The client, `tour` and the test node work without it. */
import { KvError } from '@base-kv/base'
import { installPatchedLevelDb } from '../../packages/base-kv/storage/src/level/patched/install.ts'

try {
  await installPatchedLevelDb((text) => console.error(`base-kv: ${text}`))
} catch (thrown) {
  if (!(thrown instanceof KvError)) throw thrown
  console.error(`base-kv: this build cannot run a node yet: ${thrown.message}; ${thrown.hint}`)
}
