// @ts-check
import { dirname, join } from 'node:path'

const RELATIVE_IMPORT = /(?<=\b(?:from |import[ (])['"])\.[^'"]+(?=\.[jt]s['"])/g

/**
 * Selects the declaration files that the entry points import, directly or indirectly. `exports` hides all others.
 *
 * @param {string[]} entries paths
 * @param {ReadonlyMap<string, string>} declarations contents by path
 * @returns {Map<string, string>} contents by path
 */
export function reachableDeclarations(entries, declarations) {
  const reached = new Map()
  const paths = new Set(entries)
  for (const path of paths) {
    const text = declarations.get(path)
    if (text === undefined) throw new Error(`${path} is imported, but was not compiled`)
    reached.set(path, text)
    for (const [module] of text.matchAll(RELATIVE_IMPORT)) paths.add(join(dirname(path), `${module}.d.ts`))
  }
  return reached
}
