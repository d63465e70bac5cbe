/** The HTTP form of `base-kv node drain|undrain|decommission|can-stop` and `base-kv cluster accept-size|recover`. */
import { Type } from '@sinclair/typebox'
import { KvError } from '@base-kv/base'
import { endpoint } from './endpoint.ts'
import type { Lifecycle, LifecycleProgress, NodeNames } from './lifecycle.ts'
import { flag, integer, listOf, named, record, requestBody, text, word } from './schema.ts'

const REASONS_MAX = 100
/** A group of nodes has the first of these that one of them has. */
const LIFECYCLES = ['active', 'decommissioning', 'decommissioned', 'drained'] as const

const nodeName = text('Node name')
const serviceName = text('Service name')
const nodeNames = text('Node name, or several separated by commas')
const nodeRequest = named(
  'NodeRequest',
  requestBody({}, { node: nodeNames, machine: text('Instead of `node`: all nodes with this node.machine') }),
)
const progress = named(
  'NodeProgress',
  record(
    {
      node: nodeNames,
      lifecycle: word<LifecycleProgress['lifecycle']>('active, drained, decommissioning or decommissioned'),
      leaders: integer('Ranges that the node leads, in all services'),
      replicas: integer('Ranges that have the node as a member, in all services'),
      done: flag('Whether the latest request has taken full effect'),
      waitingFor: text('What remains; empty when done'),
    },
    { lost: listOf(text('Only from an undrain: a node that a recovery had declared lost')) },
  ),
)

/** @throws KvError */
function selected(lifecycle: Lifecycle, { node, machine }: { node?: string; machine?: string }): NodeNames {
  if (node && machine === undefined) return lifecycle.select({ node })
  if (machine && node === undefined) return lifecycle.select({ machine })
  throw new KvError('BadRequest', 'exactly one of node and machine is required', {
    hint: 'name either nodes or machines',
  })
}

/** The progress of several nodes, as that of one. They are drained, or decommissioned, only if all of them are. */
function together(each: readonly LifecycleProgress[]): LifecycleProgress {
  const waiting = each.find(({ done }) => !done)
  const lifecycle = LIFECYCLES.find((state) => each.some((one) => one.lifecycle === state)) ?? 'active'
  const lost = each.flatMap((one) => one.lost ?? [])
  return {
    node: each.map(({ node }) => node).join(),
    lifecycle,
    leaders: each.reduce((sum, { leaders }) => sum + leaders, 0),
    replicas: each.reduce((sum, { replicas }) => sum + replicas, 0),
    done: !waiting,
    waitingFor: waiting ? waiting.waitingFor + (each.length > 1 ? ` (${waiting.node})` : '') : '',
    ...(lost.length > 0 && { lost }),
  }
}

const change = (action: 'drain' | 'undrain' | 'decommission', about: string) =>
  endpoint({
    method: 'PUT',
    path: `/node/${action}`,
    operationId: `${action}Node`,
    about: `${about} Poll GET /node/progress until it is done.`,
    body: nodeRequest,
    answers: progress,
    async handle(admin, _given, selection) {
      const lifecycle = admin.lifecycle()
      const nodes = selected(lifecycle, selection)
      if (action !== 'undrain') await lifecycle[action](...nodes)
      const each = []
      for (const node of nodes)
        each.push((action === 'undrain' && (await lifecycle.undrain(node))) || lifecycle.progress(node))
      return together(each)
    },
  })

export const lifecycleEndpoints = [
  change('drain', 'Move all leaders off one or more nodes and keep them off. Returns 409 if no other node can lead.'),
  change('undrain', 'Return drained nodes to service, or cancel a decommission.'),
  change(
    'decommission',
    'Move all replicas off one or more live or dead nodes. Returns 409 if that endangers a quorum.',
  ),

  endpoint({
    method: 'GET',
    path: '/node/progress',
    operationId: 'getNodeProgress',
    about: 'Show the progress of a drain or decommission.',
    takes: ['node', 'machine'],
    answers: progress,
    handle: (admin, given) =>
      together(selected(admin.lifecycle(), given).map((node) => admin.lifecycle().progress(node))),
  }),

  endpoint({
    method: 'GET',
    path: '/node/can-stop',
    operationId: 'canStopNode',
    about: 'Check whether every range keeps its quorum if some nodes, or all nodes of a machine, stop together.',
    takes: ['node', 'machine'],
    answers: named(
      'StopCheck',
      record(
        {
          node: nodeNames,
          canStop: flag('Whether stopping them is safe now'),
          reasons: listOf(text(`Why it is not; at most ${REASONS_MAX} are listed`)),
        },
        {
          hint: text('The next step, if it is not'),
          downNode: record({ name: text('The node that the hint says to start'), address: text('Its gRPC address') }),
          alsoStopped: listOf(
            text(
              'A node that was counted as stopped, because the same service runs it or it is drained on the same machine',
            ),
          ),
        },
      ),
    ),
    async handle(admin, given) {
      const nodes = selected(admin.lifecycle(), given)
      const check = await admin.lifecycle().checkStop(...nodes)
      return {
        node: nodes.join(),
        canStop: check.reasons.length === 0,
        ...check,
        reasons: check.reasons.slice(0, REASONS_MAX),
      }
    },
  }),

  endpoint({
    method: 'PUT',
    path: '/cluster/accept-size',
    operationId: 'acceptClusterSize',
    about:
      'Accept that the cluster has fewer voters or machines than it had, so that it counts as healthy. Adding a node ends this.',
    answers: named(
      'AcceptedSize',
      record({
        accepted: listOf(
          record({
            service: text('A service whose size is accepted'),
            nodes: listOf(nodeName),
            changed: flag('False if it had been accepted before'),
          }),
        ),
      }),
    ),
    handle: async (admin) => ({ accepted: await admin.lifecycle().acceptSize() }),
  }),

  endpoint({
    method: 'PUT',
    path: '/cluster/recover',
    operationId: 'recoverCluster',
    about:
      'Recover all ranges of all services after permanent quorum loss, and re-create or retire lost ones. May lose acknowledged writes.',
    body: named(
      'RecoverClusterRequest',
      requestBody(
        {},
        {
          lost: Type.Array(nodeName, { description: 'The nodes whose data is permanently lost' }),
          lostMachines: Type.Array(text('Machine name'), { description: 'Adds all nodes of these machines to `lost`' }),
          recreate: Type.Array(serviceName, { description: 'Services whose lost keys are re-created as empty' }),
          retire: Type.Array(serviceName, { description: 'Services that no node hosts any more, to be forgotten' }),
          dryRun: flag('Return the plan and change nothing'),
          acceptDataLoss: flag('Required unless dryRun is true'),
        },
      ),
    ),
    answers: named(
      'RecoveryReport',
      record({
        dryRun: flag('Whether this is only a plan'),
        lost: listOf(
          record({
            node: nodeName,
            stores: listOf(text('Store ID')),
            isRunning: Type.Optional(flag('The node runs with new stores in place of these')),
          }),
        ),
        ranges: listOf(
          record({
            service: serviceName,
            range: text('Range ID'),
            keys: text('The key span, in words'),
            survivor: text('The node with the most recent reachable replica'),
            lastIndex: integer('Log entries after this index are lost'),
            outcome: text('planned, recovered or failed'),
            error: text('Empty unless it failed'),
          }),
        ),
        unrecoverable: listOf(text('A key span without a surviving replica that is not re-created')),
        recreated: listOf(
          record({
            service: serviceName,
            keys: text('The key span, in words'),
            node: text('The node that gets the first replica'),
            outcome: text('planned, recreated or failed'),
            error: text('Empty unless it failed'),
          }),
        ),
        retired: listOf(serviceName),
        incomplete: listOf(text('A service that still lacks keys or a quorum')),
      }),
    ),
    handle(
      admin,
      _given,
      { lost: nodes = [], lostMachines = [], recreate = [], retire = [], dryRun = false, acceptDataLoss = false },
    ) {
      const lost = [...new Set([...nodes, ...lostMachines.flatMap((machine) => admin.lifecycle().select({ machine }))])]
      if (dryRun || acceptDataLoss) return admin.lifecycle().recover({ lost, recreate, retire, dryRun })
      throw new KvError('BadRequest', 'recovery may lose writes that only the lost nodes had', {
        hint: 'send "dryRun": true to see the plan, or "acceptDataLoss": true if those nodes will never return',
      })
    },
  }),
]
