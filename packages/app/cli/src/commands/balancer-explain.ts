/** balancer why and what-if. */
import { formatDuration, formatSize, KvError } from '@base-kv/base'
import type { AdminResponses } from '@base-kv/http'
import { callAdmin, withAdmin } from '../call-admin.ts'
import type { ClientFlags } from '../client-options.ts'
import { whole } from '../command.ts'
import { parseFormat, print, type Screen } from '../output/print.ts'
import { type Cell, table } from '../output/table.ts'
import { distinctRules, parseRules, type RuleValue } from '../parse-rules.ts'
import { asTyped } from '../program-name.ts'
import { Names, nodeNames } from './balancer-names.ts'
import { fetchNamed } from './balancer.ts'

/** Rows of each list in the table format. */
const ROWS_MAX = 20
/** A node ends a simulation after this time by itself. */
const SIMULATION_MAX_MS = 20_000
/** The part of the timeout, at most a third, that is kept for building and sending the result. */
const REPLY_MS = 5_000

type RangeExplanation = AdminResponses['GET /store/balancer/why']['ranges'][number]
type Explanation = RangeExplanation['balancers'][number]
type Projection = AdminResponses['POST /store/balancer/what-if']
export type NodeLoad = Projection['nodes'][number]

export async function why(flags: ClientFlags & { range?: string }): Promise<void> {
  const format = parseFormat(flags.output)
  const query = flags.range ? { range: flags.range } : {}
  const json = await callAdmin(flags, { path: '/store/balancer/why', query })
  const names = new Names(
    format,
    await nodeNames(flags),
    json.ranges.map(({ id }) => id),
  )
  const rows = (figures: (one: Explanation) => Cell[]) =>
    json.ranges.flatMap(({ id, balancers }) =>
      balancers.map((one): Cell[] => [
        names.range(id),
        one.shortName,
        one.status,
        one.rule,
        ...figures(one),
        one.nextAttemptInMs === 0 ? 'now' : one.nextAttemptInMs && formatDuration(one.nextAttemptInMs),
        names.decision(one),
      ]),
    )
  await print(format, {
    json,
    table: (screen) =>
      screen && json.ranges.length > 0
        ? rangesText(json.ranges, names, screen)
        : table(
            ['RANGE', 'BALANCER', 'STATUS', 'RULE', 'NEXT', 'WHY'],
            rows(() => []),
          ),
    raw: () =>
      rows(({ measured, limit }) => [measured, limit])
        .map((row) => `${row.join('\t')}\n`)
        .join(''),
  })
}

/** With several ranges, the balancers that have nothing to do are left out. */
function rangesText(ranges: readonly RangeExplanation[], names: Names, screen: Screen): string {
  const isShown = ({ status }: Explanation): boolean => ranges.length === 1 || status !== 'ok'
  const tables = ranges.flatMap((range) => {
    const balancers = range.balancers.filter(isShown)
    return balancers.length > 0 ? rangeText({ ...range, balancers }, names, screen) : []
  })
  const isComplete = ranges.every(({ balancers }) => balancers.every(isShown))
  const note = isComplete ? '' : '(--range ID or -o wide adds the balancers whose status is ok)\n'
  return (tables.join('\n') || 'no range needs a change\n') + note
}

/** The reasons, too, give up to two minutes in seconds. */
const showWait = (ms: number): string => formatDuration(1_000 * Math.ceil(ms / 1_000))

/** On a terminal, each range has a table of its own, which leaves more room for the sentences. */
function rangeText({ id, leader, balancers }: RangeExplanation, names: Names, screen: Screen): string {
  const rows = balancers.map((one) => [
    one.shortName,
    one.status,
    names.decision(one) + (one.nextAttemptInMs ? ` (${showWait(one.nextAttemptInMs)} left)` : ''),
  ])
  const heading = `range ${names.range(id)}, ${leader ? `led by ${names.node(leader)}` : 'without a leader'}`
  return `${heading}\n${table(['BALANCER', 'STATUS', 'WHY'], rows, { screen })}`
}

type WhatIfFlags = ClientFlags &
  Partial<Record<'loseNode' | 'loseMachine' | 'loseZone' | 'addNode' | 'rule' | 'enable' | 'disable', string[]>> & {
    addNodes?: string
  }

export async function whatIf(flags: WhatIfFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const body = {
    loseNodes: namesOf('--lose-node', flags.loseNode),
    loseMachines: namesOf('--lose-machine', flags.loseMachine),
    loseZones: namesOf('--lose-zone', flags.loseZone),
    addNodes: whole(flags.addNodes ?? '0', '--add-nodes', 0, 100),
    newNodes: flags.addNode?.map(newNodesOf),
    rules: await rulesByBalancer(flags),
    enable: flags.enable,
    disable: flags.disable,
  }
  const json = await simulate(flags, body)
  // The projection has only live stores, but its quorums and reasons also name those that are down.
  const known = format === 'json' || format === 'yaml' ? [] : await nodeNames(flags).catch(() => [])
  const names = new Names(
    format,
    new Map([...known, ...namesIn(json)]),
    json.ranges.map(({ id }) => id),
  )
  await print(format, {
    json,
    table: (screen) => projectionText(json, names, screen),
    raw: () => json.moves.map(({ command }) => `${names.command(command)}\n`).join(''),
  })
}

/** With a short `--timeout`, the node is asked to end the simulation early and return what it has. */
function simulate(flags: ClientFlags, scenario: object): Promise<Projection> {
  return withAdmin(flags, (admin) => {
    const timeLimitMs = Math.ceil(admin.leftMs() - Math.min(REPLY_MS, admin.leftMs() / 3))
    const body = timeLimitMs >= SIMULATION_MAX_MS ? scenario : { ...scenario, timeLimitMs }
    return admin.call<Projection>({ method: 'POST', path: '/store/balancer/what-if', body })
  })
}

/** The server drops empty names, and would report that nothing is lost. */
function namesOf(flag: string, values: readonly string[] | undefined): string[] | undefined {
  const names = values?.flatMap((value) => value.split(','))
  if (names?.every((name) => name.trim() === ''))
    throw new KvError('BadRequest', `${flag} is empty`, { hint: 'give a name' })
  return names
}

/** Parses `zone=NAME,machine=NAME,count=N`. */
function newNodesOf(place: string): Record<string, string | number> {
  const fields: Record<string, string | number> = {}
  for (const part of place.split(',')) {
    const [, name, value = ''] = /^(zone|machine|count)=(.+)$/.exec(part.trim()) ?? []
    if (name === undefined || name in fields) {
      throw new KvError('BadRequest', `--add-node "${place}" ${name ? `has ${name} twice` : 'is not a valid place'}`, {
        hint: 'write zone=NAME,machine=NAME,count=N or some of these, and repeat the flag for another place',
      })
    }
    fields[name] = name === 'count' ? whole(value, '--add-node count=', 1, 100) : value.trim()
  }
  return fields
}

/** Each `--rule` is `BALANCER.RULE=VALUE`, or `RULE=VALUE` if only one balancer has that rule. */
async function rulesByBalancer(flags: WhatIfFlags): Promise<Record<string, Record<string, RuleValue>>> {
  const given = (flags.rule ?? []).flatMap(parseRules)
  const balancers = given.length > 0 ? await fetchNamed(flags) : []
  const rules = new Map<string, Record<string, RuleValue>>()
  for (const [name, value] of given) {
    const [, named, key = name] = /^(.+)[.:](\w+)$/.exec(name) ?? []
    const [owner, other] = named
      ? [balancers.find((one) => [one.shortName, ...one.aliases].includes(named))?.className ?? named]
      : balancers
          .filter((one) => [...one.rules, ...(one.listRules ?? [])].some((rule) => rule.key === key))
          .map((one) => one.className)
    if (owner === undefined || other !== undefined) {
      throw new KvError('BadRequest', `${other ? 'several balancers have' : 'no balancer has'} the rule "${key}"`, {
        hint: 'write BALANCER.RULE=VALUE; `base-kv balancer list` shows the rules',
      })
    }
    rules.set(owner, distinctRules([...Object.entries(rules.get(owner) ?? {}), [key, value]]))
  }
  return Object.fromEntries(rules)
}

const namesIn = ({ before, nodes }: Projection) =>
  new Map([...before, ...nodes].map(({ store, node }) => [store, node]))

function projectionText(projection: Projection, names: Names, screen: Screen | null): string {
  const { converged, lostQuorums, moveCount, bytesMoved, moves, blocked, before, nodes } = projection
  const hasMachines = [...before, ...nodes].some(({ machine }) => machine)
  const placement = [...namesIn(projection)].map(([store, name]): Cell[] => {
    const [from, to] = [before, nodes].map((all) => all.find((one) => one.store === store))
    const change = (show: (node: NodeLoad) => Cell) => `${from ? show(from) : 'new'} -> ${to ? show(to) : 'lost'}`
    return [
      name,
      (from ?? to)?.zone,
      ...(hasMachines ? [(from ?? to)?.machine] : []),
      change(({ leaders }) => leaders),
      change(({ replicas }) => replicas),
      change(({ bytes }) => formatSize(bytes)),
      change(({ load }) => Math.round(load)),
    ]
  })
  return [
    `lost quorums: ${lostQuorums.length}; moves: ${moveCount}; data copied: ${formatSize(bytesMoved)}${converged ? '' : '; stopped before converging'} (nothing was changed)\n`,
    ...(projection.throughput ? [`${projection.throughput.reason}\n`] : []),
    ...projection.caveats.map((caveat) => `warning: ${caveat}\n`),
    ...section(
      screen,
      ['LOST QUORUM', 'VOTERS', 'LIVE'],
      lostQuorums.map(({ id, voters, liveVoters }) => [
        names.range(id),
        voters
          .map((voter) => names.node(voter))
          .sort()
          .join(),
        liveVoters.join(),
      ]),
    ),
    ...section(
      screen,
      ['MOVE', 'DATA', 'WHY'],
      moves.map(({ command, bytes, reason }) => [names.command(command), formatSize(bytes), asTyped(reason)]),
      moveCount,
    ),
    ...section(
      screen,
      ['BLOCKED', 'WHY'],
      blocked.map(({ range, reason }) => [names.range(range), asTyped(reason)]),
    ),
    table(['NODE', 'ZONE', ...(hasMachines ? ['MACHINE'] : []), 'LEADERS', 'REPLICAS', 'DATA', 'KEYS/S'], placement, {
      screen,
      optional: ['MACHINE', 'ZONE'],
    }),
  ].join('\n')
}

function section(
  screen: Screen | null,
  header: readonly string[],
  rows: readonly Cell[][],
  total = rows.length,
): string[] {
  if (total === 0) return []
  return [
    table(header, rows.slice(0, ROWS_MAX), { screen }) +
      (total > ROWS_MAX ? `and ${total - ROWS_MAX} more; see -o json\n` : ''),
  ]
}
