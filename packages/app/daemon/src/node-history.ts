/** Connects the history to gossip, the peer links and the request counters. */
import type { HostId } from '@base-kv/base'
import { History, type PlacementSource } from '@base-kv/history'
import type { LandscapePicture } from '@base-kv/overlay'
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
  let cached: { picture: LandscapePicture; links: string; source: PlacementSource } | undefined
  const source = (): PlacementSource => {
    const picture = overlay.landscape()
    // A broken link shows a crash seconds before gossip declares it.
    const reachable = new Set([host, ...peers.known().flatMap((peer) => (peer.connected ? peer.host : []))])
    const links = [...reachable].join()
    if (cached?.picture !== picture || cached.links !== links) {
      const live = picture.stores.flatMap((store) => (store.live && reachable.has(store.host) ? store.descriptor : []))
      cached = {
        picture,
        links,
        source: { stores: live, members: roster.members(), landscapes: landscapesOf(picture) },
      }
    }
    return cached.source
  }
  return new History(
    { host },
    {
      clock: realClock,
      source,
      requests: (service) => gateway.totals(service),
      replicas: (service) => stores.get(service)?.describe().ranges ?? [],
    },
  )
}
