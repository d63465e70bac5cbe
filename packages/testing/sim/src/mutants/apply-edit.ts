import { assert } from '@base-kv/base'
import type { Edit } from './mutant.ts'

/**
 * Returns `source` with one edit of mutant `id` applied. Indentation and line breaks may differ from the edit's text.
 *
 * @throws unless the text occurs exactly once, so that an outdated mutant fails instead of testing nothing
 */
export function applyEdit(id: string, { file, find, replace }: Edit, source: string): string {
  const reformatted = new RegExp(
    find
      .trim()
      .replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')
      .replace(/\s+/g, '\\s+'),
  )
  const parts = source.split(source.includes(find) ? find : reformatted)
  assert(parts.length === 2, () => `mutant ${id}: '${find}' occurs ${parts.length - 1} times in ${file}, expected once`)
  return parts.join(replace)
}
