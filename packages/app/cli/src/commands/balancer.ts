/** balancer list, state, enable, disable, rules, plan, log: what the admin API tells and takes. */
import { KvError } from '@base-kv/base'
import { shortStore } from '@base-kv/client'
import { callAdmin } from '../call-admin.ts'
import type { ClientFlags } from '../client-options.ts'
import { parseFormat, print } from '../output/print.ts'
import { type Cell, table } from '../output/table.ts'
import { fetchStores } from './inspect.ts'

interface Named {
  readonly className: string
  readonly shortName: string
  readonly rules: readonly { readonly key: string; readonly default: number; readonly allowed: string }[]
}

interface State {
  readonly disable: boolean
  readonly loadRules: Readonly<Record<string, number>>
  readonly hlc: string
  readonly suspended?: string
}

type States = Readonly<Record<string, Readonly<Record<string, State>>>>

export interface CommandJson {
  readonly kind: string
  readonly store: string
  readonly range: string
  readonly voters?: readonly string[]
  readonly learners?: readonly string[]
  readonly target?: string
  readonly key?: string
  readonly right?: { readonly range: string }
}

interface Plan {
  readonly landscape: readonly { readonly id: string; readonly node: string }[]
  readonly commands: readonly { readonly balancer: string; readonly reason: string; readonly command: CommandJson }[]
  readonly idle: readonly { readonly balancer: string; readonly reason: string }[]
}

interface Decided {
  readonly at: string
  readonly store: string
  readonly balancer: string
  readonly what: string
  readonly reason: string
  readonly command: CommandJson | null
}

export const fetchNamed = (flags: ClientFlags) => callAdmin<Named[]>(flags, { path: '/store/balancers' })

const stateOf = (flags: ClientFlags, name: string) =>
  callAdmin<States>(flags, { path: '/store/balancer', query: { balancer_factory_class: name } })

export async function list(flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const named = await fetchNamed(flags)
  const all = await Promise.all(
    named.map(async (one) => ({ ...one, stores: (await stateOf(flags, one.className))[one.className] ?? {} })),
  )
  await print(format, {
    json: all,
    table: () =>
      table(
        ['BALANCER', 'STATE', 'RULES', 'CLASS'],
        all.map(({ shortName, className, stores }) => [
          shortName,
          stateWords(Object.values(stores)),
          rulesText(Object.values(stores)[0]?.loadRules ?? {}),
          className,
        ]),
      ),
    raw: () => all.map(({ shortName }) => `${shortName}\n`).join(''),
  })
}

function stateWords(states: readonly State[]): string {
  const enabled = states.filter(({ disable }) => !disable).length
  if (states.length === 0) return 'unknown'
  const suspended = states.filter((one) => one.suspended !== undefined).length
  if (suspended > 0) return `suspended on ${suspended} of ${states.length}`
  return enabled === states.length
    ? 'enabled'
    : enabled === 0
      ? 'disabled'
      : `enabled on ${enabled} of ${states.length}`
}

const rulesText = (rules: Readonly<Record<string, number>>): string =>
  Object.entries(rules)
    .map(([key, value]) => `${key}=${value}`)
    .join(' ')

/** @param name undefined: all */
export async function state(name: string | undefined, flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const names = name === undefined ? (await fetchNamed(flags)).map(({ className }) => className) : [name]
  const answers = await Promise.all(names.map((one) => stateOf(flags, one)))
  const states: States = Object.assign({}, ...answers)
  // In the order of the nodes' names.
  const [nodes, shown] = await Promise.all([nodeNames(flags), shownNames(flags)])
  const rows = Object.entries(states).flatMap(([className, stores]) =>
    [...nodes].flatMap(([store, node]): Cell[][] => {
      const { [store]: said } = stores
      if (!said) return []
      const runs = said.disable ? 'disabled' : said.suspended === undefined ? 'enabled' : `suspended: ${said.suspended}`
      return [[shown(className), node, shortStore(store), runs, rulesText(said.loadRules)]]
    }),
  )
  await print(format, {
    json: states,
    table: () => table(['BALANCER', 'NODE', 'STORE', 'STATE', 'RULES'], rows),
    raw: () => rows.map((row) => `${row.join('\t')}\n`).join(''),
  })
}

export async function turn(word: 'enable' | 'disable', name: string, flags: ClientFlags): Promise<void> {
  await change(flags, name, { method: 'PUT', path: `/store/balancer/${word}` }, `${name} is ${word}d on every store`)
}

const RULES = '/store/balancer/rules'

export async function rulesGet(name: string, flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const rules = await callAdmin<Record<string, number>>(flags, { path: RULES, query: { balancer_factory_class: name } })
  await print(format, {
    json: rules,
    table: () => table(['RULE', 'VALUE'], Object.entries(rules)),
    raw: () => `${rulesText(rules)}\n`,
  })
}

/** @param given each `rule=number`, or a JSON object of them */
export async function rulesSet(name: string, given: readonly string[], flags: ClientFlags): Promise<void> {
  const body = Object.fromEntries(given.flatMap(parseRules))
  await change(flags, name, { method: 'PUT', path: RULES, body }, `${name}: ${rulesText(body)}`)
}

/** @throws KvError BadRequest */
export function parseRules(text: string): [string, number][] {
  const [, key, value] = /^([^={]+)=(.+)$/.exec(text) ?? []
  if (key !== undefined && Number.isFinite(Number(value))) return [[key, Number(value)]]
  try {
    // What the values are is the node's to judge.
    if (text.startsWith('{')) return Object.entries(JSON.parse(text) as Record<string, number>)
  } catch {
    // It only began like JSON.
  }
  throw new KvError('BadRequest', `"${text}" is not a valid rule`, { hint: 'use name=value, such as votersPerRange=5' })
}

/** @param given names of rules; none: all */
export async function rulesUnset(name: string, given: readonly string[], flags: ClientFlags): Promise<void> {
  const done = `${name}: ${given.join(', ') || 'all rules'} reset to the configured values`
  if (given.length === 0) return change(flags, name, { method: 'DELETE', path: RULES }, done)
  const body = Object.fromEntries(given.map((rule) => [rule, null]))
  await change(flags, name, { method: 'PUT', path: RULES, body }, done)
}

async function change(
  flags: ClientFlags,
  name: string,
  call: Parameters<typeof callAdmin>[1],
  done: string,
): Promise<void> {
  const format = parseFormat(flags.output)
  const json = await callAdmin(flags, { ...call, query: { balancer_factory_class: name } })
  await print(format, { json, table: () => `${done}\n`, raw: () => '' })
}

export async function plan(flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const json = await callAdmin<Plan>(flags, { path: '/store/balancer/plan' })
  const nodes = new Map(json.landscape.map(({ id, node }) => [id, node]))
  const shown = await shownNames(flags)
  const rows = [
    ...json.commands.map(({ balancer, reason, command }) => [
      shown(balancer),
      commandText(command, nodes),
      withNames(reason, nodes),
    ]),
    ...json.idle.map(({ balancer, reason }) => [shown(balancer), undefined, withNames(reason, nodes)]),
  ]
  await print(format, {
    json,
    table: () => table(['BALANCER', 'MOVE', 'WHY'], rows),
    raw: () => json.commands.map(({ command }) => `${commandText(command, nodes)}\n`).join(''),
  })
}

export async function log(flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const json = await callAdmin<Decided[]>(flags, { path: '/store/balancer/log' })
  const [nodes, shown] = await Promise.all([nodeNames(flags), shownNames(flags)])
  const rows = json.map(({ at, store, balancer, what, reason, command }): Cell[] => [
    at.slice(0, -1).replace('T', ' '),
    nodes.get(store) ?? shortStore(store),
    shown(balancer),
    what,
    command && commandText(command, nodes),
    withNames(reason, nodes),
  ])
  await print(format, {
    json,
    table: () => table(['UTC', 'NODE', 'BALANCER', 'WHAT', 'MOVE', 'WHY'], rows),
    raw: () => rows.map((row) => `${row.join('\t')}\n`).join(''),
  })
}

export function commandText(command: CommandJson, nodes: ReadonlyMap<string, string>): string {
  const { kind, range, voters = [], learners = [], target = '', key, right } = command
  const names = (stores: readonly string[]) => stores.map((store) => nodes.get(store) ?? shortStore(store)).join(',')
  switch (kind) {
    case 'changeReplicas':
      return `replicas of ${range}: ${names(voters)}${learners.length > 0 ? ` learners ${names(learners)}` : ''}`
    case 'transferLeader':
      return `leader of ${range}: ${names([target])}`
    case 'split':
      return `split ${range} at ${key}`
    default:
      return `merge ${range} with ${right?.range}`
  }
}

const STORE_ID = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g

/** People know nodes, not ids of stores. */
export const withNames = (reason: string, nodes: ReadonlyMap<string, string>): string =>
  reason.replaceAll(STORE_ID, (id) => nodes.get(id) ?? shortStore(id))

/** By class name what people type; of one that nobody can name the last part, without what all of them end with. */
async function shownNames(flags: ClientFlags): Promise<(className: string) => string> {
  const short = new Map((await fetchNamed(flags)).map(({ className, shortName }) => [className, shortName]))
  const lastPart = (name: string) => name.slice(name.lastIndexOf('.') + 1).replace(/(Balancer)?Factory$/, '')
  return (className) => short.get(className) ?? lastPart(className)
}

export async function nodeNames(flags: ClientFlags): Promise<ReadonlyMap<string, string>> {
  return new Map((await fetchStores(flags)).map(({ store, node }) => [store, node]))
}
