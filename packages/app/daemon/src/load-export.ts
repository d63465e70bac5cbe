/**
 * What stands behind `npm:<package>#<export>` in a configuration. The package is looked for from the file's folder upwards,
 * as an import there would find it: so `npm install` beside the file is all that it takes.
 */
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { resolve } from 'import-meta-resolve'

const NAME = /^npm:((?:@[^/#]+\/)?[^/#]+(?:\/[^#]+)?)#([\w$]+)$/

export const isPackageExport = (name: string): boolean => name.startsWith('npm:')

/** @throws Error that says what is missing */
export async function loadExport(name: string, folder: string): Promise<unknown> {
  const [, specifier, exported] = NAME.exec(name) ?? []
  if (specifier === undefined || exported === undefined) throw new Error('expected npm:<package>#<export>')
  const parentURL = pathToFileURL(join(folder, 'node.yaml')).href
  const module = (await import(resolve(specifier, parentURL))) as Record<string, unknown>
  if (Object.hasOwn(module, exported)) return module[exported]
  throw new Error(`the package exports ${Object.keys(module).join(', ') || 'nothing'}, not ${exported}`)
}
