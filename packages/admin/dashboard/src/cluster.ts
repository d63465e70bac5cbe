/** The selected service and its placement, which every view shares. */
import { shortRangeId } from '@base-kv/base'
import { createContext } from 'preact'
import { useContext } from 'preact/hooks'
import type { PlacedRange, Placement } from '@base-kv/history'
import { type Polled, usePoll } from './api/hooks.ts'
import { request, storePath } from './api/request.ts'
import { compareNames } from './format.ts'

const POLL_MS = 400
/** A paused node keeps its connections open, so only a timeout reveals it. */
const TIMEOUT_MS = 5_000
const FIRST_TIMEOUT_MS = 20_000

export interface Cluster extends Placement {
  readonly service: string
  readonly version: string
  readonly servedBy: string | null
  /** By full and short ID. A short ID that several ranges share maps to undefined. */
  readonly rangesById: ReadonlyMap<string, PlacedRange | undefined>
  /** The serving node has stopped answering. */
  readonly isStale?: boolean
}

export const ClusterContext = createContext<Cluster | undefined>(undefined)

export const useCluster = (): Cluster => useContext(ClusterContext) as Cluster

function indexById(ranges: readonly PlacedRange[]): Cluster['rangesById'] {
  const byId = new Map<string, PlacedRange | undefined>()
  for (const range of ranges) {
    const short = shortRangeId(range.id)
    byId.set(short, byId.has(short) ? undefined : range).set(range.id, range)
  }
  return byId
}

export const usePlacement = (service: string): Polled<Cluster> =>
  usePoll<Cluster>(storePath(service, 'placement'), POLL_MS, {
    async read(previous) {
      const path = storePath(service, 'placement', previous ? { known_version: previous.version } : {})
      const timeoutMs = previous ? TIMEOUT_MS : FIRST_TIMEOUT_MS
      const next = await request<Omit<Cluster, 'service' | 'rangesById'>>('GET', path, { timeoutMs })
      if (next.version === previous?.version) return previous
      return {
        ...next,
        service,
        nodes: next.nodes.toSorted(
          (a, b) =>
            compareNames(a.zone ?? '', b.zone ?? '') ||
            compareNames(a.machine ?? '', b.machine ?? '') ||
            compareNames(a.name, b.name),
        ),
        rangesById: indexById(next.ranges),
      }
    },
  })
