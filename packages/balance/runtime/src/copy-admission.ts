/**
 * The one check that every copy passes, whichever balancer proposes it and whether it is for a voter, a learner or a merge.
 * The receivers must have the disk space, and they and the sender must each have a free slot. More urgent copies come first, and do not wait
 * for the slots of less urgent ones.
 *
 * Every node admits the same proposals in the same order, including those that other nodes execute. The leaders thus share a
 * receiver's slots without asking it.
 */
import { formatSize, limits, type StoreId } from '@base-kv/base'
import { storeOf } from '@base-kv/landscape'
import { type Arrivals, observeArrivals, SPACE_REPORTED_MS } from './arrivals.ts'
import type { Finding, Move, View } from './balancer.ts'
import { copiesInFlight, type Copy, copyOf, isStuck, largestRangeBytes } from './copies.ts'
import { Headroom } from './headroom.ts'
import type { StoreFitness, Urgency } from './store-fitness.ts'

/** A store has this many slots for receiving copies, and as many for sending those of the ranges that it leads. */
const COPY_SLOTS = 3
/**
 * Until gossip has spread, leaders may admit different copies. If that could overfill a disk, a copy starts only when it has
 * stayed admitted for this long, so that the other leaders count it.
 */
const AGREEMENT_MS = 5_000
/** Racing leaders could overfill a disk that lacks room for this many copies of the largest range. */
const RACING_COPIES = 4 * COPY_SLOTS
/** How long a store leaves free slots to other leaders that start nothing, as they do if their plans differ. */
const YIELD_MAX_MS = 3 * AGREEMENT_MS

const AWAITS_AGREEMENT: Finding = {
  status: 'waiting',
  rule: 'diskFreeBytes',
  reason: 'disk space is short, so the other nodes must first learn of this copy',
}

/** What a controller remembers from one evaluation to the next. */
export interface CopyState {
  readonly arrivals: Arrivals
  /** Since when each copy that has not started has been admitted, by its range and receivers. */
  readonly admittedMs: ReadonlyMap<string, number>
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
  const urgencyOf = ({ range, target }: Copy): Urgency => fitness().urgencyOf(range.config, target)
  const proposals = moves.flatMap((move) => {
    const copy = copyOf(move.command, landscape)
    return copy ? { move, copy, urgency: urgencyOf(copy) } : []
  })
  const obstacles = new Map<Move, Finding>()
  const admittedMs = new Map<string, number>()
  let capacity: Capacity | undefined
  for (const proposal of proposals.toSorted((a, b) => b.urgency - a.urgency)) {
    const { move, copy } = proposal
    capacity ??= new Capacity(view, arrivals, urgencyOf)
    const obstacle = capacity.obstacle(copy, proposal.urgency)
    if (obstacle) {
      obstacles.set(move, obstacle)
      continue
    }
    const key = [copy.range.id, ...copy.receivers.toSorted()].join()
    const sinceMs = before?.admittedMs.get(key) ?? nowMs
    admittedMs.set(key, sinceMs)
    const waitMs = sinceMs + AGREEMENT_MS - nowMs
    if (waitMs > 0 && capacity.isTight(copy)) obstacles.set(move, { ...AWAITS_AGREEMENT, waitMs })
    capacity.reserveSpace(copy)
    if (move.command.store === local || nowMs - sinceMs < YIELD_MAX_MS) capacity.occupySlots(copy, proposal.urgency)
  }
  const waits = [
    ...[...admittedMs.values()].flatMap((sinceMs) => [sinceMs + AGREEMENT_MS - nowMs, sinceMs + YIELD_MAX_MS - nowMs]),
    ...arrivals.recent.map(({ atMs }) => (atMs === null ? 0 : atMs + SPACE_REPORTED_MS - nowMs)),
  ].filter((ms) => ms > 0)
  return {
    state: { arrivals, admittedMs },
    obstacles,
    waitMs: obstacles.size > 0 && waits.length > 0 ? Math.min(...waits) : null,
  }
}

type Direction = 'sends' | 'receives'

/** The disk space and the slots that the copies in flight and the admitted ones leave. */
class Capacity {
  readonly #view: CopyView
  readonly #headroom: Headroom
  readonly #racingBytes: number
  /** The slots that copies of at least each urgency use. */
  readonly #used = new Map<`${StoreId} ${Direction} ${number}`, number>()

  constructor(view: CopyView, { recent }: Arrivals, urgencyOf: (copy: Copy) => Urgency) {
    this.#view = view
    this.#headroom = new Headroom(view)
    this.#racingBytes = RACING_COPIES * largestRangeBytes(view.landscape)
    for (const { store, bytes, atMs } of recent) if (atMs !== null) this.#headroom.add(store, bytes)
    for (const copy of copiesInFlight(view.landscape))
      if (!isStuck(copy, view.landscape)) this.occupySlots(copy, urgencyOf(copy))
  }

  obstacle(copy: Copy, urgency: Urgency): Finding | null {
    const nameOf = (store: StoreId): string => storeOf(this.#view.landscape, store)?.node ?? `store ${store}`
    const full = this.#headroom.lackingSpace(copy.receivers, copy.bytes)
    if (full !== undefined) {
      const reason = `${nameOf(full)} has too little disk space for another ${formatSize(copy.bytes)}`
      return { status: 'blocked', rule: 'diskFreeBytes', reason }
    }
    for (const { store, direction, slots } of slotsOf(copy)) {
      const measured = this.#used.get(`${store} ${direction} ${urgency}`) ?? 0
      if (measured === 0 || Math.round(measured + slots) <= COPY_SLOTS) continue
      const reason = `${nameOf(store)} ${direction} other copies first`
      return { status: 'waiting', rule: 'copySlots', measured, limit: COPY_SLOTS, reason }
    }
    return null
  }

  isTight({ receivers }: Copy): boolean {
    return this.#headroom.lackingSpace(receivers, this.#racingBytes) !== undefined
  }

  reserveSpace({ receivers, bytes }: Copy): void {
    for (const store of receivers) this.#headroom.add(store, bytes)
  }

  occupySlots(copy: Copy, urgency: Urgency): void {
    for (const { store, direction, slots } of slotsOf(copy)) {
      for (let level = 0; level <= urgency; level++) {
        const key = `${store} ${direction} ${level}` as const
        this.#used.set(key, (this.#used.get(key) ?? 0) + slots)
      }
    }
  }
}

function* slotsOf({
  sender,
  receivers,
  bytes,
}: Copy): Generator<{ store: StoreId; direction: Direction; slots: number }> {
  const slots = Math.min(1, bytes / limits.copySlotBytes)
  for (const store of receivers) yield { store, direction: 'receives', slots }
  // The voters send only the first copy. The leader's slots stand for those of its followers.
  if (sender !== null) yield { store: sender, direction: 'sends', slots }
}
