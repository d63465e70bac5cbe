// @ts-check
import { commonJsLibraries, folderOf, libraries, shipped, workspaces } from './workspaces.mjs'

/**
 * The fields of the root package.json that follow from architecture.json.
 *
 * @param {Record<string, string>} versions of third-party packages, by name
 * @returns {Record<string, unknown>}
 */
export function derivedFields(versions) {
  const specs = [...shipped].flatMap((folder) => workspaces[folder] ?? [])
  const dependencies = specs.flatMap(({ npm = [] }) => npm).sort((a, b) => a.localeCompare(b, 'en'))
  const peers = specs.flatMap((spec) => Object.entries(spec.peers ?? {}))
  const names = Object.keys(libraries)
  const client = entryPoint('client')
  return {
    exports: {
      '.': client,
      ...Object.fromEntries(names.map((name) => [`./${name}`, entryPoint(name)])),
      './examples/*': './dist/examples/*.js',
      './proto/*': './proto/*',
      './package.json': './package.json',
    },
    // For TypeScript's node10 resolution, which ignores `exports`.
    types: client.types,
    typesVersions: { '*': Object.fromEntries(names.map((name) => [name, [entryPoint(name).types]])) },
    // A dependency that is also a peer has the peer's range, so that npm uses the project's own version.
    dependencies: Object.fromEntries(dependencies.map((name) => [name, new Map(peers).get(name) ?? versions[name]])),
    ...(peers.length > 0 && {
      peerDependencies: Object.fromEntries(peers),
      // Only the users of an adapter need its peer.
      peerDependenciesMeta: Object.fromEntries(peers.map(([name]) => [name, { optional: true }])),
    }),
  }
}

/**
 * @param {string} name the NAME of `base-kv/NAME`
 * @returns {{ require?: Record<string, string>, types: string, default: string }} its conditions, in order of precedence
 */
function entryPoint(name) {
  const index = `${folderOf(libraries[name] ?? name)}/dist/index`
  const module = { types: `./dist/${index}.d.ts`, default: `./dist/${index}.js` }
  if (!commonJsLibraries.includes(name)) return module
  // Where Node can require() an ES module, `module-sync` gives `require` and `import` one copy, and so one KvError class.
  const require = { types: `./dist/cjs/${index}.d.ts`, 'module-sync': module.default, default: `./dist/cjs/${name}.js` }
  return { require, ...module }
}
