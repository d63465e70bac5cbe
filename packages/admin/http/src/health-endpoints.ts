/** Liveness and readiness probes, and the health of the cluster. */
import { KvError, shortRangeId, toKvError } from '@base-kv/base'
import { isWriteOutage } from '@base-kv/health'
import type { RangeDescriptor } from '@base-kv/landscape'
import type { AdminNode } from './admin-node.ts'
import { endpoint, isOn } from './endpoint.ts'
import { clusterHealthSchema } from './health-schema.ts'
import { flag, integer, listOf, named, record, text } from './schema.ts'

/** Named in one answer. */
const NAMED_MAX = 100
const LIVE = { status: 'ok' }

export const healthEndpoints = [
  endpoint({
    method: 'GET',
    path: '/healthz',
    operationId: 'getLiveness',
    about: 'Check that the process responds. Succeeds during start-up too.',
    answers: named('Liveness', record({ status: text('Always ok') })),
    handle: () => LIVE,
    handleUntrusted: () => LIVE,
  }),

  endpoint({
    method: 'GET',
    path: '/readyz',
    operationId: 'getReadiness',
    about:
      'Check that this node has joined the cluster and opened its stores. Returns 503 until then, and once it is decommissioned. With node.processes, the first node also returns 503 while another node of its machine is down.',
    takes: ['strict'],
    answers: named(
      'Readiness',
      record({
        ready: flag('Always true'),
        leaderless: listOf(text(`ID of a range without a leader; at most ${NAMED_MAX} are listed`)),
        leaderlessCount: integer('Number of ranges without a leader'),
      }),
    ),
    handle: (node, { strict }) => readiness(node, isOn(strict)),
    handleUntrusted: (node, { strict }) => {
      try {
        return readiness(node, isOn(strict))
      } catch (thrown) {
        // The causes name the keys at which ranges start and end.
        const { code, reason } = toKvError(thrown)
        throw new KvError(code, 'this node is not ready', { reason, hint: 'see `base-kv status` for the cause' })
      }
    },
  }),

  endpoint({
    method: 'GET',
    path: '/cluster/health',
    operationId: 'getClusterHealth',
    about: 'Show the health of all services and nodes, as `base-kv status` does. Returns 200 during an outage too.',
    answers: clusterHealthSchema,
    handle: (node) => {
      const own = [...node.landscapes().values()].flatMap(({ stores }) => stores).find(({ host }) => host === node.host)
      return { ...node.health(), ...(own && { servedBy: own.node }) }
    },
  }),
]

/** @throws KvError TryLater if the node is not ready */
function readiness(node: AdminNode, isStrict: boolean) {
  const joined = node.joined()
  const waiting = [...node.landscapes().keys()].filter((name) => !joined.has(name))
  if (waiting.length > 0 || joined.size === 0) {
    const cause = node
      .health()
      .problems.find(
        ({ severity, service }) => severity === 'critical' && (service === undefined || waiting.includes(service)),
      )
    throw new KvError('TryLater', `not joined yet: ${waiting.join(', ') || 'no store has reported yet'}`, {
      hint: cause?.hint ?? 'retry; if this persists, see `base-kv status`',
    })
  }
  if (node.isDecommissioned()) {
    throw new KvError('TryLater', 'this node is decommissioned', {
      reason: 'decommissioned',
      hint: 'stop it, or see `base-kv status` for how to return it to service',
    })
  }
  const siblings = node.missingSiblings()
  if (siblings.length > 0) {
    throw new KvError('TryLater', `other nodes of this machine are down: ${siblings.join(', ')}`, {
      hint: 'retry; if this persists, see the log of `base-kv node start` on this machine',
    })
  }
  const replicas = [...node.landscapes().values()].flatMap(({ stores }) => stores.flatMap(({ ranges }) => ranges))
  const leaderless = leaderlessOf(replicas)
  if (isStrict) requireServing(node, leaderless)
  return { ready: true, leaderless: listed(leaderless), leaderlessCount: leaderless.length }
}

/** @throws KvError TryLater unless every key is served, no range is leaderless and this node has its replicas */
function requireServing(node: AdminNode, leaderless: readonly string[]): void {
  const { problems, services } = node.health()
  // Diverged replicas are critical but still serve, and taking every node out of rotation would not help.
  const outages = problems.filter(({ severity, code }) => severity === 'critical' && code !== 'ReplicasDiffer')
  if (outages[0]) {
    const count = services.reduce((sum, { unavailableRanges }) => sum + unavailableRanges, 0)
    const head =
      count > 0 ? `${count} ranges ${outages.some(isWriteOutage) ? 'are unavailable' : 'have no leader'}: ` : ''
    throw new KvError('TryLater', head + outages.map(({ message }) => message).join('; '), { hint: outages[0].hint })
  }
  // The list comes from gossip alone, so it can differ from the health check during an election, split or merge.
  if (leaderless.length > 0) {
    throw new KvError(
      'TryLater',
      `${leaderless.length} ranges have no leader: ${listed(leaderless).map(shortRangeId).join(', ')}`,
      {
        hint: 'retry; if this persists, see `base-kv range list`',
      },
    )
  }
  const missing = node.missingReplicas()
  if (missing.length === 0) return
  throw new KvError('TryLater', `waiting for ${missing.length} replicas; ${missing[0]}`, {
    reason: 'replicasMissing',
    hint:
      problems.find(({ code }) => code === 'LinkDown' || code === 'NodeDegraded')?.hint ??
      'the replica-count balancer restores them; see `base-kv balancer plan`',
  })
}

const listed = (ranges: readonly string[]): readonly string[] => ranges.slice(0, NAMED_MAX)

/** Sorted. */
function leaderlessOf(replicas: readonly RangeDescriptor[]): string[] {
  const led = new Map<string, boolean>()
  for (const { id, role } of replicas) led.set(id, led.get(id) || role === 'Leader')
  return [...led].flatMap(([id, isLed]) => (isLed ? [] : [id])).sort()
}
