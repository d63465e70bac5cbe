// @ts-check
import { readFileSync } from 'node:fs'

/**
 * Exits unless `engines` in package.json admits this Node.js; npm only warns. Releases before 20.15, 21.x, 22.0 and 22.1
 * lack `zlib.crc32`, and 22.7 encodes some strings as Latin-1 when asked for UTF-8, which would corrupt keys and values.
 *
 * @returns {void}
 */
export function refuseUnsupportedNode() {
  /** @type {string} */
  const supported = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')).engines.node
  const { node } = process.versions
  if (supported.split(' || ').some((range) => range.split(' ').every((bound) => satisfies(node, bound)))) return
  console.error(`error LAUNCH: base-kv does not run on Node.js ${node}; use Node.js ${supported}`)
  process.exit(1)
}

/**
 * @param {string} version
 * @param {string} bound `>=x.y.z`, `<x.y.z` or `^x.y.z`
 * @returns {boolean}
 */
function satisfies(version, bound) {
  const limit = bound.replace(/^\D+/, '')
  const isAtLeast = rank(version) >= rank(limit)
  if (bound.startsWith('^')) return isAtLeast && parseInt(version) === parseInt(limit)
  return bound.startsWith('<') ? !isAtLeast : isAtLeast
}

/**
 * @param {string} version
 * @returns {number} a number that orders versions
 */
function rank(version) {
  return version.split('.', 3).reduce((sum, part) => sum * 1000 + parseInt(part), 0)
}
