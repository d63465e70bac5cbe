/** The files of `base-kv-client`, the package that contains only the client library and its Keyv adapter. */
import { readFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { root } from '../launch/root.mjs'
import { bundleClient, bundleKeyv } from './client-bundle.ts'

/** Contents by path. */
type Files = Map<string, string>

const NAME = 'base-kv-client'
/** Installed instead of bundled, because the declarations import it. */
const DEPENDENCY = 'protobufjs'
const TYPES_ENTRY = 'base-kv/client/dist/index'
const KEYV_TYPES_ENTRY = 'adapters/keyv/dist/index'
/** The path in the package of each page of the repository. */
const PAGES = new Map([
  ['packages/base-kv/client/README.md', 'README.md'],
  ...['client', 'data-api', 'errors', 'keyv', 'limits'].map((name) => [`docs/${name}.md`, `docs/${name}.md`] as const),
])

const read = (...path: string[]): string => readFileSync(join(root, ...path), 'utf8')

/** Reads dist/, which must be up to date. */
export async function clientPackage(): Promise<Files> {
  const { code, licenses } = await bundleClient([DEPENDENCY])
  return new Map([
    ['package.json', `${JSON.stringify(manifest(), null, 2)}\n`],
    ['LICENSE', read('LICENSE')],
    ['THIRD-PARTY-LICENSES', licenses],
    ['index.js', code],
    ['index.d.ts', `export * from './types/${TYPES_ENTRY}.js'\n`],
    // `import` and `require` share one copy of the code, and so one KvError class.
    ['index.mjs', "export * from './index.js'\n"],
    ['index.d.mts', "export * from './index.js'\n"],
    ['keyv.js', await bundleKeyv('./index.js')],
    ['keyv.d.ts', `export * from './types/${KEYV_TYPES_ENTRY}.js'\n`],
    ['keyv.mjs', "export * from './keyv.js'\n"],
    ['keyv.d.mts', "export * from './keyv.js'\n"],
    ...declarations(),
    ...[...PAGES].map(([source, target]) => [target, page(source, target)] as const),
  ])
}

function manifest(): object {
  const { version, license, engines, dependencies, peerDependencies } = JSON.parse(read('package.json')) as {
    version: string
    license: string
    engines: object
    dependencies: Record<string, string>
    peerDependencies: Record<string, string>
  }
  const entry = { import: './index.mjs', default: './index.js' }
  return {
    name: NAME,
    version,
    private: true,
    description: 'The Node.js client for base-kv',
    license,
    type: 'commonjs',
    engines,
    main: './index.js',
    // `./client` lets the package be installed under the name `base-kv`, in place of the full one.
    exports: {
      '.': entry,
      './client': entry,
      './keyv': { import: './keyv.mjs', default: './keyv.js' },
      './package.json': './package.json',
    },
    typesVersions: { '*': { client: ['./index.d.ts'], keyv: ['./keyv.d.ts'] } },
    dependencies: { [DEPENDENCY]: dependencies[DEPENDENCY] },
    peerDependencies: { keyv: peerDependencies.keyv },
    peerDependenciesMeta: { keyv: { optional: true } },
  }
}

const RELATIVE_IMPORT = /(?<=\b(?:from |import\()['"])\.[^'"]+(?=\.[jt]s['"])/g
const RE_EXPORT = /^export .* from '(\.[^']+)\.ts';\n/gm

/** The declaration files that the entry points import, directly or indirectly. */
function declarations(): Files {
  const files: Files = new Map()
  const source = (module: string): string => read('dist/cjs', `${module}.d.ts`)
  const modules = new Set([TYPES_ENTRY, KEYV_TYPES_ENTRY])
  for (const module of modules) {
    const resolved = (path: string): string => join(dirname(module), path)
    // The index of the rpc package also exports helpers with grpc-js types, which are not installed and not needed.
    const text = source(module).replace(RE_EXPORT, (line, path: string) =>
      source(resolved(path)).includes("from '@grpc/") ? '' : line,
    )
    files.set(`types/${module}.d.ts`, text)
    for (const [path] of text.matchAll(RELATIVE_IMPORT)) modules.add(resolved(path))
  }
  return files
}

/** Adapts a page's imports and links to this package. A link to a file of the full package becomes plain text. */
function page(source: string, target: string): string {
  return read(source)
    .replace(/^# @base-kv\/client$/m, `# ${NAME}`)
    .replace(/(?<=from |require\()'base-kv\/client'/g, `'${NAME}'`)
    .replace(/(?<=from )'base-kv\/keyv'/g, `'${NAME}/keyv'`)
    .replace(/\[([^\]]+)\]\((?!https?:)([^)#]+)(#[^)]*)?\)/g, (_link, text: string, path: string, anchor = '') => {
      const linked = PAGES.get(join(dirname(source), path))
      return linked === undefined ? text : `[${text}](${relative(dirname(target), linked)}${anchor})`
    })
}
