// @ts-check
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { root } from '../launch/root.mjs'
import { folderOf, shipped, workspaces } from './workspaces.mjs'

const dist = join(root, 'dist')
/** Source maps, compiler state, hidden files, and the bundles that only a clone runs. */
const OMITTED = /\.(?:map|tsbuildinfo|cjs)$|(?:^|\/)\./
const WORKSPACE_IMPORT = /(\b(?:from|import)\s*\(?\s*)(['"])@base-kv\/([\w-]+)\2/g

/**
 * Copies the compiled workspaces into dist/ and makes the imports between them relative, so that the root package needs no
 * `@base-kv/*` package from a registry. Each workspace keeps its layout, so paths relative to a module still resolve.
 *
 * @returns {void}
 */
export function assemble() {
  rmSync(dist, { recursive: true, force: true })
  for (const folder of shipped) {
    for (const entry of ['package.json', 'dist', ...(workspaces[folder]?.files ?? [])]) copy(join(folder, entry))
  }
}

/** @param {string} path of a file or directory, relative to packages/ */
function copy(path) {
  if (OMITTED.test(path)) return
  const source = join(root, 'packages', path)
  if (statSync(source).isDirectory()) {
    for (const name of readdirSync(source)) copy(join(path, name))
    return
  }
  const bytes = readFileSync(source)
  mkdirSync(join(dist, dirname(path)), { recursive: true })
  writeFileSync(join(dist, path), /\.(?:m?js|d\.ts)$/.test(path) ? relink(path, bytes.toString()) : bytes)
}

/**
 * @param {string} path of the module, relative to dist/
 * @param {string} text
 * @returns {string}
 */
function relink(path, text) {
  return text.replace(/^\/\/# sourceMappingURL=.*$/m, '').replace(WORKSPACE_IMPORT, (_match, keyword, quote, name) => {
    return `${keyword}${quote}${relative(dirname(path), join(folderOf(name), 'dist/index.js'))}${quote}`
  })
}
