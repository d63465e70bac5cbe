/** Asks the ranges that hold leases whether they have ended. An ended lease never returns, because revisions only rise. */
import { v1 } from '@base-kv/protocol'
import type { Caller } from '../caller.ts'
import { KvQuery } from '../kv-commands.ts'
import { byKey } from '../spans.ts'
import { type KeyAt, keyAtToWire } from '../state/entry.ts'

const LEASES_PER_QUERY = 1024

export const leaseName = ({ key, revision }: KeyAt): string => `${revision}:${key}`

/** Yields the leases that have ended, one range at a time. @throws KvError */
export async function* endedLeases(caller: Caller, leases: readonly KeyAt[]): AsyncGenerator<KeyAt[]> {
  const rest = [...new Map(leases.map((lease) => [leaseName(lease), lease])).values()].sort(byKey)
  for (let first = rest[0]; first; first = rest[0]) {
    const body = v1.RemoveRequest.encode({ keys: rest.slice(0, LEASES_PER_QUERY).map(keyAtToWire) }).finish()
    const { ended } = v1.LeaseStates.decode(await caller.read(first.key, KvQuery.leases, body))
    yield rest.splice(0, ended.length).filter((_, index) => ended[index])
  }
}
