/** The users file. Parsing is strict, because an ignored key could widen access. */
import { isDeepStrictEqual } from 'node:util'
import { Identities, isBlank, strictYaml, yamlWarnings } from '@base-kv/access'
import { KvError } from '@base-kv/base'
import { checkFilter, passingTopicLimits } from '@base-kv/topics'
import { type Document, isMap, isScalar, type Node } from 'yaml'
import { isPasswordHash } from './password-hash.ts'
import { PAGE } from './schema.ts'
import { type Account, type TopicRules, type User, Users } from './users.ts'

const reader = strictYaml(PAGE)
const { invalid, parse, contents, mapping, section, list, text } = reader

const ACCOUNT_KEYS = ['publish', 'subscribe', 'deny', 'clientIds']
const QUOTE_HINT = 'write a filter that starts with # in quotes'
const EDIT_HINT = 'edit the file; `base-kv mqtt hash-password` prints a hash'
const CREATE_HINT = `write YAML with the key "users", or use \`base-kv mqtt add-user NAME --users FILE\`; see ${PAGE}`

/**
 * @param file for error messages
 * @throws KvError BadConfig
 */
export function parseUsers(yaml: string, file: string): Users {
  const root = contents(parse(yaml, file), file, -1)
  if (!(root instanceof Map)) throw invalid(file, describeNonMapping(yaml, root), CREATE_HINT)
  // YAML reads this # as a comment, which would leave the list empty.
  const unquoted = /^[ \t]*(publish|subscribe|deny):[ \t]+#[ \t]*$/m.exec(yaml)
  if (unquoted) throw invalid(`${file}:`, `"${unquoted[1]}: #" must be a non-empty string or a list`, QUOTE_HINT)
  const top = mapping(root, file, ['users', 'anonymous', 'issuers'])
  const identities = new Identities<User>(top.get('issuers'), file, reader)
  const users = new Map<string, User>()
  for (const [name, entry] of section(top.get('users'), `${file}: users`)) {
    const at = `${file}: users.${name}`
    if (name === '') throw invalid(`${file}: users`, 'has an empty user name')
    const given = mapping(entry, at, ['password', 'certificates', 'jwt', ...ACCOUNT_KEYS])
    const hasPassword = given.has('password') || !(given.has('certificates') || given.has('jwt'))
    const hash = hasPassword ? passwordHash(given.get('password'), `${at}.password`) : undefined
    const user = { ...account(given, at), passwordHash: hash }
    users.set(name, user)
    identities.add(name, user, given, at)
  }
  const at = `${file}: anonymous`
  // Commenting out what anonymous clients may do must not leave them able to connect and take over sessions.
  const anonymous = top.get('anonymous')
  return new Users(users, isBlank(anonymous) ? null : account(mapping(anonymous, at, ACCOUNT_KEYS), at), identities)
}

/**
 * Describes what is valid, but probably not meant.
 * @param users the result of `parseUsers` for this text
 */
export function usersWarnings(yaml: string, file: string, users: Users = parseUsers(yaml, file)): string[] {
  const accounts = [...users.byName].map(([name, user]): [string, Account | null] => [`users.${name}`, user])
  const lockedOut = [...accounts, ['anonymous', users.anonymous] as const]
    .filter(([, one]) => one?.clientIds?.length === 0)
    .map(([at]) => `${file}: ${at}.clientIds is empty, so no client can connect; omit it to allow every unlisted ID`)
  return [...yamlWarnings(yaml, file), ...(users.identities?.warnings ?? []), ...lockedOut]
}

export interface UserChange {
  readonly name: string
  readonly passwordHash: string
  /** A list that is undefined stays as it is. */
  readonly publish?: readonly string[] | undefined
  readonly subscribe?: readonly string[] | undefined
  readonly clientIds?: readonly string[] | undefined
}

/**
 * Adds or updates a user, and keeps comments.
 * @returns the new text
 * @throws KvError BadConfig
 */
export function withUser(yaml: string, file: string, { name, passwordHash: password, ...lists }: UserChange): string {
  return editUser(yaml, file, name, (document) => {
    if (isScalar(document.get('users', true))) replace(document, ['users'], document.createNode({}))
    const users = document.get('users')
    if (isMap(users)) users.flow = false
    if (isMap(users) && users.has(name) && !isMap(users.get(name))) {
      throw invalid(`${file}: users.${name}`, 'is an alias', EDIT_HINT)
    }
    if (document.hasIn(['users', name]) && !document.hasIn(['users', name, 'password']))
      throw invalid(`${file}: users.${name}`, 'logs in without a password', EDIT_HINT)
    document.setIn(['users', name, 'password'], password)
    for (const [key, items] of Object.entries(lists)) {
      if (items) replace(document, ['users', name, key], document.createNode(items, { flow: true }))
    }
  })
}

/**
 * @returns the new text
 * @throws KvError BadConfig, NotFound
 */
export function withoutUser(yaml: string, file: string, name: string): string {
  if (!parseUsers(yaml, file).byName.has(name)) {
    throw new KvError('NotFound', `${file} has no user "${name}"`, { hint: 'names are case-sensitive' })
  }
  return editUser(yaml, file, name, (document) => void document.deleteIn(['users', name]))
}

/** Refuses an edit that would also change another account, or the bytes of a comment. */
function editUser(yaml: string, file: string, name: string, edit: (document: Document) => void): string {
  const document = parse(yaml, file)
  if (yaml.includes('\ufffd')) throw invalid(file, 'has a comment that is not UTF-8 text', 'save the file as UTF-8')
  const others = ({ byName, anonymous }: Users) => [anonymous, [...byName].filter(([other]) => other !== name)]
  const before = document.contents === null ? new Users(new Map(), null) : parseUsers(yaml, file)
  const shared = () => invalid(`${file}: users.${name}`, 'has an anchor that another account refers to', EDIT_HINT)
  edit(document)
  let changed: string
  try {
    changed = document.toString({ lineWidth: 0, flowCollectionPadding: false })
  } catch {
    // Only an alias without its anchor cannot be written.
    throw shared()
  }
  if (!isDeepStrictEqual(others(parseUsers(changed, file)), others(before))) throw shared()
  return yaml.includes('\r\n') ? changed.replaceAll('\n', '\r\n') : changed
}

/** Keeps the entries that were commented out under a blank key. */
function replace(document: Document, path: readonly string[], node: Node): void {
  const old = document.getIn(path, true)
  if (isScalar(old) && isBlank(old.value)) node.commentBefore = old.comment ?? old.commentBefore ?? null
  document.setIn(path, node)
}

function describeNonMapping(yaml: string, root: unknown): string {
  if (root === null || root === '') return 'is empty'
  return /^[^:\n]+:\$[67]\$/m.test(yaml) ? 'is a Mosquitto password file, which is not supported' : 'must be a mapping'
}

const topicRules = (given: ReadonlyMap<string, unknown>, at: string): TopicRules => ({
  publish: list(given.get('publish'), `${at}.publish`, filter),
  subscribe: list(given.get('subscribe'), `${at}.subscribe`, filter),
})

function account(given: ReadonlyMap<string, unknown>, at: string): Account {
  return {
    ...topicRules(given, at),
    deny: topicRules(section(given.get('deny'), `${at}.deny`, ['publish', 'subscribe']), `${at}.deny`),
    // A blank list allows no ID. Only omitting the key allows the unlisted ones.
    clientIds: given.has('clientIds') ? list(given.get('clientIds'), `${at}.clientIds`, clientIdPattern) : null,
  }
}

function filter(value: unknown, at: string): string {
  const given = text(value, at, QUOTE_HINT)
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
  throw invalid(
    at,
    'is not a password hash',
    'use `base-kv mqtt add-user NAME --users FILE` or `base-kv mqtt hash-password`',
  )
}
