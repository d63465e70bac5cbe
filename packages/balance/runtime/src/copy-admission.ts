/**
 * The one check that every copy passes, whichever balancer proposes it and whether it is for a voter, a learner or a merge.
 * The receivers must have the disk space, and they and the sender must each have a free slot. Repairs come first, and do not wait
 * for the slots of other copies.
 *
 * Every node admits the same proposals in the same order, including those that other nodes execute. The leaders thus share a
 * receiver's slots without asking it.
 */
import { formatSize, type RangeId, type StoreId } from '@base-kv/base/internal'
import { storeOf } from '@base-kv/landscape/internal'
import { type Arrivals, observeArrivals, SPACE_REPORTED_MS } from './arrivals.ts'
import type { Finding, Move, View } from './balancer.ts'
import { copiesInFlight, type Copy, copyOf } from './copies.ts'
import { Headroom } from './headroom.ts'
import type { StoreFitness } from './store-fitness.ts'

/** Of each store, for receiving and again for sending. A range that moves to another copyset is sent three times. */
const COPY_SLOTS = 3
/** A smaller range takes part of a slot, because its copy ends about as soon as gossip has reported it. */
const SLOT_BYTES = 128 * 1_048_576
/** How long a store leaves free slots to other leaders that start nothing, as they do if their plans differ. */
const YIELD_MAX_MS = 15_000

/** What a controller remembers from one evaluation to the next. */
export interface CopyState {
  readonly arrivals: Arrivals
  /** The copies that were admitted for other leaders and have not started, with the time of their first admission. */
  readonly yieldedMs: ReadonlyMap<RangeId, number>
}

export interface CopyVerdicts {
  readonly state: CopyState
  /** The moves that must wait. */
  readonly obstacles: ReadonlyMap<Move, Finding>
  /** When an obstacle may end without a change of the landscape; null if there is none. */
  readonly waitMs: number | null
}

type CopyView = Pick<View, 'landscape' | 'nodes' | 'local' | 'nowMs'> & { readonly copies?: CopyState | undefined }

/** @param moves of the whole cluster, the most urgent first */
export function admitCopies(moves: readonly Move[], view: CopyView, fitness: () => StoreFitness): CopyVerdicts {
  const { landscape, local, nowMs, copies: before } = view
  const arrivals = observeArrivals(before?.arrivals, landscape, nowMs)
  const isRepair = ({ range: { config }, target }: Copy): boolean =>
    target.voters.length > config.voters.length || fitness().replacesVoter(config, target)
  const proposals = moves.flatMap((move) => {
    const copy = copyOf(move.command, landscape)
    return copy ? { move, copy, isRepair: isRepair(copy) } : []
  })
  const [obstacles, yieldedMs] = [new Map<Move, Finding>(), new Map<RangeId, number>()]
  let capacity: Capacity | undefined
  for (const proposal of proposals.toSorted((a, b) => Number(b.isRepair) - Number(a.isRepair))) {
    const { move, copy } = proposal
    capacity ??= new Capacity(view, arrivals, isRepair)
    const obstacle = capacity.obstacle(copy, proposal.isRepair)
    if (obstacle) {
      obstacles.set(move, obstacle)
      continue
    }
    const sinceMs = move.command.store === local ? nowMs : (before?.yieldedMs.get(copy.range.id) ?? nowMs)
    yieldedMs.set(copy.range.id, sinceMs)
    if (nowMs - sinceMs < YIELD_MAX_MS) capacity.reserve(copy, proposal.isRepair)
  }
  const waits = [
    ...[...yieldedMs.values()].map((sinceMs) => sinceMs + YIELD_MAX_MS - nowMs),
    ...arrivals.recent.map(({ atMs }) => (atMs === null ? 0 : atMs + SPACE_REPORTED_MS - nowMs)),
  ].filter((ms) => ms > 0)
  return {
    state: { arrivals, yieldedMs },
    obstacles,
    waitMs: obstacles.size > 0 && waits.length > 0 ? Math.min(...waits) : null,
  }
}

type Direction = 'sends' | 'receives'

/** The disk space and the slots that the copies in flight and the admitted ones leave. */
class Capacity {
  readonly #view: CopyView
  readonly #headroom: Headroom
  readonly #used = new Map<`${StoreId} ${Direction}`, { readonly all: number; readonly repairs: number }>()

  constructor(view: CopyView, { recent }: Arrivals, isRepair: (copy: Copy) => boolean) {
    this.#view = view
    this.#headroom = new Headroom(view)
    for (const { store, bytes, atMs } of recent) if (atMs !== null) this.#headroom.add(store, bytes)
    for (const copy of copiesInFlight(view.landscape)) this.#occupy(copy, isRepair(copy))
  }

  obstacle(copy: Copy, isRepair: boolean): Finding | null {
    const nameOf = (store: StoreId): string => storeOf(this.#view.landscape, store)?.node ?? `store ${store}`
    const full = this.#headroom.lackingSpace(copy.receivers, copy.bytes)
    if (full !== undefined) {
      const reason = `${nameOf(full)} has too little disk space for another ${formatSize(copy.bytes)}`
      return { status: 'blocked', rule: 'diskFreeBytes', reason }
    }
    for (const { store, direction, slots } of slotsOf(copy)) {
      const measured = this.#used.get(`${store} ${direction}`)?.[isRepair ? 'repairs' : 'all'] ?? 0
      if (measured === 0 || Math.round(measured + slots) <= COPY_SLOTS) continue
      const reason = `${nameOf(store)} ${direction} other copies first`
      return { status: 'waiting', rule: 'copySlots', measured, limit: COPY_SLOTS, reason }
    }
    return null
  }

  reserve(copy: Copy, isRepair: boolean): void {
    for (const store of copy.receivers) this.#headroom.add(store, copy.bytes)
    this.#occupy(copy, isRepair)
  }

  #occupy(copy: Copy, isRepair: boolean): void {
    for (const { store, direction, slots } of slotsOf(copy)) {
      const { all = 0, repairs = 0 } = this.#used.get(`${store} ${direction}`) ?? {}
      this.#used.set(`${store} ${direction}`, { all: all + slots, repairs: repairs + (isRepair ? slots : 0) })
    }
  }
}

function* slotsOf({
  sender,
  receivers,
  bytes,
}: Copy): Generator<{ store: StoreId; direction: Direction; slots: number }> {
  const slots = Math.min(1, bytes / SLOT_BYTES)
  for (const store of receivers) yield { store, direction: 'receives', slots }
  if (sender !== null) yield { store: sender, direction: 'sends', slots: slots * receivers.length }
}
