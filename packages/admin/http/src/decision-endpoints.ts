/** What the balancers would do now, and what they did, with their reasons. */
import { KvError } from '@base-kv/base'
import { type Command, versionNumber } from '@base-kv/landscape'
import type { Plan } from '@base-kv/control'
import type { AdminNode } from './admin-node.ts'
import { askOthers } from './ask-others.ts'
import { BalancerNames, figuresField, type Reasoned } from './balancer-names.ts'
import { DEFAULT_STORE, endpoint, isOn } from './endpoint.ts'
import { historyOf } from './history-endpoints.ts'
import { landscapeOf } from './landscape-endpoints.ts'
import { base64, boundaryJson, boundarySchema, keyText, rangeJson, rangeSchema } from './range-json.ts'
import { integer, listOf, mapOf, named, orNull, record, text, word } from './schema.ts'

const PLAN = '/store/balancer/plan'
const LOG = '/store/balancer/log'

const storeIds = listOf(text('Store ID'))

export const commandSchema = named(
  'BalancerCommand',
  record(
    {
      kind: word<Command['kind']>('changeReplicas, transferLeader, split or merge'),
      store: text('ID of the store that executes the command: the leader of the range'),
      range: text('Range ID'),
      ver: integer('Version that the range must have'),
    },
    {
      voters: storeIds,
      learners: storeIds,
      target: text('Store ID of the new leader'),
      key: text('First key of the right half, for display'),
      keyBase64: text('The exact key in base64'),
      right: record({ range: text('ID of the range that is absorbed'), ver: integer('Its version') }),
    },
  ),
)

const decisionSchema = named(
  'BalancerDecision',
  record(
    {
      at: text('Time in UTC, by the clock of the deciding node'),
      store: orNull(text('ID of the store whose balancer decided')),
      balancer: text('Class name'),
      what: text('Outcome'),
      reason: text('Explanation'),
      command: orNull(commandSchema),
    },
    {
      ...figuresField,
      skipped: text('Explanation for people, if the move failed only because its range had just changed'),
    },
  ),
)

export const decisionEndpoints = [
  endpoint({
    method: 'GET',
    path: PLAN,
    operationId: 'getBalancerPlan',
    about: 'Get the current placement, the commands that the balancers would issue now, and the resulting placement.',
    takes: ['store_name', 'local'],
    answers: named(
      'BalancerPlan',
      record({
        landscape: listOf(record({ id: text('Store ID'), node: text('Node name'), ranges: listOf(rangeSchema) })),
        expected: listOf(
          record({
            id: orNull(text('Range ID; null for a range that a split will create')),
            boundary: boundarySchema,
            leader: text('Store ID'),
            voters: storeIds,
            learners: storeIds,
          }),
        ),
        commands: listOf(
          record({ balancer: text('Class name'), reason: text('Explanation'), command: commandSchema }, figuresField),
        ),
        idle: listOf(record({ balancer: text('Class name'), reason: text('Why it has no command') }, figuresField)),
      }),
    ),
    async handle(node, { store_name = DEFAULT_STORE, local }) {
      const { stores } = landscapeOf(node, store_name)
      const own = node.balancerControl().plan(store_name)
      if (own) return planJson(own, new BalancerNames(node, store_name))
      // Only balancers plan, and they run where the stores are.
      const path = `${PLAN}?store_name=${encodeURIComponent(store_name)}&local`
      const [plan] = isOn(local) ? [] : await askOthers<object>(node, path)
      if (plan) return plan
      throw new KvError('TryLater', `no node that hosts ${store_name} responded`, {
        hint: `check that these nodes are running: ${stores.map((store) => store.node).join(', ')}`,
      })
    },
  }),

  endpoint({
    method: 'GET',
    path: LOG,
    operationId: 'getBalancerLog',
    about: 'List recent balancer decisions of all nodes, oldest first.',
    takes: ['store_name', 'local'],
    answers: listOf(decisionSchema),
    async handle(node, { store_name = DEFAULT_STORE, local }) {
      const own = ownDecisions(node, store_name)
      const names = new BalancerNames(node, store_name)
      const all = isOn(local) ? own : inOrder([own, ...(await othersDecisions(node, store_name))])
      return all.map((one) => names.explained(one))
    },
  }),

  endpoint({
    method: 'GET',
    path: '/store/history/decisions',
    operationId: 'getDecisionHistory',
    about: 'List recent balancer decisions, oldest first, and the nodes whose decisions are missing.',
    takes: ['store_name'],
    answers: named(
      'DecisionHistory',
      record(
        { decisions: listOf(decisionSchema), unanswered: listOf(text('Name of a node that did not answer')) },
        { nodeNames: mapOf(text('Node name'), 'The nodes in the commands by store ID, including removed ones') },
      ),
    ),
    async handle(node, { store_name = DEFAULT_STORE }) {
      const { nodes, servedBy } = historyOf(node, store_name).placement(store_name)
      const logs = await Promise.all(
        nodes.map(async ({ name, store }): Promise<Decision[] | undefined> => {
          if (name === servedBy) return ownDecisions(node, store_name)
          const channel = node.channelOf(store)
          return channel && (await othersDecisions({ others: () => [channel] }, store_name))[0]
        }),
      )
      const names = new BalancerNames(node, store_name)
      const decisions = inOrder(logs.map((log) => log ?? []))
      return {
        decisions: decisions.map((one) => names.explained(one)),
        nodeNames: Object.fromEntries(decisions.flatMap(storesIn).map((store) => [store, names.nodeOf(store)])),
        unanswered: nodes.flatMap(({ name }, index) => (logs[index] ? [] : name)),
      }
    },
  }),
]

interface Decision extends Reasoned {
  readonly at: string
  readonly what: string
  readonly command: { readonly voters?: string[]; readonly learners?: string[]; readonly target?: string } | null
}

const storesIn = ({ command }: Decision): string[] =>
  [command?.voters, command?.learners, command?.target].flatMap((stores) => stores ?? [])

const SKIPPED = { skipped: 'the range had just changed, so the balancer decides again' }

const othersDecisions = (node: Parameters<typeof askOthers>[0], service: string): Promise<Decision[][]> =>
  askOthers<Decision[]>(node, `${LOG}?store_name=${encodeURIComponent(service)}&local`)

const inOrder = (logs: readonly Decision[][]): Decision[] =>
  logs.flat().sort((a, b) => (a.at < b.at ? -1 : a.at > b.at ? 1 : 0))

function ownDecisions(node: AdminNode, service: string): Decision[] {
  const store = landscapeOf(node, service).stores.find(({ host }) => host === node.host)?.id ?? null
  return node
    .balancerControl()
    .decided(service)
    .map(({ atWallMs, balancer, what, reason, figures, command, code }) => {
      const at = new Date(atWallMs).toISOString()
      const decision = { at, store, balancer, what, reason, figures, command: command && commandJson(command) }
      return code === 'BadVersion' ? { ...decision, ...SKIPPED } : decision
    })
}

const planJson = ({ landscape, expected, commands, idle }: Plan, names: BalancerNames): object => ({
  landscape: landscape.stores.map(({ id, node, ranges }) => ({ id, node, ranges: ranges.map(rangeJson) })),
  expected: expected.map(({ boundary, ...range }) => ({ ...range, boundary: boundaryJson(boundary) })),
  commands: commands.map(({ command, ...why }) => ({ ...names.explained(why), command: commandJson(command) })),
  idle: idle.map((one) => names.explained(one)),
})

export function commandJson(command: Command): object {
  const { ver, ...rest } = command
  const shown = { ...rest, ver: versionNumber(ver) }
  switch (command.kind) {
    case 'split':
      return { ...shown, key: keyText(command.key), keyBase64: base64(command.key) }
    case 'merge':
      return { ...shown, right: { range: command.right.range, ver: versionNumber(command.right.ver) } }
    default:
      return shown
  }
}
