import type { ClusterHealth } from '@base-kv/health'
import { callAdmin } from './call-admin.ts'
import type { ClientFlags } from './client-options.ts'

/**
 * By service, the IDs of the ranges whose copy waits for those in flight. Only the balancers know them.
 * The list only annotates the output, so a failure is not an error.
 */
export async function waitingCopies(
  flags: ClientFlags,
  { copies = [] }: ClusterHealth,
): Promise<Map<string, string[]>> {
  const waiting = new Map<string, string[]>()
  for (const service of new Set(copies.map((copy) => copy.service))) {
    const why = await callAdmin({ ...flags, service }, { path: '/store/balancer/why' }).catch(() => null)
    const ids = why?.ranges.flatMap(({ id, balancers }) =>
      balancers.some(({ rule }) => rule === 'copySlots') ? id : [],
    )
    if (ids?.length) waiting.set(service, ids)
  }
  return waiting
}
