#!/usr/bin/env node
// The `base-kv` command. A clone installs and builds on demand; an installed package runs as it was packed.
import { existsSync } from 'node:fs'
import { refuseUnsupportedNode } from '../scripts/launch/node-version.mjs'
import { refuseWindows } from '../scripts/launch/platform.mjs'

refuseWindows()
refuseUnsupportedNode()
const args = process.argv.slice(2)
if (existsSync(new URL('../scripts/launch/launch.mjs', import.meta.url))) {
  const { launch } = await import('../scripts/launch/launch.mjs')
  await launch('base-kv', args)
} else {
  const { runInstalled } = await import('../scripts/launch/installed.mjs')
  await runInstalled(args)
}
