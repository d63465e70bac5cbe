/** Publishes balancer state in the replicated maps, beside the landscape entries. */
import type { HostId } from '@base-kv/base'
import type { OwnedMaps } from '@base-kv/crdt'

const PREFIX = 'b/'

export interface BalancerState {
  readonly host: HostId
  readonly live: boolean
  readonly key: string
  readonly value: Uint8Array
}

export const stateEntryKey = (key: string): string => PREFIX + key

export const balancerStates = (maps: OwnedMaps, isLive: (host: HostId) => boolean): BalancerState[] =>
  [...maps.owners].flatMap((host) =>
    [...(maps.get(host)?.values() ?? [])].flatMap(([key, value]) =>
      key.startsWith(PREFIX) ? [{ host, live: isLive(host), key: key.slice(PREFIX.length), value }] : [],
    ),
  )
