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

/**
 * Compiles a program that uses every export of the release, and every public member of its non-generic classes and interfaces.
 * @param entryPoints the packages' `dist/index.js`, relative to a checkout @returns one line per name that is missing
 */
export function missingTypes(release: string, entryPoints: readonly string[]): string[] {
  const lines = entryPoints.flatMap((path, at) => {
    const dist = join(release, dirname(path))
    const declarations = globSync(join(dist, '**/*.d.ts')).map((file) => readFileSync(file, 'utf8'))
    const withMembers = captures(declarations.join('\n'), /^export (?:declare |abstract )*(?:class|interface) (\w+) /gm)
    return [...new Set(exportedNames(join(dist, 'index.d.ts')))].flatMap((name) => [
      `import type { ${name} as ${name}_${at} } from '${join(root, path)}'`,
      ...(withMembers.includes(name)
        ? [`null! as Exclude<keyof import('${join(release, path)}').${name}, keyof ${name}_${at}> satisfies never`]
        : []),
    ])
  })
  using folder = temporaryFolder()
  writeFileSync(join(folder.path, 'uses.mts'), lines.map((line) => `${line};\n`).join(''))
  const tsc = [
    join(root, 'node_modules/typescript/bin/tsc'),
    '--noEmit',
    '--skipLibCheck',
    '--module',
    'nodenext',
    'uses.mts',
  ]
  const { status, stdout, stderr } = spawnSync(process.execPath, tsc, { cwd: folder.path, encoding: 'utf8' })
  if (status === 0) return []
  return (stdout + stderr)
    .replace(/^uses\.mts\((\d+),\d+\)/gm, (_, line: string) => lines[Number(line) - 1]!)
    .trim()
    .split('\n')
}
