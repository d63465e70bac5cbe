/**
 * Ten empty stores join forty that hold 5,000 ranges of unequal size, under unequal and noisy load. Measures the moves
 * that the real balancers make, against the minimum. All stores see the same landscape, and commands take effect at once.
 */
import { builtInFactories } from '@base-kv/balancers'
import { limits, rangeId, wholeKeySpace } from '@base-kv/base'
import { type Balancer, FactoryRegistry, initialRules, LoadRecorder } from '@base-kv/runtime/internal'
import {
  leaderCounts,
  BalancerHarness,
  ModelCluster,
  modelLoad,
  seededRandom,
  spread,
  voterCounts,
} from '@base-kv/test-kit'

const STORES = 50
const NEW_STORES = 10
const RANGES = 5_000
const VOTERS = 3
const STEP_S = 5
const CONVERGE_MAX_S = 900
/** The cluster has converged after this long without a move, which is longer than any cool-down. */
const QUIET_S = 40
/** How long it is then watched for further moves. */
const WATCH_S = 200
/** In each step, every range's load deviates from its base by up to this share. */
const NOISE = 0.3
/** How long the cluster has had its load when the new stores join. */
const LOADED_FOR_MS = 7 * 86_400_000

export interface LargeClusterResult {
  /** Median time of one evaluation of the slowest balancer. */
  readonly lookMs: number
  /** Simulated time until the last move before convergence. */
  readonly restSeconds: number
  readonly moves: number
  /** The replicas and leaders that make up the new stores' share. */
  readonly necessaryMoves: number
  readonly movesAfterConvergence: number
  /** Those of them that are not leader transfers. */
  readonly rangeChangesAfterConvergence: number
  /** Difference between the stores with the most and the fewest. */
  readonly voterSpread: number
  readonly leaderSpread: number
}

/** @throws Error if the cluster does not converge */
export function measureLargeCluster(seed = 1): LargeClusterResult {
  const random = seededRandom(seed)
  const unit = () => (random.below(1_000_000) + 0.5) / 1_000_000
  const model = new ModelCluster(STORES)
  model.addRanges(RANGES, (i) => [0, 7, 14].map((n) => ((i + n) % (STORES - NEW_STORES)) + 1))
  for (const store of model.stores.values()) store.diskBytes = 1e12
  for (const range of model.ranges) range.size = Math.round((16 + 48 * unit()) * 1e6)
  // Exponentially distributed, with a mean of 50 writes per second.
  const baseLoads = model.ranges.map(() => -50 * Math.log(unit()))
  const balancers = new FactoryRegistry(builtInFactories(2)).of('kv.store').map((factory) => {
    const tookMs: number[] = []
    return { harness: new BalancerHarness(timed(factory.make(), tookMs), initialRules(factory.specs)), tookMs }
  })
  let rangeChanges = 0
  // One recorder stands for those of all leaders.
  const recorder = new LoadRecorder()
  const ids = model.ranges.map(({ id }) => rangeId(1n, BigInt(id)))
  const measure = (noise: number, nowMs: number): void => {
    const replicas = ids.map((id, i) => {
      const hints = [modelLoad((baseLoads[i] ?? 0) * (noise === 0 ? 1 : 1 + noise * (2 * unit() - 1)))]
      return { id, high: 1, boundary: wholeKeySpace, isLeader: true, hints }
    })
    const histories = recorder.record(replicas, nowMs)
    for (const [i, { id, hints }] of replicas.entries())
      Object.assign(model.ranges[i] ?? {}, { hints, statistics: histories.get(id) })
  }
  for (const agoMs of [LOADED_FOR_MS, STEP_S * 1_000]) measure(0, model.nowMs - agoMs)
  const step = (): number => {
    measure(NOISE, model.nowMs)
    const landscape = model.landscape()
    const inFlight = new Map<string, number>()
    let moved = 0
    for (const { harness } of balancers) {
      for (const { command } of harness.look(model, landscape).moves) {
        const commands = inFlight.get(command.store) ?? 0
        if (commands >= limits.balancingCommandsMax || !model.carryOut(command)) continue
        inFlight.set(command.store, commands + 1)
        moved++
        if (command.kind !== 'transferLeader') rangeChanges++
      }
    }
    model.nowMs += STEP_S * 1_000
    return moved
  }
  let moves = 0
  let restSeconds = 0
  for (let seconds = STEP_S; seconds <= restSeconds + QUIET_S; seconds += STEP_S) {
    if (seconds > CONVERGE_MAX_S) throw new Error(`not converged after ${CONVERGE_MAX_S} s and ${moves} moves`)
    const moved = step()
    moves += moved
    if (moved > 0) restSeconds = seconds
  }
  let movesAfterConvergence = 0
  rangeChanges = 0
  for (let seconds = 0; seconds < WATCH_S; seconds += STEP_S) movesAfterConvergence += step()
  return {
    lookMs: Math.max(...balancers.map(({ tookMs }) => tookMs.sort((a, b) => a - b)[tookMs.length >> 1] as number)),
    restSeconds,
    moves,
    necessaryMoves: (RANGES * (VOTERS + 1) * NEW_STORES) / STORES,
    movesAfterConvergence,
    rangeChangesAfterConvergence: rangeChanges,
    voterSpread: spread(voterCounts(model)),
    leaderSpread: spread(leaderCounts(model)),
  }
}

const timed = <State>({ initial, balance }: Balancer<State>, tookMs: number[]): Balancer<State> => ({
  initial,
  balance(state, view) {
    const beganMs = performance.now()
    const outcome = balance(state, view)
    tookMs.push(performance.now() - beganMs)
    return outcome
  },
})
