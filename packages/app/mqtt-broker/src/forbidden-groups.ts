import type { AedesPersistence } from '@base-kv/aedes-persistence/internal'
import { membershipOf } from '@base-kv/broker-state/internal'
import type { Client } from 'aedes'
import type { Access } from './access.ts'

/**
 * Removes a restored session from the shared subscriptions that its user may not read. As a member it would keep taking a
 * share of the group's messages, which would then be discarded.
 */
export async function leaveForbiddenGroups(
  client: Client,
  access: Access,
  persistence: AedesPersistence,
): Promise<void> {
  const { subscriptions } = await persistence.state.inboxes.getSession({
    tenant: persistence.tenant,
    client: client.id,
  })
  const unsubscriptions = (subscriptions ?? []).flatMap(({ filter }) => {
    const member = membershipOf(client.id, filter ?? '')
    if (!member || access.maySubscribe(client, member.filter)) return []
    return `$${member.ordered ? 'o' : ''}share/${member.group}/${member.filter}`
  })
  if (unsubscriptions.length === 0 || client.closed) return
  await new Promise<void>((resolve, reject) => {
    client.unsubscribe({ cmd: 'unsubscribe', unsubscriptions }, (error) => (error ? reject(error) : resolve()))
  })
}
