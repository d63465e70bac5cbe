import { join } from 'node:path'
import { root } from './cli.ts'
import type { UserProject } from './installation.ts'

/** To be installed in the project: the repository's TypeScript no longer has node10 resolution. */
export const TYPESCRIPT_5 = 'typescript@5.9.3'

interface Resolution {
  readonly resolution: string
  readonly module: string
  /** They decide whether a file is CommonJS or an ES module. */
  readonly extensions: readonly string[]
}

export const RESOLUTIONS: Resolution[] = [
  { resolution: 'node10', module: 'commonjs', extensions: ['ts'] },
  { resolution: 'node16', module: 'node16', extensions: ['cts', 'mts'] },
  { resolution: 'nodenext', module: 'nodenext', extensions: ['cts', 'mts'] },
  { resolution: 'bundler', module: 'esnext', extensions: ['ts'] },
]

/** Type-checks `source` and the declarations that it imports. @returns the compiler's messages */
export function compileErrors(
  project: UserProject,
  { resolution, module, extensions }: Resolution,
  source: string,
): Promise<string> {
  const files = extensions.map((extension) => `${resolution}.${extension}`)
  for (const file of files) project.write(file, source)
  const tsc = join(resolution === 'node10' ? project.path : root, 'node_modules/typescript/bin/tsc')
  const options = `--strict --noEmit --target es2022 --lib es2022 --types node --module ${module} --moduleResolution ${resolution}`
  // TypeScript 5 is several times slower, and the other resolutions check the same declarations.
  const skip = resolution === 'node10' ? '--skipLibCheck' : '--skipDefaultLibCheck'
  return project.run(process.execPath, [tsc, ...options.split(' '), skip, ...files]).catch(String)
}
