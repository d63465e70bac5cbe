/** Inspecting and raising the cluster's feature level. */
import { KvError } from '@base-kv/base'
import { upgradeStatus } from '@base-kv/landscape'
import { endpoint } from './endpoint.ts'
import { flag, integer, listOf, named, record, text } from './schema.ts'

const status = named(
  'UpgradeStatus',
  record({
    targetLevel: integer('Highest feature level that the answering node supports'),
    started: flag('A store has enabled the target level, so a rollback is no longer possible'),
    done: flag('Every range is at the target level'),
    outdatedNodes: listOf(text('Name of a node whose release does not support the target level')),
    blockers: listOf(text('Why the upgrade cannot start or finish now')),
    services: listOf(
      named(
        'ServiceUpgrade',
        record({
          name: text('Service name'),
          ranges: integer('Ranges that have a leader'),
          upgradedRanges: integer('Ranges at the target level'),
        }),
      ),
    ),
  }),
)

export const upgradeEndpoints = [
  endpoint({
    method: 'GET',
    path: '/cluster/upgrade',
    operationId: 'getUpgradeStatus',
    about: 'Show the progress of the upgrade to the latest feature level, and what blocks it.',
    answers: status,
    handle: (node) => upgradeStatus(node.landscapes()),
  }),

  endpoint({
    method: 'PUT',
    path: '/cluster/upgrade',
    operationId: 'startUpgrade',
    about: 'Start the irreversible upgrade of all services. Returns 503 and changes nothing if it is blocked.',
    answers: status,
    handle: async (node) => {
      const before = upgradeStatus(node.landscapes())
      if (before.blockers.length > 0) {
        throw new KvError('TryLater', `cannot upgrade: ${before.blockers.join('; ')}`, {
          hint: 'run this release on every node, decommission nodes that will not return, and follow `base-kv status` for ranges without a leader',
        })
      }
      if (!node.enableLevel) throw new KvError('Unimplemented', 'this node cannot start an upgrade')
      await node.enableLevel(before.targetLevel)
      return { ...before, started: true }
    },
  }),
]
