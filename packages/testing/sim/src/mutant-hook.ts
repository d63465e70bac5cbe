import { readFileSync } from 'node:fs'
import { registerHooks } from 'node:module'
import { fileURLToPath } from 'node:url'
import { applyEdit } from './mutants/apply-edit.ts'
import type { Edit } from './mutants/mutant.ts'

/**
 * Patches a known bug into the sources as this process loads them, so that production code needs no switch. Call it before
 * they are imported. Each text to replace must occur exactly once, so that an outdated mutant fails instead of passing
 * silently.
 */
export function installMutant(mutant: { readonly id: string; readonly edits: readonly Edit[] }): void {
  const sources = new Map<string, string>()
  for (const edit of mutant.edits) {
    const url = new URL(edit.file, import.meta.resolve(`@base-kv/${edit.package ?? 'raft'}`)).href
    sources.set(url, applyEdit(mutant.id, edit, sources.get(url) ?? readFileSync(fileURLToPath(url), 'utf8')))
  }
  registerHooks({
    load(url, context, nextLoad) {
      const source = sources.get(url)
      return source === undefined ? nextLoad(url, context) : { format: 'module-typescript', shortCircuit: true, source }
    },
  })
}
