/** balancer list, state, enable, disable, rules, plan and log, through the admin API. */
import { toKvError } from '@base-kv/base'
import { shortStore } from '@base-kv/health'
import { ZONES_RULE } from '@base-kv/runtime/internal'
import { callAdmin, type Read } from '../call-admin.ts'
import type { ClientFlags } from '../client-options.ts'
import { printWarning } from '../output/print-warning.ts'
import { isTable, parseFormat, print } from '../output/print.ts'
import { type Cell, table } from '../output/table.ts'
import { distinctRules, parseRules } from '../parse-rules.ts'
import { asTyped } from '../program-name.ts'
import { Names, nodeNames } from './balancer-names.ts'
import {
  type BalancerState as State,
  rulesText,
  ruleValueText,
  stateRulesText,
  whyInactive,
} from './balancer-rules-text.ts'

type States = Read['/store/balancer']

/** The admin API does not list this balancer, because it has no state or rules that a command could change. */
const ALWAYS_ON = {
  shortName: 'unreachable-replica',
  className: 'org.apache.bifromq.basekv.balance.UnreachableReplicaRemovalBalancerFactory',
}

export const fetchNamed = (flags: ClientFlags) => callAdmin(flags, { path: '/store/balancers' })

const stateOf = (flags: ClientFlags, name: string) =>
  callAdmin(flags, { path: '/store/balancer', query: { balancer_factory_class: name, details: '' } })

/** Fetches the balancer's states. They only annotate the output, so a failure is not an error. */
async function statesIfKnown(flags: ClientFlags, name: string): Promise<State[]> {
  const states = await stateOf(flags, name).catch((): States => ({}))
  return Object.values(states).flatMap((stores) => Object.values(stores))
}

export async function list(flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const named = await fetchNamed(flags)
  const all = await Promise.all(
    named.map(async (one) => ({ ...one, stores: (await stateOf(flags, one.className))[one.className] ?? {} })),
  )
  await print(format, {
    json: all,
    table: (screen) =>
      table(
        ['BALANCER', 'STATE', 'RULES', 'CLASS'],
        [
          [ALWAYS_ON.shortName, 'always on', undefined, ALWAYS_ON.className],
          ...all.map(({ shortName, className, stores }) => [
            shortName,
            stateWords(Object.values(stores)),
            [...new Set(Object.values(stores).map((one) => stateRulesText(one, format) || '-'))].join(' | '),
            className,
          ]),
        ],
        { screen, optional: ['CLASS'] },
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
    ? enabledWords(states)
    : enabled === 0
      ? 'disabled'
      : `enabled on ${enabled} of ${states.length}`
}

function enabledWords(states: readonly State[]): string {
  const winners = new Set(states.flatMap(({ conflicts = [] }) => conflicts.map(({ winnerName }) => winnerName)))
  return winners.size === 0 ? 'enabled' : `enabled, yields to ${[...winners].join(', ')}`
}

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
      const runs = said.disable
        ? 'disabled'
        : said.suspended === undefined
          ? enabledWords([said])
          : `suspended: ${said.suspended}`
      return [[shown(className), node, shortStore(store), runs, stateRulesText(said, format)]]
    }),
  )
  await print(format, {
    json: states,
    table: (screen) => table(['BALANCER', 'NODE', 'STORE', 'STATE', 'RULES'], rows, { screen, optional: ['STORE'] }),
    raw: () => rows.map((row) => `${row.join('\t')}\n`).join(''),
  })
}

export async function turn(word: 'enable' | 'disable', name: string, flags: ClientFlags): Promise<void> {
  const call = { method: 'PUT', path: `/store/balancer/${word}` } as const
  const remarks = word === 'enable' ? () => precedenceRemarks(flags, name) : undefined
  await change(flags, name, call, `${name} is ${word}d on every store`, remarks)
}

/** A custom balancer has no lasting effect where an enabled balancer with a higher priority wants the opposite. */
async function precedenceRemarks(flags: ClientFlags, name: string): Promise<string[]> {
  const named = await fetchNamed(flags).catch(() => [])
  const rank = named.findIndex(({ className, shortName }) => name === className || name === shortName)
  if (!named[rank]?.custom) return []
  const higher = await Promise.all(
    named.slice(0, rank).map(async ({ className, shortName }) => {
      const states = await statesIfKnown(flags, className)
      return states.some(({ disable }) => !disable) ? [shortName] : []
    }),
  )
  if (higher.flat().length === 0) return []
  return [
    `these enabled balancers take precedence over it: ${higher.flat().join(', ')}`,
    asTyped('moves that they undo are suppressed; `base-kv status` reports such conflicts'),
  ]
}

const RULES = '/store/balancer/rules'

export async function rulesGet(name: string, flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const rules = await callAdmin(flags, { path: RULES, query: { balancer_factory_class: name } })
  const states = isTable(format) ? await statesIfKnown(flags, name) : []
  const rows = Object.entries(rules).map(([rule, value]): Cell[] => [
    rule,
    ruleValueText(rule, value),
    whyInactive(states, rule, value),
  ])
  const hasInactive = rows.some(([, , reason]) => reason !== undefined)
  await print(format, {
    json: rules,
    table: () =>
      hasInactive
        ? table(['RULE', 'VALUE', 'NOT IN EFFECT'], rows)
        : table(
            ['RULE', 'VALUE'],
            rows.map((row) => row.slice(0, 2)),
          ),
    raw: () => `${rulesText(rules, format)}\n`,
  })
}

/** A zone without a node may be down or planned, so it is accepted. More often its name is misspelt. */
async function emptyZoneRemarks(zones: unknown, flags: ClientFlags): Promise<string[]> {
  if (!Array.isArray(zones)) return []
  const stores = await callAdmin(flags, { path: '/store/landscape' }).catch(() => null)
  const empty = zones.filter((zone) => stores?.every(({ attributes }) => attributes['zone'] !== zone))
  return empty.map((zone) => `no live node is in the zone ${String(zone)}; check its name against node.zone`)
}

/** @param given each `rule=value`, or a JSON object of them */
export async function rulesSet(name: string, given: readonly string[], flags: ClientFlags): Promise<void> {
  const body = distinctRules(given.flatMap(parseRules))
  const remarks = async (): Promise<string[]> => {
    const [states, named] = await Promise.all([statesIfKnown(flags, name), fetchNamed(flags).catch(() => [])])
    const specs = named.find(({ className, shortName, aliases }) =>
      [className, shortName, ...aliases].includes(name),
    )?.rules
    const service = (flags.service ?? 'kv.store') === 'kv.store' ? '' : ` --service ${flags.service}`
    const ruleRemarks = Object.entries(body).flatMap(([rule, value]) => {
      const reason = whyInactive(states, rule, value)
      if (reason !== undefined) return `${rule} is not in effect: ${reason}`
      const automatic = specs?.find(({ key }) => key === rule)?.automatic
      if (automatic === undefined) return []
      return asTyped(
        `${rule} replaces the automatic behaviour, in which ${automatic}; \`base-kv balancer rules unset ${name} ${rule}${service}\` removes the override`,
      )
    })
    return [...ruleRemarks, ...(await emptyZoneRemarks(body[ZONES_RULE], flags))]
  }
  await change(
    flags,
    name,
    { method: 'PUT', path: RULES, body },
    `${name}: set ${rulesText(body, parseFormat(flags.output))}`,
    remarks,
  )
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
  remarks: () => Promise<string[]> = () => Promise.resolve([]),
): Promise<void> {
  const format = parseFormat(flags.output)
  await callAdmin(flags, { ...call, query: { balancer_factory_class: name } })
  const notes = await remarks()
  // The API answers with an empty object, which would confirm nothing in a pipe.
  await print(format, { json: { message: done }, table: () => `${[done, ...notes].join('\n')}\n`, raw: () => '' })
  if (!isTable(format)) for (const note of notes) printWarning(note)
}

export async function plan(flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const json = await callAdmin(flags, { path: '/store/balancer/plan' })
  // The plan's landscape has only live stores, but its reasons also name those that are down.
  const [known, shown] = await Promise.all([nodeNames(flags), shownNames(flags)])
  const nodes = new Map([...known, ...json.landscape.map(({ id, node }) => [id, node] as const)])
  const names = new Names(
    format,
    nodes,
    json.expected.flatMap(({ id }) => id ?? []),
  )
  const rows = [
    ...json.commands.map(({ balancer, reason, command }) => [shown(balancer), names.command(command), asTyped(reason)]),
    ...json.idle.map(({ balancer, reason }) => [shown(balancer), undefined, asTyped(reason)]),
  ]
  await print(format, {
    json,
    table: (screen) => table(['BALANCER', 'MOVE', 'WHY'], rows, { screen }),
    raw: () => json.commands.map(({ command }) => `${names.command(command)}\n`).join(''),
  })
}

const OUTCOME_WORDS: Readonly<Record<string, string>> = {
  issue: 'started',
  busy: 'waiting',
  stale: 'waiting',
  backingOff: 'waiting',
  full: 'waiting',
  suppressed: 'blocked',
}

export async function log(flags: ClientFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const { decisions: json, unanswered, nodeNames: remembered = {} } = await fetchDecisions(flags)
  const [nodes, shown] = await Promise.all([nodeNames(flags), shownNames(flags)])
  const names = new Names(
    format,
    isTable(format) ? new Map([...Object.entries(remembered), ...nodes]) : nodes,
    json.flatMap(({ command }) => command?.range ?? []),
  )
  const entries = json.map((one) =>
    isTable(format)
      ? {
          ...one,
          what: one.skipped ? 'skipped' : (OUTCOME_WORDS[one.what] ?? one.what),
          reason: one.skipped ?? one.reason,
        }
      : one,
  )
  const rows = entries.map(({ at, store, balancer, what, reason, command }): Cell[] => [
    at.slice(0, -1).replace('T', ' '),
    store && names.node(store),
    shown(balancer),
    what,
    command && names.command(command),
    asTyped(reason),
  ])
  await print(format, {
    json,
    table(screen) {
      if (!screen) return table(['UTC', 'NODE', 'BALANCER', 'WHAT', 'MOVE', 'WHY'], rows)
      // Two columns of prose would leave each only a few words per line.
      const listed = entries
        .filter(({ what }) => what !== 'idle')
        .map((one) => [
          one.at.slice(11, 19),
          one.store && names.node(one.store),
          shown(one.balancer),
          one.what,
          names.decision(one),
        ])
      const idle = rows.length - listed.length
      const text =
        listed.length === 0
          ? 'no recent moves\n'
          : table(['UTC', 'NODE', 'BALANCER', 'WHAT', 'WHY'], listed, { screen })
      return idle === 0 ? text : `${text}(-o wide adds ${idle} idle ${idle === 1 ? 'entry' : 'entries'})\n`
    },
    raw: () => rows.map((row) => `${row.join('\t')}\n`).join(''),
  })
  if (unanswered.length > 0) printWarning(`no answer from ${unanswered.join(', ')}: decisions made there are missing`)
}

async function fetchDecisions(flags: ClientFlags): Promise<Read['/store/history/decisions']> {
  try {
    return await callAdmin(flags, { path: '/store/history/decisions' })
  } catch (thrown) {
    // A node that is starting has no history yet.
    if (['Unreachable', 'DeadlineExceeded'].includes(toKvError(thrown).code)) throw thrown
    return { decisions: await callAdmin(flags, { path: '/store/balancer/log' }), unanswered: [] }
  }
}

/** Short names by class name. The list omits the balancer that is always on, and plugins that only other nodes have. */
async function shownNames(flags: ClientFlags): Promise<(className: string) => string> {
  const short = new Map((await fetchNamed(flags)).map(({ className, shortName }) => [className, shortName]))
  short.set(ALWAYS_ON.className, ALWAYS_ON.shortName)
  const lastPart = (name: string) => name.slice(name.lastIndexOf('.') + 1).replace(/(Balancer)?Factory$/, '')
  return (className) => short.get(className) ?? lastPart(className)
}
