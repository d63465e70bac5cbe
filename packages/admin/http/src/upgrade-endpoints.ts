/** Inspecting and raising the cluster's feature level. */
import { KvError } from '@base-kv/base'
import { FIRST_LEVEL, LATEST_LEVEL, type UpgradeStatus, upgradeStatus } from '@base-kv/landscape'
import type { AdminNode } from './admin-node.ts'
import { askOthers } from './ask-others.ts'
import { endpoint } from './endpoint.ts'
import { flag, integer, listOf, named, record, text } from './schema.ts'

const PATH = '/cluster/upgrade'

const status = named(
  'UpgradeStatus',
  record({
    targetLevel: integer('The requested feature level, or the highest that every running node supports'),
    currentLevel: integer('Lowest feature level of the ranges that have a leader'),
    latestLevel: integer('Highest feature level that the answering node supports'),
    started: flag('Every service has begun to enable the target level, so a rollback is no longer possible'),
    done: flag('Every range is at the target level'),
    canStart: flag('Nothing blocks the upgrade, except in unavailable services'),
    outdatedNodes: listOf(text('Name of a node whose release does not support the target level')),
    blockers: listOf(text('Why the upgrade cannot start or finish now')),
    nextSteps: listOf(text('What to do about the blockers')),
    warnings: listOf(text('What the upgrade leaves out without being blocked by it')),
    services: listOf(
      named(
        'ServiceUpgrade',
        record({
          name: text('Service name'),
          ranges: integer('Ranges that have a leader'),
          upgradedRanges: integer('Ranges at the target level'),
          unavailable: flag('Some keys have no leader'),
        }),
      ),
    ),
  }),
)

export const upgradeEndpoints = [
  endpoint({
    method: 'GET',
    path: PATH,
    operationId: 'getUpgradeStatus',
    about: 'Show the progress of the upgrade to a feature level, and what blocks it.',
    takes: ['level'],
    answers: status,
    handle: (node, { level }) => statusAt(node, level),
  }),

  endpoint({
    method: 'PUT',
    path: PATH,
    operationId: 'startUpgrade',
    about: 'Start the irreversible upgrade of all services. Returns 503 and changes nothing if it is blocked.',
    takes: ['level'],
    answers: status,
    handle: async (node, { level }) => {
      const before = statusAt(node, level)
      if (!before.canStart) {
        const verb = before.started ? 'finish the upgrade' : 'upgrade'
        throw new KvError('TryLater', `cannot ${verb}: ${before.blockers.join('; ')}`, {
          hint: before.nextSteps.join('; '),
        })
      }
      if (!before.started) await confirmMajority(node)
      await node.enableLevel(before.targetLevel)
      return { ...before, started: true }
    },
  }),
]

/** @throws KvError BadRequest for a level that is not an upgrade target of this release */
function statusAt(node: AdminNode, given: string | undefined): UpgradeStatus {
  const level = given === undefined ? undefined : Number(given)
  if (level !== undefined && !(Number.isInteger(level) && level > FIRST_LEVEL && level <= LATEST_LEVEL)) {
    throw new KvError('BadRequest', `cannot upgrade to feature level "${given}"`, {
      hint: `give a level from ${FIRST_LEVEL + 1} to ${LATEST_LEVEL}`,
    })
  }
  return upgradeStatus(node.landscapes(), { level, nodes: node.health().nodes })
}

/**
 * For some seconds after a partition, gossip still shows the other side as alive.
 * @throws KvError TryLater
 */
async function confirmMajority(node: AdminNode): Promise<void> {
  const members = node.members().length
  const reached = 1 + (await askOthers(node, PATH)).length
  if (2 * reached > members) return
  throw new KvError('TryLater', `cannot upgrade: the contacted node reaches only ${reached} of ${members} nodes`, {
    hint: 'start the missing nodes, or repair the network',
  })
}
