#!/usr/bin/env node
// The `base-kv` command. A clone installs and builds on demand; an installed package runs as it was packed.
import { existsSync } from 'node:fs'
import { refuseWindows } from '../scripts/launch/platform.mjs'

refuseWindows()
const args = process.argv.slice(2)
if (existsSync(new URL('../scripts/launch/launch.mjs', import.meta.url))) {
  const { launch } = await import('../scripts/launch/launch.mjs')
  await launch('base-kv', args)
} else {
  const { refuseUnsupportedNode } = await import('../scripts/launch/node-version.mjs')
  refuseUnsupportedNode()
  const { runInstalled } = await import('../scripts/launch/installed.mjs')
  await runInstalled(args)
}
