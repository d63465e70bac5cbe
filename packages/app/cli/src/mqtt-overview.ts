/** Asks the best-informed node about the MQTT brokers. */
import { toKvError } from '@base-kv/base'
import type { ClusterDescription } from '@base-kv/client/internal'
import { callAdmin, type Read } from './call-admin.ts'
import type { ClientFlags } from './client-options.ts'

export interface BrokerList {
  readonly brokers: Read['/mqtt/brokers']
  /** Flags that select the node that answered. */
  readonly source: ClientFlags
}

export interface MqttOverview {
  readonly brokers: Read['/mqtt/brokers']
  readonly tenants: Read['/mqtt/tenants']
}

type Node = ClusterDescription['nodes'][number]

const badLinks = ({ store }: Node): number => (store?.disconnected?.length ?? 0) + (store?.slowLinks?.length ?? 0)

/**
 * The addresses of the nodes that answered, which excludes those of another cluster. A node that is cut off knows the
 * least, and one that has just started may not know of a dead broker yet.
 */
export const bestInformedFirst = ({ nodes }: ClusterDescription): string[] =>
  nodes
    .toSorted((a, b) => badLinks(a) - badLinks(b) || (b.store?.uptimeMs ?? 0) - (a.store?.uptimeMs ?? 0))
    .flatMap(({ address, store }) => (store ? address : []))

/**
 * Passes over nodes that fail.
 * @throws KvError if no node lists brokers
 */
export async function listBrokers(flags: ClientFlags, addresses: readonly string[]): Promise<BrokerList> {
  let failure: unknown
  for (const source of addresses.length > 0 ? addresses.map((endpoints) => ({ ...flags, endpoints })) : [flags]) {
    try {
      return { brokers: await callAdmin(source, { path: '/mqtt/brokers' }), source }
    } catch (thrown) {
      failure ??= thrown
    }
  }
  throw toKvError(failure)
}

/** The brokers are still worth showing if counting fails. */
export const withTenants = async ({ brokers, source }: BrokerList): Promise<MqttOverview> => ({
  brokers,
  tenants: brokers.length > 0 ? await callAdmin(source, { path: '/mqtt/tenants' }).catch(() => []) : [],
})
