/** A node learns of a split or a new leader through gossip, some time after the command that caused it has returned. */
import { setTimeout as sleep } from 'node:timers/promises'
import { clusterView, type RangeView } from '@base-kv/health'
import { effectiveRoute } from '@base-kv/landscape'
import type { AdminNode } from './admin-node.ts'
import { landscapeOf } from './landscape-endpoints.ts'

const DESCRIBE_WITHIN_MS = 500
const GOSSIP_WITHIN_MS = 2_000
const POLL_MS = 100

/**
 * Asks the nodes for their ranges, and waits a limited time until this node's route has caught up with the answers.
 * @throws KvError NotFound for an unknown service
 */
export async function awaitRoute(node: AdminNode, service: string): Promise<void> {
  landscapeOf(node, service)
  const ranges = await currentRanges(node, service)
  for (let waitedMs = 0; waitedMs < GOSSIP_WITHIN_MS && isBehind(node, service, ranges); waitedMs += POLL_MS)
    await sleep(POLL_MS)
}

async function currentRanges(node: AdminNode, service: string): Promise<readonly RangeView[]> {
  try {
    return clusterView(await node.client(service).describe({ timeoutMs: DESCRIBE_WITHIN_MS })).ranges
  } catch {
    // No node has answered in time, so the caller relies on gossip alone.
    return []
  }
}

function isBehind(node: AdminNode, service: string, ranges: readonly RangeView[]): boolean {
  const route = effectiveRoute(landscapeOf(node, service))
  const routed = new Map<string, (typeof route)[number]>(route.map((entry) => [entry.range.id, entry]))
  const lagging = ranges.filter(({ id, ver, term }) => {
    const known = routed.get(id)?.range
    return !known || known.ver.high < ver.high || known.term < term
  })
  if (lagging.length === 0) return false
  // Waiting does not help a range that is down. A planned change of leader has the severity "info".
  const outages = node.health().problems.filter((one) => one.service === service && one.code === 'RangeUnavailable')
  const down = new Set(outages.flatMap(({ severity, range }) => (severity === 'info' ? [] : range)))
  return lagging.some(({ id, leader }) => leader !== null || !down.has(id))
}
