import { execFile, spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { createServer, type Server } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { root } from './cli.ts'

/** The commit of the release that has only feature level 1 and writes format 1. */
export const LEVEL_1_RELEASE = '91a567a'
/** The commit of the release that added feature level 2 and formats 2 and 3. */
export const LEVEL_2_RELEASE = '29a642a1'
/** The commit of release 0.2.0, which added feature level 3 and format 4. */
export const LEVEL_3_RELEASE = '34cb3129'
/** The commit of release 0.3.0, which added no feature level or format. */
export const RELEASE_0_3_0 = '82af5509'

/** The commits of all releases, oldest first. */
export const RELEASES = [LEVEL_1_RELEASE, LEVEL_2_RELEASE, LEVEL_3_RELEASE, RELEASE_0_3_0]
/** The releases whose highest feature level is 3. */
export const LEVEL_3_RELEASES = [
  { version: '0.2.0', commit: LEVEL_3_RELEASE },
  { version: '0.3.0', commit: RELEASE_0_3_0 },
]

/** Whether this run mixes nodes of that release with today's. CI does so only for the previous release. */
export const isMixedWith = (commit: string): boolean => process.env.TEST_TIER !== 'ci' || commit === RELEASES.at(-1)

/** False in a shallow clone or a source archive. */
export const hasRelease = (commit: string): boolean =>
  spawnSync('git', ['cat-file', '-e', `${commit}^{commit}`], { cwd: root }).status === 0

/** Builds a release from git history, once per clone. @returns its root directory */
export async function buildRelease(commit: string): Promise<string> {
  const folder = join(root, '.cache', commit)
  if (existsSync(folder)) return folder
  await using _lock = await lock(folder)
  if (existsSync(folder)) return folder
  const draft = `${folder}.partial`
  const run = promisify(execFile)
  rmSync(draft, { recursive: true, force: true })
  mkdirSync(draft, { recursive: true })
  await run('git', ['archive', '--output', join(draft, 'source.tar'), commit], { cwd: root })
  await run('tar', ['-xf', 'source.tar'], { cwd: draft })
  await run(process.execPath, ['scripts/launch.mjs', 'build'], { cwd: draft })
  renameSync(draft, folder)
  return folder
}

/** Excludes other test processes. It is an abstract socket of Linux, which ends with its process and so is never stale. */
async function lock(name: string): Promise<Server> {
  for (; ; await sleep(500)) {
    const server = createServer().listen(`\0base-kv-${createHash('sha1').update(name).digest('hex')}`)
    try {
      await once(server, 'listening')
      return server
    } catch (thrown) {
      if ((thrown as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw thrown
    }
  }
}
