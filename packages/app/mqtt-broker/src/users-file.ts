/** The users file. Parsing is strict, because an ignored key could widen access. */
import { strictYaml } from '@base-kv/access/internal'
import { checkFilter, passingTopicLimits } from '@base-kv/topics/internal'
import { type Document, isMap } from 'yaml'
import { isPasswordHash } from './password-hash.ts'
import { PAGE } from './schema.ts'
import { type Account, type User, Users } from './users.ts'

const { invalid, parse: parseText, contents, mapping, text } = strictYaml(PAGE)

const ACCOUNT_KEYS = ['publish', 'subscribe', 'clientIds']
const CREATE_HINT = `write YAML with the key "users", or use \`base-kv mqtt add-user\`; see ${PAGE}`

/** @param file for error messages @throws KvError BadConfig */
export function parseUsers(yaml: string, file: string): Users {
  const root = contents(parse(yaml, file), file, -1)
  if (!(root instanceof Map)) throw invalid(file, describeNonMapping(yaml, root), CREATE_HINT)
  const top = mapping(root, file, ['users', 'anonymous'])
  const users = new Map<string, User>()
  for (const [name, entry] of top.has('users') ? mapping(top.get('users'), `${file}: users`) : []) {
    const at = `${file}: users.${name}`
    if (name === '') throw invalid(`${file}: users`, 'has an empty user name')
    const given = mapping(entry, at, ['password', ...ACCOUNT_KEYS])
    users.set(name, { ...account(given, at), passwordHash: passwordHash(given.get('password'), `${at}.password`) })
  }
  const at = `${file}: anonymous`
  return new Users(users, top.has('anonymous') ? account(mapping(top.get('anonymous'), at, ACCOUNT_KEYS), at) : null)
}

export interface UserChange {
  readonly name: string
  readonly passwordHash: string
  /** A list that is undefined stays as it is. */
  readonly publish?: readonly string[] | undefined
  readonly subscribe?: readonly string[] | undefined
  readonly clientIds?: readonly string[] | undefined
}

/** Adds or updates a user, and keeps comments. @returns the new text @throws KvError BadConfig */
export function withUser(yaml: string, file: string, { name, passwordHash: password, ...lists }: UserChange): string {
  const document = parse(yaml, file)
  if (document.contents !== null) parseUsers(yaml, file)
  const users = document.get('users')
  if (isMap(users)) users.flow = false
  if (isMap(users) && users.has(name) && !isMap(users.get(name))) {
    throw invalid(
      `${file}: users.${name}`,
      'is an alias',
      'edit the file, with a hash from `base-kv mqtt hash-password`',
    )
  }
  document.setIn(['users', name, 'password'], password)
  for (const [key, list] of Object.entries(lists)) {
    if (list) document.setIn(['users', name, key], document.createNode(list, { flow: true }))
  }
  const changed = document.toString({ lineWidth: 0, flowCollectionPadding: false })
  parseUsers(changed, file)
  return changed
}

function describeNonMapping(yaml: string, root: unknown): string {
  if (root === null || root === '') return 'is empty'
  return /^[^:\n]+:\$[67]\$/m.test(yaml) ? 'is a Mosquitto password file, which is not supported' : 'must be a mapping'
}

function parse(yaml: string, file: string): Document {
  if (yaml.includes('\0')) throw invalid(file, 'is not UTF-8 text', 'save it as UTF-8')
  return parseText(yaml, file)
}

function account(given: ReadonlyMap<string, unknown>, at: string): Account {
  const list = (key: string, read: (value: unknown, at: string) => string): string[] | null =>
    given.has(key) ? [given.get(key)].flat().map((item, i) => read(item, `${at}.${key}[${i}]`)) : null
  return {
    publish: list('publish', filter) ?? [],
    subscribe: list('subscribe', filter) ?? [],
    clientIds: list('clientIds', clientIdPattern),
  }
}

function filter(value: unknown, at: string): string {
  const given = text(value, at, 'write a filter that starts with # in quotes')
  const refusal = checkFilter(given, passingTopicLimits)
  if (refusal) throw invalid(`${at}:`, refusal.message, refusal.hint)
  if (/^\$o?shared?\//.test(given)) {
    throw invalid(at, 'names a shared subscription', 'list the filter without $share/GROUP/; it applies to every group')
  }
  if (given.split('/').some((level) => /%[uc]/.test(level) && level.length > 2)) {
    throw invalid(at, 'has %u or %c within a level', 'a placeholder must be a whole level, as in devices/%u/#')
  }
  if (/\$\{(username|clientid)\}/i.test(given)) {
    throw invalid(at, 'has an unknown placeholder', 'write %u for the user name and %c for the client ID')
  }
  return given
}

function clientIdPattern(value: unknown, at: string): string {
  const given = text(value, at)
  if (/^[^*]+\*?$/.test(given)) return given
  throw invalid(at, 'must be a client ID, or a prefix followed by *', 'omit clientIds to allow every unlisted ID')
}

function passwordHash(value: unknown, at: string): string {
  // The value is not quoted: it may be a password pasted by mistake.
  if (typeof value === 'string' && isPasswordHash(value)) return value
  throw invalid(at, 'is not a password hash', 'use `base-kv mqtt add-user` or `base-kv mqtt hash-password`')
}
