// @ts-check
import { readdirSync } from 'node:fs'

/**
 * Names of the directories in `folder`, without stray files such as `.DS_Store`.
 *
 * @param {string} folder
 * @returns {string[]}
 */
export function subfolders(folder) {
  return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? [entry.name] : []))
}
