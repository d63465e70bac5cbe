// @ts-check
// npm's `prepare` script: builds what the package contains, for `npm pack` and for an install from a git URL.
import { spawnSync } from 'node:child_process'
import { ensureInstalled } from '../launch/install.mjs'
import { refuseWindows } from '../launch/platform.mjs'
import { root } from '../launch/root.mjs'

// npm also runs `prepare` for the launcher's `npm ci` and for each `npx base-kv` in a clone. The launcher builds for those.
if (!['ci', 'exec'].includes(process.env.npm_command ?? '')) {
  refuseWindows()
  await ensureInstalled()
  // Standard output belongs to npm, which prints the tarball's name there.
  const build = spawnSync(process.execPath, ['scripts/tasks/build.mjs'], { cwd: root, stdio: ['ignore', 2, 2] })
  process.exitCode = build.status ?? 1
}
