/** Reads the YAML files that grant access. Reading is strict, because an ignored key could widen a grant. */
import { KvError, nearest } from '@base-kv/base/internal'
import { type Document, LineCounter, parseDocument } from 'yaml'

/** @param page the documentation for the default hint @returns functions that throw KvError BadConfig naming `at` */
export function strictYaml(page: string) {
  const invalid = (at: string, problem: string, hint = `see ${page}`): KvError =>
    new KvError('BadConfig', `${at} ${problem}`, { hint })

  function parse(yaml: string, file: string): Document {
    const lineCounter = new LineCounter()
    // With the failsafe schema every scalar is a string, so the name or prefix 007 stays "007".
    const document = parseDocument(yaml, { schema: 'failsafe', prettyErrors: false, lineCounter })
    const [error] = document.errors
    if (error) throw invalid(`${file}:${lineCounter.linePos(error.pos[0]).line}:`, error.message)
    return document
  }

  /** Mappings become Maps. @param maxAliasCount -1 for no limit */
  function contents(document: Document, file: string, maxAliasCount = 100): unknown {
    try {
      return document.toJS({ mapAsMap: true, maxAliasCount })
    } catch (thrown) {
      throw invalid(`${file}:`, (thrown as Error).message)
    }
  }

  function mapping(value: unknown, at: string, keys?: readonly string[]): ReadonlyMap<string, unknown> {
    if (!(value instanceof Map)) throw invalid(at, 'must be a mapping')
    for (const key of value.keys()) {
      if (typeof key !== 'string') throw invalid(at, 'has a key that is not text')
      if (keys === undefined || keys.includes(key)) continue
      const meant = nearest(key, keys)
      throw invalid(at, `has the unknown key "${key}"`, meant ? `did you mean "${meant}"?` : `use ${keys.join(', ')}`)
    }
    return value
  }

  function text(value: unknown, at: string, hint?: string): string {
    if (typeof value === 'string' && value !== '') return value
    throw invalid(at, 'must be a non-empty string', hint)
  }

  return { invalid, parse, contents, mapping, text }
}
