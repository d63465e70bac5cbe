// @ts-check
import { existsSync, readFileSync, rmSync } from 'node:fs'

/** @param {string} version */
function rank(version) {
  const [major = 0, minor = 0] = version.split('.').map(Number)
  return 1000 * major + minor
}

/**
 * Exits unless `engines` in package.json admits this Node.js; npm only warns. The modules that load before this check must
 * also load on older versions.
 *
 * @returns {void}
 */
export function refuseUnsupportedNode() {
  /** @type {string} */
  const supported = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')).engines.node
  const lowest = supported.replace(/^>=|\.0$/g, '')
  const { node } = process.versions
  if (rank(node) >= rank(lowest)) return
  leaveNodeOfEarlierRelease()
  console.error(`error LAUNCH: base-kv does not run on Node.js ${node}; use Node.js ${lowest} or later`)
  process.exit(1)
}

/**
 * A clone of release 0.7.0 or earlier installed a Node.js of its own, which npm scripts find before the user's.
 *
 * @returns {void} unless it has replaced this process with the Node.js that runs npm
 */
function leaveNodeOfEarlierRelease() {
  const link = new URL('../../node_modules/.bin/node', import.meta.url)
  const { npm_node_execpath: ofNpm } = process.env
  if (!ofNpm || !existsSync(link)) return
  rmSync(link)
  process.execve?.(ofNpm, [ofNpm, ...process.argv.slice(1)], process.env)
}
