/**
 * Raises the ranges of a store to the store's feature level. The level of a range changes only through its log, because
 * replicas that raised their own would apply the same entries under different rules.
 *
 * A range below the serving level refuses all requests, so its leader proposes that level at once, with an ordinary quorum.
 * A higher level never reaches a store that cannot apply it. Three rules ensure that:
 *
 * 1. A store announces a level only after recording it durably. From then on, a release without it refuses to open the store.
 * 2. A leader proposes an upgrade only after all members, learners included, have announced the level.
 * 3. A leader adds only members that have announced its own store's level. Comparing with the store's level instead of
 *    the range's also covers an upgrade that is in the log but not yet applied.
 *
 * A store that learns of a higher level enables it too, so an upgrade that has begun completes by itself. A store that does
 * not support the requested level sends no reply.
 */
import { KvError, type StoreId } from '@base-kv/base'
import { FIRST_LEVEL, LATEST_LEVEL, SERVING_LEVEL } from '@base-kv/landscape'
import { type Range, revisionFloorAt } from '@base-kv/range'
import type { StoreContext } from '../store-context.ts'
import type { PeerMessage } from '../transport/peer-messages.ts'

const RESEND_MS = 100
const CONCURRENT_UPGRADES_MAX = 64

export class LevelGate {
  readonly #context: StoreContext
  readonly #askedMs = new Map<StoreId, number>()
  /** Ranges led by this store that are below its level. */
  readonly #pending = new Set<Range>()
  readonly #upgrading = new Set<Range>()
  #publishedLevel = FIRST_LEVEL

  constructor(context: StoreContext) {
    this.#context = context
  }

  get needsTicks(): boolean {
    return this.#pending.size > 0
  }

  get supportedLevel(): number {
    return this.#context.options.supportedLevel ?? LATEST_LEVEL
  }

  /**
   * Durable when resolved; the ranges follow in the background.
   * @throws KvError
   */
  async enable(level: number): Promise<void> {
    const { storage, logger, ranges, ticker } = this.#context
    if (level <= storage.level) return
    if (!Number.isInteger(level) || level > this.supportedLevel) {
      throw new KvError('BadRequest', `this release does not support feature level ${level}`)
    }
    await storage.enableLevel(level)
    // Gossip and several leaders may ask at the same time.
    if (level <= this.#publishedLevel) return
    this.#publishedLevel = level
    logger.info('enabled a feature level', { featureLevel: level })
    this.#context.descriptorChanged()
    this.#track(ranges.values())
    ticker.resume()
  }

  /** Whether `store` has announced this store's level. If not, asks it to enable that level. */
  admits(store: StoreId): boolean {
    const { id, storage, deps, peers } = this.#context
    if (store === id) return true
    const peer = peers.of(store)
    if (peer.level >= storage.level) return true
    const nowMs = deps.clock.monotonicMs()
    if (nowMs - (this.#askedMs.get(store) ?? Number.NEGATIVE_INFINITY) >= RESEND_MS) {
      this.#askedMs.set(store, nowMs)
      this.#announce(store, 'levelRequest')
    }
    return false
  }

  /** Upgrades the range of a new leader without waiting for the next tick. */
  raise(range: Range): void {
    if (!this.#pending.has(range)) this.#context.deps.soon(() => this.#advance())
    this.#pending.add(range)
  }

  /** Must run before hibernation drops idle replicas: it finds new leaders among the awake ones. */
  tick(): void {
    this.#track(this.#context.hibernation.awake)
    this.#advance()
  }

  onRequest(from: StoreId, { level }: PeerMessage<'levelRequest'>): void {
    this.#record(from, level)
    this.enable(level).then(() => this.#announce(from, 'levelReply'), ignoreKvError)
  }

  onReply(from: StoreId, { level }: PeerMessage<'levelReply'>): void {
    this.#record(from, level)
    this.#advance()
  }

  #track(ranges: Iterable<Range>): void {
    for (const range of ranges) if (this.#needsUpgrade(range)) this.#pending.add(range)
  }

  #needsUpgrade(range: Range): boolean {
    return range.isLeader && range.level < this.#context.storage.level
  }

  #advance(): void {
    for (const range of this.#pending) {
      if (this.#upgrading.size >= CONCURRENT_UPGRADES_MAX) return
      range.driver.confirmBootstrap()
      if (!this.#needsUpgrade(range)) this.#pending.delete(range)
      else if (!this.#upgrading.has(range) && this.#mayUpgrade(range)) void this.#upgrade(range)
    }
  }

  #mayUpgrade(range: Range): boolean {
    // `filter` asks all members at once.
    return range.isBelowServingLevel || range.members.filter(({ store }) => !this.admits(store)).length === 0
  }

  async #upgrade(range: Range): Promise<void> {
    const { storage, deps } = this.#context
    const level = range.isBelowServingLevel ? Math.min(SERVING_LEVEL, storage.level) : storage.level
    // A range that already has revisions continues them, regardless of this node's clock.
    const floor = range.level === FIRST_LEVEL ? revisionFloorAt(deps.clock.wallMs()) : 0
    this.#upgrading.add(range)
    await range.admin.upgrade({ level, floor }).catch(ignoreKvError)
    this.#upgrading.delete(range)
    // Requeue at the back, so that ranges that keep refusing do not starve the others.
    if (this.#pending.delete(range)) this.#pending.add(range)
    // After a refusal, the next tick retries.
    if (range.level >= level) this.#advance()
  }

  #record(store: StoreId, level: number): void {
    const peer = this.#context.peers.of(store)
    peer.level = Math.max(peer.level, level)
  }

  #announce(to: StoreId, name: 'levelRequest' | 'levelReply'): void {
    this.#context.send(to, name, { level: this.#context.storage.level })
  }
}

/** Every step is retried until it succeeds, and a storage failure stops the process by itself. */
function ignoreKvError(thrown: unknown): void {
  if (!(thrown instanceof KvError)) throw thrown
}
