/**
 * Creates empty ranges for keys of which every replica is lost. See docs/internals/replica-change.md.
 *
 * A store claims the keys before it asks the other stores whether they hold or claim any. Of two stores that try at once,
 * at least one therefore sees the other and gives up.
 */
import { type Boundary, KvError, logIndex, rangeId, type RangeId, shortRangeId, term } from '@base-kv/base'
import { initialConfig } from '@base-kv/raft'
import { emptyRequestTable, encodeState, firstState, REVISION_FLOOR_MAX, revisionFloorAt } from '@base-kv/range'
import type { ReplicaRegistry } from '../replicas/replica-registry.ts'
import type { StoreContext } from '../store-context.ts'
import type { RecreationFence } from './recreation-fence.ts'
import { overlapsAny, type Recreation } from './recreation.ts'

/** Each re-creation moves `ver.high` into a new block of this size. */
const HIGH_STEP = 2 ** 24
const MINUTES_SINCE_MS = Date.UTC(2026, 0, 1)
/** Leaves room for later splits, merges and recoveries. */
const HIGH_MAX = 2 ** 32 - 2 * HIGH_STEP
const START = { index: logIndex(1), term: term(1) }

export interface LostKeys {
  readonly epoch: string
  /** Sorted and disjoint. */
  readonly spans: readonly Boundary[]
}

/** A store's confirmation that it holds none of the keys, with what their new ranges must exceed. */
export interface Vacancy {
  readonly high: number
  readonly floor: number
}

export interface RecreateSteps {
  /**
   * Asks every other store of the service that is not lost, and rejects unless all confirm. Without `high`, it changes
   * nothing, and rejects if a lost store has returned. With it, it first fences every store, including those that returned.
   */
  askOthers(high?: number): Promise<readonly Vacancy[]>
  /** Stores the record durably and spreads it to the other nodes. */
  publish(record: Recreation): Promise<void>
}

export class RangeRecreator {
  readonly #context: StoreContext
  readonly #replicas: ReplicaRegistry
  readonly #fence: RecreationFence
  #isCreating = false

  constructor(context: StoreContext, replicas: ReplicaRegistry, fence: RecreationFence) {
    this.#context = context
    this.#replicas = replicas
    this.#fence = fence
  }

  /** @throws KvError if this store holds any of the keys, is re-creating keys itself, or has another epoch */
  confirmVacant(keys: LostKeys): Vacancy {
    if (this.#isCreating) {
      throw new KvError('TryLater', `node ${this.#context.options.node} is already re-creating keys`, {
        hint: 'repeat the command',
      })
    }
    return this.#vacancy(keys)
  }

  /**
   * Durable when resolved.
   * @throws KvError OutcomeUnknown once the keys are given up, in which case some of the spans may have their range
   */
  async recreate(keys: LostKeys, steps: RecreateSteps): Promise<RangeId[]> {
    this.confirmVacant(keys)
    this.#isCreating = true
    try {
      const vacancies = [...(await steps.askOthers()), this.#vacancy(keys)]
      const known = Math.max(...vacancies.map(({ high }) => high))
      const high = recreatedHigh(known, this.#context.deps.clock.wallMs())
      if (high > HIGH_MAX) {
        throw new KvError('BadRequest', `${this.#context.options.name} has reached the limit on re-creations`, {
          hint: 'export the remaining keys and import them into a new cluster',
        })
      }
      const floor = Math.min(REVISION_FLOOR_MAX, Math.max(...vacancies.map((one) => one.floor)))
      // The fence comes first: the new ranges must never serve while an old replica could return unfenced. It cannot be
      // withdrawn, so a lost node that returns from here on no longer stops the re-creation.
      await steps.publish({ ...keys, high })
      return await this.#complete({ ...keys, high }, floor, steps)
    } finally {
      this.#isCreating = false
    }
  }

  async #complete(record: Recreation, floor: number, steps: RecreateSteps): Promise<RangeId[]> {
    const { epoch, spans, high } = record
    try {
      this.#fence.learn(record)
      await steps.askOthers(high)
      const ids: RangeId[] = []
      for (const boundary of spans) ids.push(await this.#create(epoch, boundary, { high, floor }))
      return ids
    } catch (cause) {
      if (!(cause instanceof KvError)) throw cause
      throw new KvError('OutcomeUnknown', `the keys are given up, but not yet re-created: ${cause.message}`, {
        hint: 'repeat the command; a node that returns no longer brings the keys back',
        cause,
      })
    }
  }

  #vacancy({ epoch, spans }: LostKeys): Vacancy {
    const { options, deps } = this.#context
    if (!this.#replicas.epoch.admits(rangeId(BigInt(epoch), 0n), deps.knownEpoch())) {
      throw new KvError('BadRequest', `${options.name} on node ${options.node} does not belong to epoch ${epoch}`, {
        hint: 'see `base-kv status`',
      })
    }
    const ranges = [...this.#replicas.ranges.values()]
    const holder = ranges.find(
      (range) => range.boundary && overlapsAny(range.boundary, spans) && !this.#replicas.kept.isOutdated(range),
    )
    if (holder) {
      throw new KvError(
        'BadRequest',
        `node ${options.node} still holds some of the keys, in range ${shortRangeId(holder.id)}`,
        {
          hint: 'repeat the command with --dry-run to see what is still lost',
        },
      )
    }
    const highs = [...ranges.map(({ ver }) => ver.high), ...this.#fence.records.map(({ high }) => high)]
    return {
      high: highs.reduce((most, one) => Math.max(most, one), 0),
      floor: ranges.reduce((most, { floor }) => Math.max(most, floor + 1), revisionFloorAt(deps.clock.wallMs())),
    }
  }

  async #create(epoch: string, boundary: Boundary, { high, floor }: Vacancy): Promise<RangeId> {
    const { id: store, storage, deps, logger } = this.#context
    const randomHalf = (): bigint => BigInt(deps.random.below(2 ** 32))
    const id = rangeId(BigInt(epoch), (randomHalf() << 32n) | randomHalf())
    const config = initialConfig([store])
    const state = encodeState({
      ...firstState(config),
      ver: { high, low: 0 },
      confirmed: true,
      boundary,
      level: storage.level,
      floor,
    })
    logger.warn('re-creating lost keys as an empty range', { range: id })
    const range = await this.#replicas.createFilled(id, {
      snapshot: { ...START, config },
      record: { boundary, applied: START, state },
      // The retry of a write that a lost range may have applied gets OutcomeUnknown.
      local: [emptyRequestTable(floor)],
    })
    range.driver.campaign()
    return id
  }
}

/**
 * At least half a block above `known`: the lost ranges would need 128 recoveries of their own to exceed it. The position in
 * the block is the time in minutes, so an attempt of which only a lost node knows cannot fence the ranges of a later one.
 */
export function recreatedHigh(known: number, wallMs: number): number {
  const minutes = Math.floor((wallMs - MINUTES_SINCE_MS) / 60_000)
  return (Math.round(known / HIGH_STEP) + 1) * HIGH_STEP + Math.min(Math.max(minutes, 0), HIGH_STEP - 1)
}
