import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { root } from '../cli.ts'

/** Extracts the chart of a release from git history into `folder`. @returns its directory */
export function releasedChart(commit: string, folder: string): string {
  const input = execFileSync('git', ['archive', commit, 'deploy/helm/base-kv'], { cwd: root })
  execFileSync('tar', ['-xf', '-'], { cwd: folder, input })
  return join(folder, 'deploy/helm/base-kv')
}
