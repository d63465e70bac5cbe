// @ts-check
import { folderOf, libraries, shipped, workspaces } from './workspaces.mjs'

/**
 * The fields of the root package.json that follow from architecture.json.
 *
 * @param {Record<string, string>} versions of third-party packages, by name
 * @returns {Record<string, object>}
 */
export function derivedFields(versions) {
  const specs = [...shipped].flatMap((folder) => workspaces[folder] ?? [])
  const dependencies = specs.flatMap(({ npm = [] }) => npm).sort((a, b) => a.localeCompare(b, 'en'))
  const optional = specs.flatMap((spec) => spec.optional ?? [])
  const peers = specs.flatMap((spec) => Object.entries(spec.peers ?? {}))
  const entryPoints = Object.entries(libraries).map(([name, workspace]) => {
    const index = `./dist/${folderOf(workspace)}/dist/index`
    return [`./${name}`, { types: `${index}.d.ts`, default: `${index}.js` }]
  })
  return {
    exports: { ...Object.fromEntries(entryPoints), './proto/*': './proto/*', './package.json': './package.json' },
    dependencies: Object.fromEntries(dependencies.map((name) => [name, versions[name]])),
    optionalDependencies: Object.fromEntries(optional.map((name) => [name, versions[name]])),
    ...(peers.length > 0 && {
      peerDependencies: Object.fromEntries(peers),
      // Only the users of an adapter need its peer.
      peerDependenciesMeta: Object.fromEntries(peers.map(([name]) => [name, { optional: true }])),
    }),
  }
}
