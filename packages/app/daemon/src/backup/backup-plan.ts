import type { Overlay } from '@base-kv/overlay'
import type { v1 } from '@base-kv/protocol'
import { retirements } from '../membership/gossip-records.ts'

/** Balancer overrides and pins. Other registers describe nodes that a restored cluster does not have. */
const SAVED_REGISTERS = /^[bp]\//

/**
 * The services to back up and the nodes to read them from.
 * @param services from the durable member lists
 */
export function backupPlan(overlay: Overlay, services: readonly string[]): v1.BackupPlanReply.$Properties {
  const { stores } = overlay.landscape()
  const leading = stores.filter(
    ({ live, descriptor }) => live && descriptor.ranges?.some(({ role }) => role === 'Leader'),
  )
  const retired = new Set([...retirements(overlay.choices()).values()].flatMap((one) => one.stores))
  const current = stores.filter(({ live, descriptor }) => live || !retired.has(descriptor.id ?? ''))
  return {
    // Includes services whose stores are all down: a backup must fail rather than omit them.
    services: [...new Set([...services, ...current.flatMap(({ descriptor }) => descriptor.name ?? [])])],
    leaders: [...new Set(leading.flatMap(({ descriptor }) => descriptor.address ?? []))],
    overrides: Object.fromEntries([...overlay.choices()].filter(([key]) => SAVED_REGISTERS.test(key))),
  }
}
