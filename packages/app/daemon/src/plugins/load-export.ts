/**
 * Loads `npm:<package>#<export>`. The package is resolved like an import from the configuration file's directory, so
 * `npm install` there is sufficient.
 */
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { resolve } from 'import-meta-resolve'

const NAME = /^npm:((?:@[^/#]+\/)?[^/#]+(?:\/[^#]+)?)#([\w$]+)$/

/** @throws Error that names the missing package or export */
export async function loadExport(name: string, folder: string): Promise<unknown> {
  const [, specifier, exported] = NAME.exec(name) ?? []
  if (specifier === undefined || exported === undefined) throw new Error('expected npm:<package>#<export>')
  const parentURL = pathToFileURL(join(folder, 'node.yaml')).href
  const module = (await import(resolve(specifier, parentURL))) as Record<string, unknown>
  if (Object.hasOwn(module, exported)) return module[exported]
  throw new Error(`the package exports ${Object.keys(module).join(', ') || 'nothing'}, not ${exported}`)
}
