/** Connects the history to gossip, the peer links and the request counters. */
import type { HostId } from '@base-kv/base'
import { realClock } from '@base-kv/process'
import { History, type PlacementSource } from '@base-kv/history'
import { diskImpairment } from '@base-kv/landscape'
import type { LandscapeView } from '@base-kv/overlay'
import type { NodePeers } from '@base-kv/server'
import type { MetricSources } from '../metrics/node-metrics.ts'
import { landscapesOf } from '../landscapes.ts'
import type { Membership } from '../membership/membership.ts'

interface NodeHistoryDeps extends Pick<MetricSources, 'overlay' | 'gateway' | 'stores'> {
  readonly peers: NodePeers
  readonly membership: Membership
}

export function nodeHistory(host: HostId, { overlay, gateway, stores, peers, membership }: NodeHistoryDeps): History {
  let cached: { view: LandscapeView; links: string; source: PlacementSource } | undefined
  const source = (): PlacementSource => {
    const view = overlay.landscape()
    // A broken link shows a crash seconds before gossip declares it.
    const reachable = new Set([host, ...peers.known().flatMap((peer) => (peer.connected ? peer.host : []))])
    const links = [...reachable].join()
    if (cached?.view !== view || cached.links !== links) {
      const live = view.stores.flatMap((store) => (store.live && reachable.has(store.host) ? store.descriptor : []))
      const leftHosts = new Set(overlay.members().flatMap((member) => (member.state === 'left' ? member.host : [])))
      const { roster } = membership
      const next = {
        stores: live,
        leftHosts,
        leftStores: roster.leftStores(),
        members: roster.members(),
        lifecycles: roster.lifecycles(),
        landscapes: landscapesOf(view),
      }
      const previous = cached?.view.retired?.join() === view.retired?.join() ? cached?.source : undefined
      cached = { view, links, source: previous && hasSameReplicas(previous, next) ? previous : next }
    }
    return cached.source
  }
  return new History(
    { host },
    {
      clock: realClock,
      source,
      stores: () => overlay.landscape().stores.flatMap(({ live, descriptor }) => (live ? descriptor : [])),
      usage: () => ({ uptimeMs: Math.round(process.uptime() * 1_000), memoryBytes: process.memoryUsage.rss() }),
      requests: (service) => gateway.totals(service),
      replicas: (service) => stores.get(service)?.describe().ranges ?? [],
    },
  )
}

/** CPU and disk statistics change even in an idle cluster. Gossip reuses the descriptors of unchanged replicas. */
const hasSameReplicas = (a: PlacementSource, b: PlacementSource): boolean =>
  a.leftStores?.size === b.leftStores?.size &&
  [...(a.lifecycles ?? [])].join() === [...(b.lifecycles ?? [])].join() &&
  sameItems(a.members, b.members, (x, y) => x.id === y.id) &&
  sameItems(
    a.stores,
    b.stores,
    (x, y) =>
      x.hostId === y.hostId &&
      x.epoch === y.epoch &&
      x.leaving === y.leaving &&
      diskImpairment(x)?.kind === diskImpairment(y)?.kind &&
      x.disconnected?.join() === y.disconnected?.join() &&
      sameItems(x.ranges ?? [], y.ranges ?? [], Object.is),
  )

const sameItems = <T>(a: readonly T[], b: readonly T[], same: (x: T, y: T) => boolean): boolean =>
  a.length === b.length && a.every((item, index) => same(item, b[index] as T))
