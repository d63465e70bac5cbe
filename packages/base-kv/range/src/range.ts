/**
 * One replica of one range. It has three callers, each with its own surface:
 *
 *   the gateway               `Range`          writes, reads and the applied state
 *   operators and balancers   `range.admin`    split, merge, upgrade, membership and leadership
 *   the store                 `range.driver`   messages, ticks and Ready cycles
 *
 * The parts share a `ReplicaContext` and reach the store through `RangeDeps`.
 */
import { type Boundary, KEYED_WRITE_SEEN, KvError, type LogIndex, type RangeId, type StoreId } from '@base-kv/base'
import { FIRST_LEVEL, type RangeVersion, type ReplicaDescriptor } from '@base-kv/landscape'
import type { Member } from '@base-kv/raft'
import type { FoundRange } from '@base-kv/storage'
import { replicaDescriptor } from './descriptor.ts'
import type { Command } from './log/command-batch.ts'
import { validateRequestId, type RequestId } from './log/request-id.ts'
import { RangeAdmin } from './range-admin.ts'
import { RangeDriver } from './range-driver.ts'
import type { ReadConsistency } from './read/read-path.ts'
import type { ReadCallback } from './read/read-queue.ts'
import { noSpaceAt } from './refusals.ts'
import { type RangeOptions, ReplicaContext } from './replica-context.ts'
import type { ReplicaHost } from './replica-host.ts'
import { createParts, type ReplicaParts } from './replica-parts.ts'
import { crashOnBug } from './throw-uncaught.ts'
import type { Done } from './write/proposals.ts'

export type RangeDeps = ReplicaHost<Range>

export class Range {
  readonly id: RangeId
  readonly self: Member
  readonly admin: RangeAdmin
  readonly driver: RangeDriver
  readonly #context: ReplicaContext
  readonly #parts: ReplicaParts

  /** @throws KvError Corrupt if the stored log or state cannot be read */
  constructor(found: FoundRange, options: RangeOptions, deps: RangeDeps) {
    this.id = found.range
    this.#context = new ReplicaContext(found, options, deps, this)
    this.self = this.#context.self
    this.#parts = createParts(this.#context)
    this.admin = new RangeAdmin(this.#context, this.#parts)
    this.driver = new RangeDriver(this.#context, this.#parts)
  }

  /**
   * Replicates one command and calls `done` with the coprocessor's result or an error; TryLater if this is not the
   * leader. A command with a request ID is deduplicated, so it can be retried after an unknown outcome.
   */
  propose(kind: number, body: Uint8Array, done: Done, requestId?: RequestId | null): void {
    const context = this.#context
    const { service } = context.machine
    // A command that `check` only defers, such as a delete of a locked key, is well-formed.
    const lowVoter = context.host.voterLowOnSpace(context.raft.config.voters)
    const isShort = context.storage.space.low || lowVoter !== null
    const freesSpace = isShort && service.check(kind, body)?.retry !== false && service.freesSpace(kind, body)
    // Heartbeats make the voter report promptly when it has space again, and a hibernating leader cannot hand over.
    if (lowVoter !== null || (isShort && context.isLeader)) context.wake()
    const refusal =
      context.refuseWrite(freesSpace) ??
      (lowVoter === null || freesSpace ? null : noSpaceAt(lowVoter, context.host.nodeOf(lowVoter))) ??
      (requestId ? validateRequestId(requestId) : null) ??
      service.check(kind, body)
    if (refusal) {
      done(refusal, null)
      return
    }
    const loggedId = requestId?.seen === KEYED_WRITE_SEEN ? this.#keyedId(kind, body, requestId) : (requestId ?? null)
    if (loggedId instanceof KvError) {
      done(loggedId, null)
      return
    }
    // The coprocessor has only examined the client's input so far. From here on, the replica changes.
    const command = { kind, body: service.complete(kind, body), requestId: loggedId }
    crashOnBug(() => this.#collect(command, done))
  }

  /** A range that keeps no idempotency records searches its whole request table instead. */
  #keyedId(kind: number, body: Uint8Array, id: RequestId): RequestId | KvError {
    const keepUntilMs = this.#context.machine.service.keepUntilMs(kind, body)
    if (keepUntilMs instanceof KvError) return keepUntilMs
    return keepUntilMs === null ? { ...id, seen: 0 } : { ...id, seen: 0, keepUntilMs }
  }

  #collect(command: Command, done: Done): void {
    const context = this.#context
    const { proposals } = context
    const { service } = context.machine
    const { kind } = command
    const isDeferred = service.defer(kind, command.body, this.#proposeDeferred)
    const isQueued = proposals.collect(command, done, service.weight(kind, command.body), isDeferred)
    if (isQueued && !isDeferred && service.isUrgent(kind)) proposals.markUrgent()
    // While an entry is in flight, its commit triggers the next Ready cycle.
    if (this.#parts.cycle.mayPropose) context.schedule(proposals.isLone ? 'atOnce' : 'soon')
  }

  readonly #proposeDeferred = (): void => {
    this.#context.proposals.markUrgent()
    if (this.#parts.cycle.mayPropose) this.#context.schedule()
  }

  /** Calls `onReady` when `query` can answer with the requested consistency, or with an error. */
  read(consistency: ReadConsistency, onReady: ReadCallback): void {
    crashOnBug(() => this.#parts.reads.read(consistency, onReady))
  }

  /** Whether followers and learners answer linearizable queries of this kind. */
  isFollowerQuery(kind: number): boolean {
    return this.#context.host.coprocessor.isFollowerQuery?.(kind) ?? false
  }

  /** Whether the command is exempt from write pacing. */
  isRenewal(kind: number, body: Uint8Array): boolean {
    return this.#context.host.coprocessor.isRenewal?.(kind, body) ?? false
  }

  /**
   * Answers from the applied state. Call it synchronously from the callback of `read`.
   * @throws KvError
   */
  query(kind: number, body: Uint8Array): Uint8Array | Promise<Uint8Array> {
    return this.#parts.reads.query(kind, body)
  }

  /** Whether queries wait for the disk, or for a thread to read it on. */
  get areReadsSlow(): boolean {
    const { host, machine } = this.#context
    return host.poolReads.isFull || (machine.data?.areReadsSlow ?? false)
  }

  describe(): ReplicaDescriptor {
    const { machine, storage } = this.#context
    const { applied, state, data, requests, service } = machine
    const status = this.#context.status()
    return replicaDescriptor({
      id: this.id,
      status,
      ...this.#parts.lag.measure(status),
      stalled: this.#parts.stall.isStalled(this.#context.nowMs()),
      failover: this.#parts.leadership.failover,
      target: this.#context.target,
      state,
      applied,
      flushed: data && storage.data.has(this.id) ? storage.data.flushedApplied(this.id) : applied,
      requestPosition: requests?.position ?? 0,
      fact: service.fact,
      hints: service.hints(this.isLeader),
    })
  }

  get isLeader(): boolean {
    return this.#context.isLeader
  }

  /** The leader's store, if this replica knows it. */
  get leader(): StoreId | null {
    return this.#context.leader
  }

  /** Voters and learners of the latest configuration in the log, committed or not. */
  get members(): readonly Member[] {
    return this.#parts.membership.members
  }

  get applied(): LogIndex {
    return this.#context.machine.applied
  }

  /** The applied boundary; null for a replica that has no data yet. */
  get boundary(): Boundary | null {
    return this.#context.state?.boundary ?? null
  }

  get ver(): RangeVersion {
    return this.#context.state?.ver ?? { high: 0, low: 0 }
  }

  /** The applied feature level. */
  get level(): number {
    return this.#context.state?.level ?? FIRST_LEVEL
  }

  /** Whether the range refuses all requests until its leader has raised it. */
  get isBelowServingLevel(): boolean {
    return this.#context.isBelowServingLevel
  }

  /** New revisions are above this number. */
  get floor(): number {
    return this.#context.state?.floor ?? 0
  }

  /** Whether the range is being merged into its left neighbour. It then serves only stale reads. */
  get isFrozen(): boolean {
    return this.#context.isFrozen
  }

  /** Whether the last consistency check found replicas with different data. */
  get replicasDiffer(): boolean {
    return this.#context.state?.replicasDiffer ?? false
  }

  /** Whether a majority has confirmed the bootstrap. The range serves nothing until then. */
  get confirmed(): boolean {
    return this.#context.state?.confirmed ?? false
  }
}
