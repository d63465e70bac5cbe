/** The replica moves of one evaluation. Each is chosen as if the earlier ones were done, so they do not pile up on one store. */
import { formatDuration, type RangeId, type StoreId } from '@base-kv/base'
import type { RouteEntry, StoreDescriptor } from '@base-kv/landscape'
import { type Evidence, type Move, type View } from '@base-kv/runtime/internal'
import { CoolDowns } from '../cool-downs.ts'
import { Findings, isStable } from '../findings.ts'
import { COPY_POLICY, heldBack, justified, LoadGate } from '../load/load-gate.ts'
import { type Members, type MoveTargets, moveTargets } from './move-targets.ts'
import type { Payoff } from '../load/payoff.ts'
import { Placement } from '../placement/placement.ts'
import type { PlacementState } from '../placement/placement-state.ts'
import type { Giver } from '../placement/placement-types.ts'

/** After a membership change, a range is not rebalanced for this long. */
export const COOL_DOWN_MS = 30_000
export const COOLING_DOWN = `the range's replicas changed recently, and stay for at least ${formatDuration(COOL_DOWN_MS)}`
/** A membership change takes at most this long, unless its range is large. */
export const CHANGE_MAX_MS = 600_000
/** A leader executes only a few moves at once, and by then there is a new plan. */
export const MOVES_PER_LEADER_MAX = 8
export const WEIGHT_MOVES_MAX = 32

export class ReplicaPlan {
  readonly view: View
  readonly findings: Findings
  readonly coolDowns: CoolDowns
  readonly placement: Placement
  readonly gate: LoadGate
  /** The ranges whose move for load is not due yet. */
  readonly heldBack = new Set<RangeId>()
  readonly live: ReadonlyMap<StoreId, StoreDescriptor>
  readonly moves: Move[] = []
  /** The ranges that have a move, or will have one after their cool-down. */
  readonly planned = new Set<RangeId>()
  readonly targets: MoveTargets
  /** Why replicas cannot be counted reliably at the moment; null if they can. */
  uncertainty: string | null = null
  /** The benefit and cost of the moves for load that are due. */
  readonly #sides = new Map<RangeId, Payoff>()

  constructor(state: PlacementState, view: View) {
    this.view = view
    this.findings = new Findings(view)
    this.coolDowns = new CoolDowns(state.coolDowns, view, {
      firstSeen: 'isOver',
      // `ver.low` counts membership changes, but a new learner is visible a moment before it is counted.
      markOf: ({ range: { ver, config } }) => `${ver.low} ${config.learners.length}`,
      endsOnOperatorChange: true,
      longestMs: CHANGE_MAX_MS,
    })
    this.targets = moveTargets(state.targets, view)
    this.placement = new Placement(view, this.targets)
    this.gate = new LoadGate(state.load, view, COPY_POLICY, {
      planned: this.placement.load,
      measure: (measure) => this.placement.measureLoad(measure),
      // Ranges split in the busy phase of a cycle, which must not end the back-off.
      isReshaped: () => false,
    })
    this.live = new Map(view.landscape.stores.map((store) => [store.id, store]))
  }

  /** Stable ranges whose members are all live and have not diverged, that have no move yet, and whose last move did not just fail. */
  movable(): RouteEntry[] {
    return this.view.route.filter(
      ({ range }) =>
        isStable(range) &&
        !range.replicasDiffer &&
        !this.planned.has(range.id) &&
        !this.view.backingOff.has(range.id) &&
        range.config.voters.every((id) => this.live.has(id)) &&
        range.config.learners.every((id) => this.live.has(id)),
    )
  }

  /** The store to which the range's leader is pinned, if any. */
  pinned({ range }: RouteEntry): StoreId[] {
    const pin = this.view.pins?.leaders.get(range.id)
    return pin ? [pin.store] : []
  }

  giver({ range }: RouteEntry, stay: readonly StoreId[]): Giver {
    return {
      range: range.id,
      voters: range.config.voters,
      stay,
      avoided: this.view.failedNewcomers.get(range.id) ?? [],
    }
  }

  /** Whether an imbalance of load has lasted long enough for this move. If not, records why. */
  isDue({ range }: RouteEntry, from: StoreId, to: StoreId, copies = 1): boolean {
    const { load } = this.placement
    const weights = this.placement.weightsOf(range.id)
    const move = { load: weights.load, bytes: copies * weights.bytes }
    const obstacle = this.gate.obstacle(from, to, move)
    if (obstacle === null) {
      this.#sides.set(range.id, this.gate.sides(from, to, move))
      return true
    }
    const outlier = load.side(from) > 0 ? from : to
    this.heldBack.add(range.id)
    this.findings.add(range.id, heldBack(load.evidence(outlier, this.findings.name(outlier)), obstacle))
    return false
  }

  change(entry: RouteEntry, { voters, learners }: Members, why: Evidence): void {
    const { store, range } = entry
    this.#reserve(entry, { voters, learners })
    this.moves.push({
      command: { kind: 'changeReplicas', store: store.id, range: range.id, ver: range.ver, voters, learners },
      ...why,
    })
  }

  /** A range in its cool-down keeps its place in the plan, so that the other moves do not depend on timing. */
  changeAfterCoolDown(entry: RouteEntry, members: Members, why: Evidence): void {
    const waitMs = this.coolDowns.leftMs(entry.range.id, COOL_DOWN_MS)
    const sides = this.#sides.get(entry.range.id)
    if (waitMs === 0) return this.change(entry, members, sides ? justified(why, sides) : why)
    this.#reserve(entry, members)
    this.findings.add(entry.range.id, {
      ...why,
      status: 'waiting',
      waitMs,
      reason: `${why.reason}, but ${COOLING_DOWN}`,
    })
  }

  #reserve({ range }: RouteEntry, members: Members): void {
    this.planned.add(range.id)
    this.placement.change(range, members)
  }
}
