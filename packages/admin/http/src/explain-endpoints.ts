/** What the balancers see, why they act or do not, and what they would do in another situation. */
import { Type } from '@sinclair/typebox'
import { type Boundary, KvError, type StoreId } from '@base-kv/base'
import { type Command, LOAD_SCALES_MS } from '@base-kv/landscape'
import { type Inspector, NEW_NODES_MAX, type Projection, type Usage, WHAT_IF_MAX_MS } from '@base-kv/control'
import { coerceRules } from '@base-kv/runtime/internal'
import type { AdminNode } from './admin-node.ts'
import { askHost } from './ask-host.ts'
import { balancerOf, invalidRules, ruleOverrides } from './balancer-endpoints.ts'
import { BalancerNames, figuresField, rangeNamed, unknownRange } from './balancer-names.ts'
import { commandJson, commandSchema } from './decision-endpoints.ts'
import { DEFAULT_STORE, endpoint, isOn } from './endpoint.ts'
import { landscapeOf } from './landscape-endpoints.ts'
import { boundaryJson, boundarySchema } from './range-json.ts'
import { flag, integer, listOf, mapOf, named, number, orNull, record, requestBody, text, word } from './schema.ts'

const LOAD = '/store/load'
const WHY = '/store/balancer/why'
const WHAT_IF = '/store/balancer/what-if'
const LISTED_MAX = 1_000
const NODES_MAX = 100
/** Shown for a key that only a future range can choose. Its base64 form is empty, which no split key is. */
const UNKNOWN_KEY = '(unknown)'

const nodeName = text('Node name, or the store ID if the node is down')
const names = (description: string) => Type.Array(text(description), { maxItems: NODES_MAX })
const range = { id: text('Range ID'), boundary: boundarySchema }
const decision = { balancer: text('Class name'), reason: text('Explanation') }

const nodesSchema = listOf(
  named(
    'NodeLoad',
    record({
      node: text('Node name'),
      store: text('Store ID'),
      zone: orNull(text('Zone')),
      machine: orNull(text('Machine')),
      problem: orNull(text('Why the node gets no leaders or no new replicas')),
      delayMs: orNull(number('How long work typically waits for the CPU or the disk')),
      cpu: number('Utilization of the main thread or of the CPU limit, whichever is higher, 0 to 1'),
      leaders: integer('Ranges that it leads'),
      replicas: integer('Voters and learners'),
      bytes: number('Key and value bytes of its replicas'),
      load: number('Keys per second read and written in the ranges that it leads'),
      weightedLoad: number('The same, weighed by cost: a get of a small value counts as 1'),
    }),
  ),
)

const rangesSchema = listOf(
  named(
    'RangeLoad',
    record({
      ...range,
      leader: orNull(nodeName),
      voters: listOf(nodeName),
      learners: listOf(nodeName),
      bytes: orNull(number('Key and value bytes')),
      keys: orNull(number('Number of keys')),
      readsPerSecond: number('Keys read per second'),
      writesPerSecond: number('Keys accessed by writes per second'),
      weightedLoad: number('Reads and writes per second, weighed by cost: a get of a small value counts as 1'),
      meanLoad: listOf(record({ seconds: integer('Time scale'), weightedLoad: number('Mean over that time') })),
    }),
  ),
)

const explanationSchema = named(
  'BalancerExplanation',
  record(
    {
      ...decision,
      shortName: text('Short name of the balancer'),
      status: word<'move' | 'ok' | 'waiting' | 'blocked' | 'disabled' | 'suspended'>(
        'move, ok, waiting, blocked, disabled or suspended',
      ),
      rule: orNull(text('The rule or criterion that decided')),
      measured: orNull(number('The measured value, in the internal unit of the rule')),
      limit: orNull(number('The value it was compared with')),
      nextAttemptInMs: orNull(number('Null if the balancer waits for the cluster to change')),
      command: orNull(commandSchema),
    },
    figuresField,
  ),
)

const newNodesSchema = requestBody(
  {},
  {
    count: Type.Integer({ minimum: 1, maximum: NEW_NODES_MAX, description: 'Number of nodes; by default 1' }),
    zone: text('An existing or new zone; by default that of the machine, or else the smallest'),
    machine: text('An existing or new machine; by default each node has its own'),
  },
)

export const explainEndpoints = [
  endpoint({
    method: 'GET',
    path: LOAD,
    operationId: 'getLoad',
    about: 'Get the placement, size and load of each node and range, as the balancers see them.',
    takes: ['store_name', 'local'],
    answers: named('ServiceLoad', record({ nodes: nodesSchema, ranges: rangesSchema })),
    handle(node, { store_name = DEFAULT_STORE, local }) {
      const usage = inspectorOf(node, store_name, local)?.usage()
      return usage ? usageJson(usage, namer(usage)) : askHost(node, LOAD, { store_name })
    },
  }),

  endpoint({
    method: 'GET',
    path: WHY,
    operationId: 'explainBalancers',
    about: 'Explain, for each range and balancer, what it will do or what blocks it.',
    takes: ['store_name', 'range', 'local'],
    answers: named(
      'BalancerExplanations',
      record({ ranges: listOf(record({ ...range, leader: orNull(nodeName), balancers: listOf(explanationSchema) })) }),
    ),
    handle(node, { store_name = DEFAULT_STORE, range: given, local }) {
      const id = given && rangeNamed(landscapeOf(node, store_name), given)
      const inspector = inspectorOf(node, store_name, local)
      if (!inspector) return askHost(node, WHY, { store_name, ...(id && { range: id }) })
      const name = namer(inspector.usage())
      const ranges = inspector.why().filter((one) => !id || one.range.id === id)
      if (given && ranges.length === 0) throw unknownRange(given)
      const shown = new BalancerNames(node, store_name)
      return {
        ranges: ranges.map(({ range, leader, balancers }) => ({
          id: range.id,
          boundary: boundaryJson(range.boundary),
          leader: leader && name(leader),
          balancers: balancers.map(
            ({ balancer, shortName, status, reason, figures, rule, measured, limit, waitMs, command }) => ({
              balancer,
              shortName,
              status,
              ...shown.explained({ reason, figures }),
              rule: rule ?? null,
              measured: rounded(measured),
              limit: rounded(limit),
              nextAttemptInMs: rounded(waitMs),
              command: command ? commandJson(command) : null,
            }),
          ),
        })),
      }
    },
  }),

  endpoint({
    method: 'POST',
    path: WHAT_IF,
    operationId: 'simulateBalancers',
    about: `Run the balancers on a modified copy of the landscape and report the result. Changes nothing. A split key that is not known yet is "${UNKNOWN_KEY}", and empty in base64.`,
    takes: ['store_name', 'local'],
    body: named(
      'WhatIfRequest',
      requestBody(
        {},
        {
          loseNodes: names('A node that is lost permanently'),
          loseMachines: names('A machine whose nodes are lost permanently'),
          loseZones: names('A zone whose nodes are lost permanently'),
          addNodes: Type.Integer({
            minimum: 0,
            maximum: NEW_NODES_MAX,
            description: 'Empty nodes that join, each in the smallest zone and on a machine of its own',
          }),
          newNodes: Type.Array(newNodesSchema, {
            maxItems: NEW_NODES_MAX,
            description: `Empty nodes that join in given places; with addNodes, at most ${NEW_NODES_MAX} nodes`,
          }),
          rules: mapOf(ruleOverrides, 'By balancer'),
          enable: names('A balancer to enable'),
          disable: names('A balancer to disable'),
          timeLimitMs: Type.Integer({
            minimum: 1,
            maximum: WHAT_IF_MAX_MS,
            description: 'When to return a partial result; by default the maximum',
          }),
        },
      ),
    ),
    answers: named(
      'WhatIfResult',
      record(
        {
          converged: flag('False if the balancers were still moving when the simulation reached its limit'),
          lostQuorums: listOf(record({ ...range, voters: listOf(nodeName), liveVoters: listOf(nodeName) })),
          moveCount: integer(`All moves; the first ${LISTED_MAX} are listed`),
          bytesMoved: number('Bytes copied by all moves'),
          moves: listOf(record({ ...decision, command: commandSchema, bytes: number('Bytes copied') }, figuresField)),
          blocked: listOf(record({ ...decision, range: text('Range ID') })),
          caveats: listOf(text('Why the result may be inaccurate')),
          before: nodesSchema,
          nodes: nodesSchema,
          ranges: rangesSchema,
        },
        {
          throughput: record({
            trend: text('What the highest request rate is expected to do: rises, stays, falls or unknown'),
            reason: text('The same as a sentence, with its cause'),
          }),
        },
      ),
    ),
    async handle(node, { store_name = DEFAULT_STORE, local }, body) {
      const inspector = inspectorOf(node, store_name, local)
      if (!inspector) return askHost(node, WHAT_IF, { store_name }, body)
      const added = (body.newNodes ?? []).reduce((sum, { count = 1 }) => sum + count, body.addNodes ?? 0)
      if (added > NEW_NODES_MAX)
        throw new KvError('BadRequest', `what-if adds at most ${NEW_NODES_MAX} nodes, not ${added}`)
      const overrides = new Map<string, { disable?: boolean; rules: Record<string, unknown> }>()
      const overrideOf = (name: string) => {
        const { className } = balancerOf(node, { store_name, balancer_factory_class: name })
        const override = overrides.get(className) ?? { rules: {} }
        overrides.set(className, override)
        return override
      }
      for (const [name, rules] of Object.entries(body.rules ?? {}))
        overrideOf(name).rules = { ...overrideOf(name).rules, ...coerceRules(rules) }
      for (const name of body.enable ?? []) overrideOf(name).disable = false
      for (const name of body.disable ?? []) {
        if (overrideOf(name).disable === false)
          throw new KvError('BadRequest', `${name} cannot be both enabled and disabled`, { hint: 'choose one' })
        overrideOf(name).disable = true
      }
      const result = await inspector.whatIf(body, overrides, body.timeLimitMs)
      if ('problems' in result) throw invalidRules(result.problems)
      return projectionJson(result, new BalancerNames(node, store_name, result.after.nodes))
    },
  }),
]

/** Null if the request must be forwarded, because balancers run only where the service is hosted. */
function inspectorOf(node: AdminNode, service: string, local: string | undefined): Inspector | null {
  landscapeOf(node, service)
  const inspector = node.balancerControl().inspect(service)
  if (!inspector && isOn(local)) throw new KvError('TryLater', `this node does not host ${service}`)
  return inspector
}

function projectionJson(projection: Projection, shown: BalancerNames) {
  const { converged, lostQuorums, moves, blocked, caveats = [], before, after, isInvented } = projection
  const unknown = (field: string, key: Uint8Array | null) =>
    key && isInvented?.(key) && { [field]: UNKNOWN_KEY, [`${field}Base64`]: '' }
  const showCommand = (command: Command) => ({
    ...commandJson(command),
    ...(command.kind === 'split' && unknown('key', command.key)),
  })
  const showBoundary = (boundary: Boundary) => ({
    ...boundaryJson(boundary),
    ...unknown('startKey', boundary.start),
    ...unknown('endKey', boundary.end),
  })
  const name = namer(before, after)
  const live = new Set(after.nodes.map(({ store }) => store))
  return {
    converged,
    lostQuorums: lostQuorums.map(({ id, boundary, config: { voters } }) => ({
      id,
      boundary: boundaryJson(boundary),
      voters: voters.map(name).sort(),
      liveVoters: voters
        .filter((voter) => live.has(voter))
        .map(name)
        .sort(),
    })),
    moveCount: moves.length,
    bytesMoved: moves.reduce((sum, { bytes }) => sum + bytes, 0),
    moves: moves.slice(0, LISTED_MAX).map((move) => ({ ...shown.explained(move), command: showCommand(move.command) })),
    blocked: blocked.slice(0, LISTED_MAX).map((one) => shown.explained(one)),
    caveats: caveats.map((caveat) => shown.text(caveat)),
    ...(projection.throughput && { throughput: projection.throughput }),
    before: nodesJson(before),
    ...usageJson(after, name, showBoundary),
  }
}

const nodesJson = ({ nodes }: Usage) =>
  nodes.map((node) => ({ ...node, load: rounded(node.load), weightedLoad: rounded(node.weightedLoad ?? node.load) }))

const usageJson = (usage: Usage, name: (store: StoreId) => string, showBoundary = boundaryJson) => ({
  nodes: nodesJson(usage),
  ranges: usage.ranges.map(({ range: { id, boundary, config, statistics }, leader, reads, writes, work }) => ({
    id,
    boundary: showBoundary(boundary),
    leader: leader && name(leader),
    voters: config.voters.map(name).sort(),
    learners: config.learners.map(name).sort(),
    bytes: statistics.dataSize ?? null,
    keys: statistics.keys ?? null,
    readsPerSecond: rounded(reads),
    writesPerSecond: rounded(writes),
    weightedLoad: rounded(work ? work.reads + work.writes : 0),
    meanLoad: LOAD_SCALES_MS.map((ms, scale) => ({
      seconds: ms / 1_000,
      weightedLoad: rounded((work?.history.reads[scale] ?? 0) + (work?.history.writes[scale] ?? 0)),
    })),
  })),
})

function namer(...usages: readonly Usage[]): (store: StoreId) => string {
  const byStore = new Map(usages.flatMap(({ nodes }) => nodes.map(({ store, node }) => [store, node])))
  return (store) => byStore.get(store) ?? store
}

function rounded(value = Number.NaN): number | null {
  if (!Number.isFinite(value)) return null
  return Math.abs(value) < 100 ? Math.round(value * 100) / 100 : Math.round(value)
}
