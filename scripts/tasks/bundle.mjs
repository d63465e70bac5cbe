// Makes one file of a program and all that it needs.
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises'
import { dirname, join, relative } from 'node:path'
import { build } from 'esbuild'
import { root } from '../launch/root.mjs'

/** The program `base-kv`: a node would else look for, read and link more than a thousand modules, half the work of its start. */
const program = { entry: 'packages/app/cli/src/main.ts', file: join(root, 'packages/app/cli/dist/base-kv.cjs') }
/** The simulator: what is called across modules costs more than what is called within one. */
const simulator = {
  entry: 'packages/testing/sim/src/one-file.ts',
  file: join(root, 'packages/testing/sim/dist/sim.cjs'),
  // It runs whether or not anything was built.
  conditions: ['source'],
}

export const bundle = program.file
export const simulatorFile = simulator.file

/** Throws when the sources cannot be read as TypeScript; esbuild has said then why. Types are not looked at. */
export const writeBundle = () => write(program)
export const writeSimulator = () => write(simulator)

// Native code is loaded from where it is installed.
const external = ['level']

async function write({ entry, file, conditions = [] }) {
  const { outputFiles } = await build({
    write: false,
    entryPoints: [join(root, entry)],
    outfile: file,
    bundle: true,
    platform: 'node',
    target: 'node26',
    conditions,
    // Not an ES module: as one it would load each of Node's modules with all that they only load when asked for.
    format: 'cjs',
    external,
    // Less to read and to parse at each start. Functions keep their names; with `NODE_OPTIONS=--enable-source-maps` a stack tells the
    // lines of the sources.
    minifyWhitespace: true,
    minifySyntax: true,
    sourcemap: 'linked',
    sourcesContent: false,
    legalComments: 'none',
    logLevel: 'warning',
    banner: { js: pathsOfSources },
    plugins: [filesBesideSources(file)],
  })
  // A node that starts during a build must not load half a file.
  await mkdir(dirname(file), { recursive: true })
  for (const { path, contents } of outputFiles) {
    const draft = join(dirname(path), `.draft-${process.pid}`)
    await writeFile(draft, contents)
    await rename(draft, path)
  }
}

export const pathsOfSources = `const sourcePath = (path) => require('node:path').join(__dirname, path)
const urlOf = (path) => require('node:url').pathToFileURL(path).href`

/** What a module reads beside itself, such as a schema, it still finds where its source is. */
export const filesBesideSources = (file) => ({
  name: 'files-beside-sources',
  setup({ onLoad }) {
    onLoad({ filter: /\.(?:[cm]?js|ts)$/ }, async ({ path }) => {
      const text = await readFile(path, 'utf8')
      if (!/\b(?:import\.meta\.url|__dirname|__filename)\b/.test(text)) return
      const at = (target) => `sourcePath(${JSON.stringify(relative(dirname(file), target))})`
      const contents = text
        .replace(/\bimport\.meta\.url\b/g, `urlOf(${at(path)})`)
        .replace(/\b__filename\b/g, at(path))
        .replace(/\b__dirname\b/g, at(dirname(path)))
      return { contents, loader: path.endsWith('.ts') ? 'ts' : 'js' }
    })
  },
})
