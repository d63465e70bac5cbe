/** Compares the type declarations of a release's packages with the working tree's. */
import { spawnSync } from 'node:child_process'
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { root } from './cli.ts'
import { temporaryFolder } from './temporary-folder.ts'

const captures = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map((match) => match[1]!)

/** The names of the values and types that a declaration file exports. */
function exportedNames(file: string): string[] {
  const text = readFileSync(file, 'utf8')
  return [
    ...captures(text, /^export (?:declare |abstract )*(?:class|const|enum|function|interface|type) (\w+)/gm),
    ...captures(text, /^export (?:type )?\{([^}]*)\}/gm).flatMap((list) => captures(list, /(\w+)\s*(?:,|$)/g)),
    ...captures(text, /^export (?:type )?\* from '(\..*)\.[jt]s'/gm).flatMap((path) =>
      exportedNames(join(dirname(file), `${path}.d.ts`)),
    ),
  ]
}

/** Statements that compile only if each export of one package is compatible. `id` makes their names unique. */
function comparisons(release: string, today: string, path: string, id: number): string[] {
  const dist = join(release, dirname(path))
  const declarations = globSync(join(dist, '**/*.d.ts')).map((file) => readFileSync(file, 'utf8'))
  const types = new Map(
    [
      ...declarations
        .join('\n')
        .matchAll(/^export (?:declare |abstract )*(?:class|interface|type) (\w+)(?:<([^>]*)>)?/gm),
    ].map(([, name, parameters]) => [name!, parameters ? `<${parameters.split(',').map(() => 'any')}>` : '']),
  )
  const classes = new Set(captures(declarations.join('\n'), /^export (?:declare |abstract )*class (\w+)/gm))
  const names = [...new Set(exportedNames(join(dist, 'index.d.ts')))]
  const [old, current] = [`old${id}`, `current${id}`]
  const typesOf = (module: string): string =>
    `{ ${names.flatMap((name) => (types.has(name) ? `${name}: ${module}.${name}${types.get(name)}` : []))} }`
  return [
    `import * as ${old} from '${join(release, path)}'`,
    `import * as ${current} from '${join(today, path)}'`,
    `null! as ReassignmentBreaks<typeof ${old}, ${typesOf(old)}, typeof ${current}, ${typesOf(current)}> satisfies never`,
    ...names.flatMap((name) => {
      const type = `${name}${types.get(name)}`
      return [
        `import type { ${name} as ${name}_${id} } from '${join(today, path)}'`,
        `null! as ValueBreaks<typeof ${old}, typeof ${current}, '${name}'> satisfies never`,
        ...(types.has(name) ? [`null! as Breaks<${old}.${type}, ${current}.${type}, '${name}'> satisfies never`] : []),
        ...(classes.has(name)
          ? [`null! as OverrideBreaks<${old}.${type}, ${current}.${type}, '${name}'> satisfies never`]
          : []),
      ]
    }),
  ]
}

/**
 * Compares every export of the release with today's: members, results and arguments, also of returned and generic types.
 * @param entryPoints the packages' `dist/index.js`, relative to a checkout
 * @param today another checkout to compare with
 * @returns one line per difference, such as `new History(#1).usage is now required`, or per other compiler error
 */
export function typeBreaks(release: string, entryPoints: readonly string[], today = root): string[] {
  const lines = [
    `import type { Breaks, OverrideBreaks, ReassignmentBreaks, ValueBreaks } from '${join(root, 'test/harness/type-breaks.mjs')}'`,
    ...entryPoints.flatMap((path, id) => comparisons(release, today, path, id)),
  ]
  using folder = temporaryFolder()
  writeFileSync(join(folder.path, 'uses.mts'), lines.map((line) => `${line};\n`).join(''))
  const compilerOptions = {
    noEmit: true,
    skipLibCheck: true,
    strict: true,
    noErrorTruncation: true,
    module: 'nodenext',
    typeRoots: [join(root, 'node_modules/@types')],
    types: ['node'],
    // aedes is a peer dependency, so a program keeps its own version when it upgrades base-kv.
    paths: { aedes: [join(root, 'node_modules/aedes-1.2/aedes.d.ts')] },
  }
  writeFileSync(join(folder.path, 'tsconfig.json'), JSON.stringify({ compilerOptions, files: ['uses.mts'] }))
  const tsc = [join(root, 'node_modules/typescript/bin/tsc')]
  const { status, stdout, stderr } = spawnSync(process.execPath, tsc, { cwd: folder.path, encoding: 'utf8' })
  if (status === 0) return []
  const errors = (stdout + stderr).trim().split(/\n(?! )/)
  const differences = errors.flatMap((error) => {
    const paths = captures(error, /["`]<(.*?)>["`]/g)
    return paths.length > 0
      ? paths
      : error.replace(/^uses\.mts\((\d+),\d+\)/, (_, line: string) => lines[Number(line) - 1]!)
  })
  return [...new Set(differences)]
}
