import { execFile, spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { createServer, type Server } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { root } from './cli.ts'

export interface Release {
  readonly version: string
  readonly commit: string
  /** The highest feature level that the release supports. */
  readonly level: number
  /** The highest storage format that the release writes. */
  readonly format: number
}

/** All releases, oldest first. docs/internals/contributing.md says how to add one. */
export const RELEASES: readonly Release[] = [
  { version: '0.1.0', commit: '91a567a', level: 1, format: 1 },
  { version: '0.1.1', commit: '29a642a1', level: 2, format: 3 },
  { version: '0.2.0', commit: '34cb3129', level: 3, format: 4 },
  { version: '0.3.0', commit: '82af5509', level: 3, format: 4 },
  { version: '0.4.0', commit: '15ccbee2', level: 4, format: 5 },
  { version: '0.5.0', commit: '1713f200', level: 4, format: 5 },
  { version: '0.6.0', commit: '82fc830b', level: 4, format: 5 },
  { version: '0.7.0', commit: '752f9f52', level: 5, format: 6 },
  { version: '0.8.0', commit: 'b84f5fe1', level: 5, format: 6 },
]

export const PREVIOUS_RELEASE = RELEASES.at(-1)!

/** @throws if no release has this version */
export function releaseOf(version: string): Release {
  const release = RELEASES.find((one) => one.version === version)
  if (!release) throw new Error(`there is no release ${version}`)
  return release
}

/** The release of this version and all later ones. */
export const releasesSince = (version: string): Release[] => RELEASES.slice(RELEASES.indexOf(releaseOf(version)))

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
