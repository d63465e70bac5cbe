import type { v1 } from '@base-kv/protocol'
import { type Incarnations, memberRoute, membershipOf } from './shared-topic.ts'

/**
 * The routes to remove when a session is deleted, including its shared-subscription memberships. Call this before
 * deleting the session, so that the removal cannot cancel a later subscription.
 */
export function routesOfSession(
  client: string,
  found: v1.GetSessionReply.$Properties,
  incarnations: Incarnations,
): v1.Route.$Properties[] {
  const filters = (found.subscriptions ?? []).map(({ filter }) => filter ?? '')
  return [
    ...filters.flatMap((filter) => membershipOf(client, filter) ?? []).map((one) => memberRoute(one, incarnations)),
    ...filters.map((filter) => ({ filter, receiver: client, incarnation: found.session?.stamp ?? 0 })),
  ]
}
