// @ts-check
import { existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { build } from 'esbuild'
import { root } from '../launch/root.mjs'
import { useClientAt } from './bundling.mjs'
import { reachableDeclarations } from './declarations.mjs'
import { bundleKeyCommands } from './key-commands.mjs'
import { ignoreUnlinkedSources } from './linked-sources.mjs'
import { commonJsFolders, commonJsLibraries, folderOf, libraries, shipped, workspaces } from './workspaces.mjs'

const dist = join(root, 'dist')
/** Source maps, compiler state, hidden files, and the bundles that only a clone runs. */
const OMITTED = /\.(?:map|tsbuildinfo|cjs)$|(?:^|\/)\./
const WORKSPACE_IMPORT = /(\b(?:from|import)\s*\(?\s*)(['"])@base-kv\/([\w-]+)(?:\/(internal))?\2/g
/** Node does not strip types under node_modules, so the TypeScript samples also ship compiled, as `base-kv/examples/NAME`. */
const EXAMPLES = {
  'leaders-at-home': 'examples/leaders-at-home/leaders-at-home.ts',
  'service-discovery': 'examples/service-discovery/discovery.ts',
  'work-queue': 'examples/work-queue/queue.ts',
}
/** @type {Set<string>} Absolute paths of the files that belong in dist/. */
const written = new Set()
/** @type {Map<string, string>} Every compiled declaration file, by its path in dist/. */
const declarations = new Map()

/**
 * Copies the compiled workspaces into dist/ and makes the imports between them relative, so that the root package needs no
 * `@base-kv/*` package from a registry. Each workspace keeps its layout, so paths relative to a module still resolve.
 *
 * @returns {Promise<void>}
 */
export async function assemble() {
  for (const folder of shipped) {
    // The storage package has no native/ until LevelDB has been compiled.
    const extras = (workspaces[folder]?.files ?? []).filter((name) => existsSync(join(root, 'packages', folder, name)))
    for (const entry of ['package.json', 'dist', ...extras]) copy(join(folder, entry))
  }
  writeDeclarations(Object.keys(libraries), dist)
  // TypeScript takes the module format of a declaration from the nearest package.json, so CommonJS needs its own copy.
  writeDeclarations(commonJsLibraries, join(dist, 'cjs'))
  write(join(root, 'packages/.npmignore'), ignoreUnlinkedSources())
  write(join(dist, 'cjs/package.json'), '{ "type": "commonjs" }\n')
  for (const name of commonJsLibraries) await bundleCommonJs(name)
  await compile({ entryPoints: EXAMPLES, outdir: join(dist, 'examples'), format: 'esm' })
  for (const { path, contents } of await bundleKeyCommands()) write(path, contents)
  for (const name of readdirSync(dist, { recursive: true, encoding: 'utf8' })) {
    const path = join(dist, name)
    // A hidden file may be the temporary file of a concurrent build.
    if (!written.has(path) && !/(?:^|\/)\./.test(name) && statSync(path).isFile()) rmSync(path)
  }
}

/**
 * @param {string[]} names of libraries
 * @param {string} folder receives the declarations that these libraries need
 */
function writeDeclarations(names, folder) {
  const entries = names.map((name) => join(folderOf(libraries[name] ?? name), 'dist/index.d.ts'))
  for (const [path, text] of reachableDeclarations(entries, declarations)) write(join(folder, path), text)
}

/** @param {string} name of a library */
async function bundleCommonJs(name) {
  const entry = join(dist, folderOf(libraries[name] ?? name), 'dist/index.js')
  // The test node finds its worker thread beside its ES module.
  const url = `require('node:url').pathToFileURL(require('node:path').join(__dirname, '${relative(join(dist, 'cjs'), entry)}'))`
  await compile({
    entryPoints: { [name]: entry },
    outdir: join(dist, 'cjs'),
    format: 'cjs',
    bundle: true,
    packages: 'external',
    ...(name === 'testing' && {
      define: { 'import.meta.url': 'moduleUrl' },
      banner: { js: `'use strict'\nconst moduleUrl = ${url}.href` },
    }),
    plugins: name === 'keyv' ? [useClientAt('./client.js')] : [],
  })
}

/** @param {import('esbuild').BuildOptions} options */
async function compile(options) {
  const common = { absWorkingDir: root, target: 'node26', tsconfigRaw: {} }
  const { outputFiles } = await build({ ...options, ...common, platform: 'node', logLevel: 'warning', write: false })
  for (const { path, contents } of outputFiles) write(path, contents)
}

/**
 * The examples of a clone import dist/ and may start during a build, so files are replaced atomically, and only if changed.
 *
 * @param {string} path
 * @param {string | Uint8Array} contents
 */
function write(path, contents) {
  written.add(path)
  if (existsSync(path) && readFileSync(path).equals(Buffer.from(contents))) return
  mkdirSync(dirname(path), { recursive: true })
  const temporary = join(dirname(path), `.${process.pid}`)
  writeFileSync(temporary, contents)
  renameSync(temporary, path)
}

/** @param {string} path of a file or directory, relative to packages/ */
function copy(path) {
  if (OMITTED.test(path)) return
  const source = join(root, 'packages', path)
  if (statSync(source).isDirectory()) {
    for (const name of readdirSync(source)) copy(join(path, name))
    return
  }
  const isLibrary = commonJsFolders.has(path.split('/', 2).join('/'))
  const bytes = readFileSync(source)
  if (isLibrary && path.endsWith('/package.json')) {
    // Lets a bundler drop unused modules, such as the server half of the rpc package.
    write(join(dist, path), JSON.stringify({ ...JSON.parse(bytes.toString()), sideEffects: false }, null, 2))
    return
  }
  if (path.endsWith('.d.ts')) declarations.set(path, relink(path, bytes.toString()))
  else write(join(dist, path), /\.m?js$/.test(path) ? relink(path, bytes.toString()) : bytes)
}

/**
 * @param {string} path of the module, relative to dist/
 * @param {string} text
 * @returns {string}
 */
function relink(path, text) {
  return text
    .replace(/^\/\/# sourceMappingURL=.*$/m, '')
    .replace(WORKSPACE_IMPORT, (_match, keyword, quote, name, entry = 'index') => {
      return `${keyword}${quote}${relative(dirname(path), join(folderOf(name), `dist/${entry}.js`))}${quote}`
    })
}
