// The architecture table (architecture.json) is the one source of who may import whom. From it come every package's
// package.json dependencies and tsconfig references, so that a wrong-way import does not compile.
//   node scripts/arch.mjs            compare, exit 1 on a difference
//   node scripts/arch.mjs --write    rewrite the files
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { subfolders } from './launch/subfolders.mjs'
import { derivedFields } from './package/root-manifest.mjs'

const root = join(dirname(fileURLToPath(import.meta.url)), '..')
const write = process.argv.includes('--write')
const { packages } = JSON.parse(readFileSync(join(root, 'architecture.json'), 'utf8'))
const versions = JSON.parse(readFileSync(join(root, 'scripts/npm-versions.json'), 'utf8'))
const { version } = JSON.parse(readFileSync(join(root, 'lerna.json'), 'utf8'))
const folderOf = new Map(Object.keys(packages).map((folder) => [folder.split('/')[1], folder]))
const differences = []

function put(path, text) {
  const old = existsSync(path) ? readFileSync(path, 'utf8') : ''
  if (old === text) return
  if (!write) {
    differences.push(relative(root, path))
    return
  }
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, text)
}
const json = (value) => JSON.stringify(value, null, 2) + '\n'

/** @param {string} name @returns {[string, string]} */
function pinned(name) {
  if (!versions[name]) throw new Error(`scripts/npm-versions.json has no version for ${name}`)
  return [name, versions[name]]
}

/** @param {string} entry @param {string} file */
const exported = (entry, file) => [
  entry,
  { source: `./src/${file}.ts`, types: `./dist/${file}.d.ts`, default: `./dist/${file}.js` },
]

/** @param {string} dir */
const hasUnitTests = (dir) =>
  existsSync(join(dir, 'test')) &&
  readdirSync(join(dir, 'test'), { recursive: true }).some((file) => /(?<!\.long)\.test\.ts$/.test(file))

const references = []
for (const [folder, spec] of Object.entries(packages)) {
  const dir = join(root, 'packages', folder)
  const name = folder.split('/')[1]
  const dependencies = Object.fromEntries([
    ...spec.imports.map((other) => {
      if (!folderOf.has(other)) throw new Error(`architecture.json: ${folder} imports unknown package ${other}`)
      return [`@base-kv/${other}`, version]
    }),
    ...(spec.npm ?? []).map((name) => (spec.peers?.[name] ? [name, spec.peers[name]] : pinned(name))),
  ])
  const unusedPeers = Object.keys(spec.peers ?? {}).filter((peer) => !(peer in dependencies))
  put(
    join(dir, 'package.json'),
    json({
      name: `@base-kv/${name}`,
      version,
      private: true,
      description: spec.about,
      license: 'Apache-2.0',
      type: 'module',
      exports: Object.fromEntries([
        exported('.', 'index'),
        ...Object.entries(spec.entries ?? {}).map(([entry, file]) => exported(`./${entry}`, file)),
      ]),
      files: ['dist', '!dist/**/*.{cjs,map,tsbuildinfo}', '!dist/.compiled', ...(spec.files ?? [])],
      scripts: hasUnitTests(dir)
        ? { test: `cd ../../.. && jest --selectProjects=unit --testPathPatterns=/packages/${folder}/test/` }
        : undefined,
      // Without it, Jest stops at this manifest when it looks for a configuration.
      jest: hasUnitTests(dir) ? '../../../jest.config.mjs' : undefined,
      dependencies,
      peerDependencies: spec.peers,
      // npm would install a required peer, even one that the package does not load.
      peerDependenciesMeta:
        unusedPeers.length > 0 ? Object.fromEntries(unusedPeers.map((peer) => [peer, { optional: true }])) : undefined,
    }),
  )
  const own = spec.imports.map((other) => ({ path: relative(dir, join(root, 'packages', folderOf.get(other))) }))
  put(
    join(dir, 'tsconfig.json'),
    json({
      extends: relative(dir, join(root, 'tsconfig.base.json')),
      compilerOptions: {
        rootDir: 'src',
        outDir: 'dist',
        tsBuildInfoFile: 'dist/tsconfig.tsbuildinfo',
        ...(spec.pure ? { types: [] } : {}),
        ...(spec.browser ? { lib: ['es2026', 'dom'], types: [], jsx: 'react-jsx', jsxImportSource: 'preact' } : {}),
      },
      include: ['src'],
      references: own,
    }),
  )
  references.push({ path: `packages/${folder}` })
}
const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
put(join(root, 'package.json'), json({ ...manifest, version, ...derivedFields(versions) }))
put(join(root, 'tsconfig.json'), json({ files: [], references: [...references, { path: 'tsconfig.test.json' }] }))
put(
  join(root, 'tsconfig.test.json'),
  json({
    extends: './tsconfig.base.json',
    compilerOptions: {
      noEmit: true,
      // The project gives editors and the linter the types of tests. Only source is type-checked.
      noCheck: true,
      rewriteRelativeImportExtensions: false,
      composite: true,
      tsBuildInfoFile: 'node_modules/.cache/tsconfig.test.tsbuildinfo',
    },
    include: ['packages/*/*/test', 'test'],
    references,
  }),
)
// The linter's rules for pure packages hold for exactly the packages that the table calls pure.
const rules = JSON.parse(readFileSync(join(root, '.oxlintrc.json'), 'utf8'))
const pureRules = rules.overrides.find((override) => 'eslint/no-restricted-globals' in override.rules)
pureRules.files = Object.keys(packages)
  .filter((folder) => packages[folder].pure)
  .map((folder) => `packages/${folder}/src/**`)
put(join(root, '.oxlintrc.json'), json(rules))
// npm links a workspace when it installs; a package that came since is linked here.
const links = join(root, 'node_modules/@base-kv')
for (const folder of existsSync(links) ? Object.keys(packages) : []) {
  const link = join(links, folder.split('/')[1])
  if (existsSync(link)) continue
  if (write) symlinkSync(join('../../packages', folder), link)
  else differences.push(relative(root, link))
}
for (const group of subfolders(join(root, 'packages'))) {
  for (const name of subfolders(join(root, 'packages', group))) {
    // In an updated clone, a package that has moved leaves its build output behind.
    if (!packages[`${group}/${name}`] && existsSync(join(root, 'packages', group, name, 'src')))
      differences.push(`packages/${group}/${name} is not in architecture.json`)
  }
}
if (differences.length > 0) {
  console.error(`architecture.json and these files differ; run \`npm run arch\`:\n  ${differences.join('\n  ')}`)
  process.exit(1)
}
