/** `node build-leveldb`: switches this installation between the stock and the patched LevelDB. */
import { interruption } from '../cluster/interruption.ts'

const RESTART = 'Running nodes keep their binary until they restart.'

/**
 * @returns the exit code
 * @throws KvError BadConfig
 */
export async function buildLevelDb({ remove }: { readonly remove?: boolean }): Promise<number> {
  // Makes this process load the stock binary, so that it can replace a patched one that was built for another system.
  process.env.PREBUILDS_ONLY = '1'
  const { installPatchedLevelDb, removePatchedLevelDb } = await import('@base-kv/storage/internal')
  const say = (text: string) => process.stdout.write(`${text}\n`)
  if (remove) {
    say(
      (await removePatchedLevelDb())
        ? `Removed the patched LevelDB. ${RESTART}`
        : 'The patched LevelDB is not installed.',
    )
    return 0
  }

  const interrupted = interruption()
  const abort = new AbortController()
  interrupted.onSignal = () => abort.abort()
  try {
    await installPatchedLevelDb(abort.signal, () => say('Compiling LevelDB, which can take a few minutes …'))
  } catch (thrown) {
    if (interrupted.exitCode === null) throw thrown
    process.stderr.write('The build was interrupted. base-kv still works; run the command again to finish.\n')
    return interrupted.exitCode
  }
  say(`Installed the patched LevelDB. ${RESTART}`)
  return 0
}
