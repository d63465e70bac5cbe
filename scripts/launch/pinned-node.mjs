import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { LaunchError } from './launch-error.mjs'
import { usesMusl } from './libc.mjs'
import { root } from './root.mjs'

/** The Node that everything runs on: the locked binary of this platform, else the running one when it is new enough. */
export function pinnedNode() {
  const path = lockedBinary()
  if (path && existsSync(path)) return path
  if (isNewEnough()) return process.execPath
  refuseWithoutNode()
  throw new LaunchError(`${path} is missing`, 'delete node_modules and try again, or run this with Node.js 24 or newer')
}

/**
 * Needs no installation, so that it can spare the user a useless download.
 *
 * @returns {void}
 * @throws {LaunchError} if no locked binary fits this platform, and the running Node.js is too old to stand in for it
 */
export function refuseWithoutNode() {
  if (isNewEnough() || lockedBinary()) return
  const platform = `${process.platform}-${process.arch}${usesMusl() ? ' with musl' : ''}`
  throw new LaunchError(
    `there is no locked Node.js binary for ${platform}, and Node.js ${process.versions.node} is too old`,
    'run this with Node.js 24 or newer',
  )
}

/** @returns {string | null} where npm installs the binary that runs on this platform; null if none does */
export function lockedBinary() {
  if (usesMusl()) return null
  const { optionalDependencies } = JSON.parse(readFileSync(join(root, 'scripts/runtime/package.json'), 'utf8'))
  const name = Object.keys(optionalDependencies).find((one) => one.endsWith(`-${process.platform}-${process.arch}`))
  return name ? join(root, 'node_modules', name, 'bin/node') : null
}

/** @returns {boolean} */
const isNewEnough = () => parseInt(process.versions.node) >= 24
