import { execFile, spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { root } from './cli.ts'

/** The release that wrote format 1. */
export const RELEASE = '91a567a'

/** False in a shallow clone or a source archive. */
export const hasRelease = () => spawnSync('git', ['cat-file', '-e', `${RELEASE}^{commit}`], { cwd: root }).status === 0

/** Builds the release from git history, once per clone. @returns its root directory */
export async function buildRelease(): Promise<string> {
  const folder = join(root, '.cache', RELEASE)
  if (existsSync(folder)) return folder
  const draft = `${folder}.partial`
  const run = promisify(execFile)
  rmSync(draft, { recursive: true, force: true })
  mkdirSync(draft, { recursive: true })
  await run('git', ['archive', '--output', join(draft, 'source.tar'), RELEASE], { cwd: root })
  await run('tar', ['-xf', 'source.tar'], { cwd: draft })
  await run(process.execPath, ['scripts/launch.mjs', 'build'], { cwd: draft })
  renameSync(draft, folder)
  return folder
}
