/** Runs the garbage collection that `Sweeper` runs in the background, at a moment that the test chooses. */
import { SWEEP } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import type { ServiceCluster } from './service-cluster.ts'

export const FIRST_KEY: Uint8Array = new Uint8Array(0)

/** Scans one step from `from`, without executing the commands that it finds. */
export async function sweepStep({ caller, clock }: ServiceCluster, from: Uint8Array): Promise<v1.SweepReply> {
  const body = v1.SweepRequest.encode({ from, nowMs: clock.wallMs() }).finish()
  return v1.SweepReply.decode(await caller.call({ key: from, kind: SWEEP, write: false, body }))
}

export async function executeSweep({ caller }: ServiceCluster, { commands }: v1.SweepReply): Promise<void> {
  for (const { key, kind, body } of commands) await caller.call({ key: key!, kind: kind!, write: true, body: body! })
}

/** One complete pass over every range. */
export async function sweepAll(service: ServiceCluster): Promise<void> {
  for (const { boundary } of [...service.node.store.ranges]) {
    let from = boundary?.start ?? FIRST_KEY
    do {
      const reply = await sweepStep(service, from)
      await executeSweep(service, reply)
      from = reply.next
    } while (from.length > 0)
  }
}
