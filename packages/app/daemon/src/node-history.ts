/** Connects the history to gossip, the peer links and the request counters. */
import type { HostId } from '@base-kv/base'
import { History, type PlacementSource } from '@base-kv/history'
import type { LandscapeView } from '@base-kv/overlay'
import type { NodePeers } from '@base-kv/server'
import type { FigureSources } from './figures.ts'
import { landscapesOf } from './landscapes.ts'
import type { Roster } from './membership/roster.ts'
import { realClock } from './real-doors.ts'

interface NodeHistoryDeps extends Pick<FigureSources, 'overlay' | 'gateway' | 'stores'> {
  readonly peers: NodePeers
  readonly roster: Roster
}

export function nodeHistory(host: HostId, { overlay, gateway, stores, peers, roster }: NodeHistoryDeps): History {
  let cached: { picture: LandscapeView; links: string; source: PlacementSource } | undefined
  const source = (): PlacementSource => {
    const picture = overlay.landscape()
    // A broken link shows a crash seconds before gossip declares it.
    const reachable = new Set([host, ...peers.known().flatMap((peer) => (peer.connected ? peer.host : []))])
    const links = [...reachable].join()
    if (cached?.picture !== picture || cached.links !== links) {
      const live = picture.stores.flatMap((store) => (store.live && reachable.has(store.host) ? store.descriptor : []))
      const next = { stores: live, members: roster.members(), landscapes: landscapesOf(picture) }
      const previous = cached?.picture.retired?.join() === picture.retired?.join() ? cached?.source : undefined
      cached = { picture, links, source: previous && hasSameReplicas(previous, next) ? previous : next }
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
  sameItems(a.members, b.members, (x, y) => x.id === y.id) &&
  sameItems(
    a.stores,
    b.stores,
    (x, y) =>
      x.hostId === y.hostId &&
      x.epoch === y.epoch &&
      x.leaving === y.leaving &&
      sameItems(x.ranges ?? [], y.ranges ?? [], Object.is),
  )

const sameItems = <T>(a: readonly T[], b: readonly T[], same: (x: T, y: T) => boolean): boolean =>
  a.length === b.length && a.every((item, index) => same(item, b[index] as T))
