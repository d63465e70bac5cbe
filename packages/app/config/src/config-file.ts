/**
 * Parses a configuration file into values with their line and column. Checks only the YAML syntax and that keys are
 * known and unique; check-value.ts validates the values.
 */
import { readFileSync, statSync } from 'node:fs'
import { type Document, isMap, isScalar, type Node } from 'yaml'
import { parseYaml } from '@base-kv/access'
import { KvError, nearest } from '@base-kv/base'
import { expandYaml } from './expand-yaml.ts'
import { balancersFromYaml } from './given-balancers.ts'
import { configError, type Given, givenText, type Origin, originText } from './origin.ts'
import { type SettingSpec, NODE_PAGE } from './setting-spec.ts'
import { ignoredKeys } from './service-settings.ts'
import { yamlText } from './yaml-text.ts'

const FILE_BYTES_MAX = 1024 * 1024

type Warn = (message: string) => void

/** @throws KvError BadConfig */
export function readConfigFile(
  file: string,
  specs: readonly SettingSpec[],
  onWarning: Warn = () => {},
  page = NODE_PAGE,
): readonly Given[] {
  return parseConfig(file, normalizeSpaces(readText(file, page)), specs, onWarning)
}

/** Accepts the no-break spaces of text pasted from a web page. Values are not changed. */
const normalizeSpaces = (text: string): string =>
  text.replaceAll(/^[ \u00a0]*(?:(?:-|[\w.-]+:)[ \u00a0]+)?/gm, (prefix) => prefix.replaceAll('\u00a0', ' '))

function readText(file: string, page: string): string {
  try {
    const bytes = statSync(file).size
    if (bytes > FILE_BYTES_MAX) throw new Error(`it has ${bytes} bytes, the limit is ${FILE_BYTES_MAX}`)
    const content = readFileSync(file)
    // Without a byte order mark, UTF-16 can also be valid UTF-8.
    if (content.includes(0)) throw new Error('it is not UTF-8 text')
    return new TextDecoder('utf-8', { fatal: true }).decode(content)
  } catch (cause) {
    throw new KvError('BadConfig', `${file}: cannot be read: ${reason(cause)}`, {
      hint: `specify a readable UTF-8 YAML file; ${page} has an example`,
      cause,
    })
  }
}

function reason(thrown: unknown): string {
  const { code, message } = thrown as { code?: string; message?: string }
  if (code === 'ENOENT') return 'no such file'
  if (code === 'EACCES') return 'permission denied'
  if (code === 'EISDIR') return 'it is a directory'
  if (code === 'ERR_ENCODING_INVALID_ENCODED_DATA') return 'it is not UTF-8 text'
  return message ?? String(thrown)
}

function parseConfig(file: string, text: string, specs: readonly SettingSpec[], onWarning: Warn): readonly Given[] {
  const { document, positionAt, explain } = parseYaml(text)
  const at = (offset: number): Origin => ({ kind: 'file', file, ...positionAt(offset) })
  const [broken] = [...document.errors, ...document.warnings]
  if (broken) {
    const { offset, problem, hint } = explain(broken)
    throw configError(at(offset), problem, hint)
  }
  expandYaml(document, at)
  return new Walk(specs, document, at, onWarning).run()
}

class Walk {
  readonly #document: Document.Parsed
  readonly #at: (offset: number) => Origin
  readonly #onWarning: Warn
  readonly #leaves = new Map<string, SettingSpec>()
  readonly #sections = new Map<string, string[]>()
  readonly #given = new Map<string, Given & { readonly spelled: string }>()

  constructor(
    specs: readonly SettingSpec[],
    document: Document.Parsed,
    at: (offset: number) => Origin,
    onWarning: Warn,
  ) {
    this.#onWarning = onWarning
    this.#document = document
    this.#at = at
    for (const spec of specs) {
      for (const key of [spec.key, ...(spec.aliases ?? [])]) {
        this.#leaves.set(key, spec)
        for (let dot = key.lastIndexOf('.'), end = key.length; dot >= 0;) {
          const section = key.slice(0, dot)
          const names = this.#sections.get(section) ?? []
          const name = key.slice(dot + 1, end)
          if (!names.includes(name)) this.#sections.set(section, [...names, name])
          end = dot
          dot = section.lastIndexOf('.')
        }
      }
    }
  }

  run(): readonly Given[] {
    const root = this.#document.contents
    if (root !== null && !(isScalar(root) && root.value === null)) this.#section('', root)
    return [...this.#given.values()]
  }

  #section(path: string, target: Node | null): void {
    if (target === null || (isScalar(target) && target.value === null)) return
    if (!isMap(target)) {
      const names = path === '' ? [...this.#topLevel()] : (this.#sections.get(path) ?? [])
      throw configError(
        this.#at(target.range?.[0] ?? 0),
        `${path === '' ? 'the file' : path} is ${givenText(target.toJS(this.#document))}; allowed: a section with ${names.join(', ')}`,
        'write one "name: value" per line, indented below its section',
      )
    }
    for (const { key, value } of target.items as { key: Node; value: Node | null }[]) {
      const name = isScalar(key) ? String(key.value) : givenText(key.toJS(this.#document))
      // As in Compose files, top-level `x-` keys only hold anchors.
      if (path === '' && name.startsWith('x-')) continue
      const child = path === '' ? name : `${path}.${name}`
      const origin = this.#at(key.range?.[0] ?? 0)
      const spec = this.#leaves.get(child)
      if (spec && !(path === '' && name.includes('.'))) this.#leaf(spec, child, value, origin)
      else if (this.#sections.has(child)) this.#section(child, value)
      else if (ignoredKeys.has(child))
        this.#onWarning(`${originText(origin)}${child} is ignored; ${ignoredKeys.get(child)}`)
      else throw this.#unknown(path, name, child, origin)
    }
  }

  #leaf(spec: SettingSpec, spelled: string, target: Node | null, keyOrigin: Origin): void {
    const origin = target?.range ? this.#at(target.range[0]) : keyOrigin
    const earlier = this.#given.get(spec.key)
    if (earlier) {
      throw configError(keyOrigin, `${spelled} and ${earlier.spelled} are the same key`, `keep ${spec.key} only`)
    }
    this.#given.set(spec.key, { key: spec.key, value: target && this.#value(spec, target), origin, spelled })
  }

  #value({ type: { kind } }: SettingSpec, node: Node): unknown {
    if (kind === 'balancers') {
      return balancersFromYaml(node, { document: this.#document, at: (part) => this.#at(part.range?.[0] ?? 0) })
    }
    if (!isMap(node))
      return kind === 'text' || kind === 'path' ? yamlText(node, this.#document) : node.toJS(this.#document)
    if (kind !== 'texts') return '{…}'
    return Object.fromEntries(
      node.items.map(({ key, value }) => [givenName(yamlText(key, this.#document)), yamlText(value, this.#document)]),
    )
  }

  #unknown(path: string, name: string, child: string, origin: Origin): KvError {
    if (this.#leaves.has(child)) {
      const section = child.slice(0, child.lastIndexOf('.'))
      const leaf = child.slice(child.lastIndexOf('.') + 1)
      return configError(origin, `unknown key "${name}"`, `write "${section}:" and, indented below it, "${leaf}: ..."`)
    }
    const known = [...this.#leaves.keys(), ...this.#sections.keys()]
    // A long section name must not make different settings look alike.
    const mistyped = nearest(child, known, Math.max(2, Math.floor(name.length / 3)))
    // A name put under the wrong section is as likely as a mistyped one.
    const meant = mistyped ?? known.find((key) => key.endsWith(`.${name}`)) ?? nearestLast(name, known)
    const siblings = path === '' ? [...this.#topLevel()] : (this.#sections.get(path) ?? [])
    return configError(
      origin,
      `unknown key "${child}"`,
      meant
        ? `did you mean "${meant}"?`
        : `remove it, or use a key that is known ${path === '' ? 'here' : `below ${path}`}: ${siblings.join(', ')}`,
    )
  }

  #topLevel(): ReadonlySet<string> {
    return new Set([...this.#leaves.keys()].map((key) => key.split('.')[0] as string))
  }
}

const givenName = (key: unknown): string => (typeof key === 'string' ? key : givenText(key))

/** Compares only the last segment of each key. */
function nearestLast(name: string, known: readonly string[]): string | undefined {
  const last = nearest(
    name,
    known.map((key) => key.slice(key.lastIndexOf('.') + 1)),
  )
  return last === undefined ? undefined : known.find((key) => key === last || key.endsWith(`.${last}`))
}
