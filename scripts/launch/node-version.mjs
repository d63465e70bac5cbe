// @ts-check
import { readFileSync } from 'node:fs'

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
  console.error(`error LAUNCH: base-kv does not run on Node.js ${node}; use Node.js ${lowest} or later`)
  process.exit(1)
}
