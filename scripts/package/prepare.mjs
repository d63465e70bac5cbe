// @ts-check
// Builds what the package contains: as `prepack` for `npm pack`, and as `postprepare` for the `npm install` that npm runs in
// the clone of a git URL. It is not `prepare`, because npm warns about that script when it installs the tarball.
import { spawnSync } from 'node:child_process'
import { ensureInstalled } from '../launch/install.mjs'
import { refuseUnsupportedNode } from '../launch/node-version.mjs'
import { refuseWindows } from '../launch/platform.mjs'
import { root } from '../launch/root.mjs'

// `npm ci` only installs. The launcher builds what a later command needs.
if (process.env.npm_command !== 'ci') {
  refuseWindows()
  refuseUnsupportedNode()
  await ensureInstalled()
  console.error('base-kv: building the package …')
  // Standard output belongs to npm, which prints the tarball's name there.
  const build = spawnSync(process.execPath, ['scripts/tasks/build.mjs'], { cwd: root, stdio: ['ignore', 2, 2] })
  process.exitCode = build.status ?? 1
}
