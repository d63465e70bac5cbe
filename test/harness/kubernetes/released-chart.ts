import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { root } from '../cli.ts'
import { LEVEL_3_RELEASE } from '../released.ts'

/** Extracts the chart of release 0.2.0 from git history into `folder`. @returns its directory */
export function releasedChart(folder: string): string {
  const input = execFileSync('git', ['archive', LEVEL_3_RELEASE, 'deploy/helm/base-kv'], { cwd: root })
  execFileSync('tar', ['-xf', '-'], { cwd: folder, input })
  return join(folder, 'deploy/helm/base-kv')
}
