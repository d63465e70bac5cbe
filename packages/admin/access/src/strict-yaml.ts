/** Reads the YAML files that grant access. Reading is strict, because an ignored key could widen a grant. */
import { KvError, nearest } from '@base-kv/base'
import { type Document, isPair, isScalar, type Scalar, visit } from 'yaml'
import { type ParsedYaml, parseYaml } from './parse-yaml.ts'

/** A key whose entries are all commented out has no value, which the failsafe schema reads as an empty string. */
export const isBlank = (value: unknown): boolean => value === undefined || value === null || value === ''

/** Describes the unquoted values that YAML reads as one item, although they were probably meant as something else. */
export function yamlWarnings(yaml: string, file: string): string[] {
  return scalarsOf(parseYaml(yaml, 'failsafe')).flatMap(({ type, key, source, line }) => {
    // A password hash contains commas.
    if (type !== 'PLAIN' || key === 'password') return []
    const at = `${file}:${line}:`
    if (source.includes('\n')) return `${at} several lines are read as one item; start each item with "- ", aligned`
    if (source.includes(',')) return `${at} "${source}" is one item; write [a, b] for several, or quote it if it is one`
    if (/^[\s\p{Cf}]|[\s\p{Cf}]$/u.test(source))
      return `${at} "${source}" starts or ends with an invisible character; remove it, or quote the value`
    return []
  })
}

interface WrittenScalar {
  readonly type: Scalar['type']
  /** The key that it is the value of. */
  readonly key: unknown
  /** As in the file, with its quotes and escapes. */
  readonly source: string
  readonly line: number
}

function scalarsOf({ document, text, positionAt }: ParsedYaml): WrittenScalar[] {
  const scalars: WrittenScalar[] = []
  visit(document, {
    Scalar(role, { type, range }, path) {
      const parent = path.at(-1)
      const key = role === 'value' && isPair(parent) && isScalar(parent.key) ? parent.key.value : undefined
      if (range) scalars.push({ type, key, source: text.slice(range[0], range[1]), line: positionAt(range[0]).line })
    },
  })
  return scalars
}

export type StrictYaml = ReturnType<typeof strictYaml>

/**
 * @param page the documentation for the default hint
 * @returns functions that throw KvError BadConfig naming `at`
 */
export function strictYaml(page: string) {
  const invalid = (at: string, problem: string, hint = `see ${page}`): KvError =>
    new KvError('BadConfig', `${at} ${problem}`, { hint })

  /** @param yaml decoded as UTF-8, with U+FFFD for invalid bytes; those are harmless only in a comment */
  function parse(yaml: string, file: string): Document {
    if (yaml.includes('\0')) throw invalid(file, 'is not UTF-8 text', 'it may be UTF-16; save it as UTF-8')
    const parsed = parseYaml(yaml, 'failsafe')
    const [error] = parsed.document.errors
    if (error) {
      const { offset, problem, hint } = parsed.explain(error)
      throw invalid(`${file}:${parsed.positionAt(offset).line}:`, problem, hint)
    }
    const garbled = scalarsOf(parsed).find(({ source }) => source.includes('\ufffd'))
    if (garbled) {
      throw invalid(`${file}:${garbled.line}:`, 'is not UTF-8 text', 'save the file as UTF-8, and retype any \ufffd')
    }
    return parsed.document
  }

  /**
   * Mappings become Maps.
   * @param maxAliasCount -1 for no limit
   */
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

  /** A mapping that may be blank. */
  const section: typeof mapping = (value, at, keys) => (isBlank(value) ? new Map() : mapping(value, at, keys))

  /** A sequence, a single item, or blank. */
  function list<T>(value: unknown, at: string, readItem: (item: unknown, at: string) => T): T[] {
    if (isBlank(value)) return []
    return Array.isArray(value) ? value.map((item, i) => readItem(item, `${at}[${i}]`)) : [readItem(value, at)]
  }

  function text(value: unknown, at: string, hint?: string): string {
    if (typeof value === 'string' && value !== '') return value
    throw invalid(at, 'must be a non-empty string', hint)
  }

  return { invalid, parse, contents, mapping, section, list, text }
}
