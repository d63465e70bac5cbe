/**
 * Drives a merge on the leaders of the left range (merger) and the right range (mergee). The next step follows from the
 * replicated state alone (merge-apply.ts), so a new leader can resume. This class only remembers what it has sent and
 * proposed. Messages are resent until answered and may arrive twice.
 */
import { KvError, type LogIndex, type RangeId, type StoreId } from '@base-kv/base'
import { type RangeVersion, sameVersion } from '@base-kv/landscape'
import { configMembers } from '@base-kv/raft'
import { RangeCommand } from '../log/command-batch.ts'
import {
  encodeCancel,
  encodeFreeze,
  encodeCommitMerge,
  encodePrepare,
  freezable,
  type Freeze,
  refusePrepare,
  undecided,
} from './merge-apply.ts'
import { type MergeMessage, MergeMessageKind } from './merge-message.ts'
import type { MergeeTask, MergerTask, Place } from './merge-task.ts'
import type { Done } from '../write/proposals.ts'
import { placeFromBytes } from '../change/range-change.ts'
import type { ReplicatedState } from '../range-state.ts'
import * as refuse from '../refusals.ts'
import type { ReplicaContext } from '../replica-context.ts'
import { usualSyncMs } from '../sync-time.ts'

/** The right neighbour, as the caller sees it. */
export interface MergeTarget {
  readonly right: RangeId
  readonly ver: RangeVersion
  /** The end key of the right range. */
  readonly end: Uint8Array | null
}

/**
 * Time after which the merger cancels if the freeze has not reached every replica, and a frozen mergee asks for the
 * outcome.
 */
const FREEZE_TIMEOUT_MS = 5_000
/** The merger may need an election before it can log the outcome. */
const SYNCS_PER_OUTCOME = 4
/** Interval between retransmissions. */
const RESEND_MS = 100

/** This leader's progress on one merge in one term. */
interface Drive {
  readonly term: number
  readonly task: LogIndex
  readonly sinceMs: number
  sentMs: number
  /** Whether the command that commits, cancels or thaws the merge is in flight. */
  proposed: boolean
}

interface Waiter {
  task: LogIndex | null
  resolve(ver: RangeVersion): void
  reject(error: KvError): void
}

export class MergeCoordinator {
  readonly #context: ReplicaContext
  #drive: Drive | null = null
  #waiter: Waiter | null = null
  /**
   * The store that last sent for the other range. Before the freeze and after a cancel, it need not be a member of this
   * one.
   */
  #sender: StoreId | null = null
  // On the mergee: a requested freeze, which is proposed once all members are live.
  #freeze: { readonly command: Freeze; isProposed: boolean; readonly untilMs: number } | null = null

  constructor(context: ReplicaContext) {
    this.#context = context
  }

  /** Whether a merge is in progress, which excludes splits and membership changes. */
  get underWay(): boolean {
    return this.#waiter !== null || this.#freeze?.isProposed === true || this.#context.state?.merge != null
  }

  /** Whether this mergee's leader should have heard the outcome by now. It may be cut off from the merger's leader. */
  isOutcomeOverdue(nowMs: number): boolean {
    const { state, storage } = this.#context
    if (state?.merge?.role !== 'mergee' || this.#drive?.task !== state.merge.task) return false
    return nowMs - this.#drive.sinceMs >= FREEZE_TIMEOUT_MS + SYNCS_PER_OUTCOME * usualSyncMs(storage)
  }

  /**
   * Resolves with the version of the merged range.
   * @throws KvError
   */
  begin({ right, ver: rightVer, end }: MergeTarget, ver: RangeVersion): Promise<RangeVersion> {
    const now = this.#context.state
    const refusal = now && (this.underWay ? refuse.changeInProgress() : refusePrepare(this.#context.id, now, ver))
    if (!now || refusal) return Promise.reject(refusal ?? refuse.noData(this.#context.id))
    return new Promise((resolve, reject) => {
      const waiter: Waiter = { task: null, resolve, reject }
      this.#waiter = waiter
      this.#context.proposeRangeCommand(
        RangeCommand.prepareMerge,
        encodePrepare({ ver, right, rightVer, rightEnd: end }),
        (error, reply) => {
          if (reply) waiter.task = placeFromBytes(reply)
          else this.#answer(error ?? refuse.changeInProgress())
        },
      )
    })
  }

  /** Advances the merge. Called after each Ready cycle and tick. */
  step(): void {
    const merge = this.#context.state?.merge ?? null
    if (merge === null && this.#freeze === null && this.#waiter === null) return
    const { raft } = this.#context
    if (raft.role !== 'leader') {
      this.#drive = null
      this.#freeze = null
      if (this.#waiter?.task != null) this.#answer(leaderMoved())
      return
    }
    const now = this.#context.nowMs()
    if (this.#freeze && merge === null) this.#freezeWhenAllLive(now)
    if (merge === null) {
      if (this.#waiter?.task != null) this.#answer(refuse.mergeCancelled(this.#context.id))
      return
    }
    const isNew = this.#drive?.term !== raft.term || this.#drive.task !== merge.task
    const drive: Drive = isNew
      ? { term: raft.term, task: merge.task, sinceMs: now, sentMs: Number.NEGATIVE_INFINITY, proposed: false }
      : (this.#drive as Drive)
    this.#drive = drive
    if (merge.role === 'merger') this.#asMerger(merge, drive, now)
    else this.#asMergee(merge, drive, now)
  }

  /** Fails the caller of `begin` when the replica closes. */
  end(error: KvError): void {
    this.#answer(error)
  }

  receive(message: MergeMessage, sender: StoreId): void {
    this.#sender = sender
    const { raft } = this.#context
    if (raft.role !== 'leader' || !this.#context.state) return
    raft.wake(this.#context.nowMs())
    switch (message.kind) {
      case MergeMessageKind.freeze:
        this.#onFreeze(message)
        break
      case MergeMessageKind.thaw:
        this.#onThaw(message)
        break
      case MergeMessageKind.frozen:
        if (message.durable) this.#decide(message, message.at)
        break
      case MergeMessageKind.refused:
      case MergeMessageKind.ask:
        this.#decide(message, null)
        break
      case MergeMessageKind.thawed:
        this.#settle(message)
        break
    }
    this.step()
  }

  // ---- merger --------------------------------------------------------------------------------------------------------------

  #asMerger({ task, right, rightVer, cancelled }: MergerTask, drive: Drive, now: number): void {
    if (cancelled && this.#waiter?.task === task) this.#answer(refuse.mergeCancelled(this.#context.id))
    if (!cancelled && now - drive.sinceMs >= FREEZE_TIMEOUT_MS) this.#propose(drive, null)
    if (drive.proposed && !cancelled) return
    const kind = cancelled ? MergeMessageKind.thaw : MergeMessageKind.freeze
    this.#sendThrottled(right, drive, now, { kind, ver: rightVer })
  }

  /**
   * Proposes the outcome: commit if every mergee replica has logged the freeze at `frozenAt`, cancel if that is null.
   */
  #decide({ from, task }: MergeMessage, frozenAt: Place | null): void {
    const merge = this.#context.state && undecided(this.#context.state, task)
    if (merge?.right !== from) return
    this.step()
    if (this.#drive) this.#propose(this.#drive, frozenAt)
  }

  #propose(drive: Drive, frozenAt: Place | null): void {
    if (drive.proposed) return
    drive.proposed = true
    const { task } = drive
    const { logger } = this.#context
    const done: Done = (error) => {
      if (!error && frozenAt) this.#answer(null, (this.#context.state as ReplicatedState).ver)
      else if (error?.applied === 'unknown') this.#answer(error)
      // Allow a retry. If the command took effect, the replicated state shows it.
      drive.proposed = false
      // A full queue refuses at once, so asking the mergee again at once would spin until the queue has room.
      if (!error) drive.sentMs = Number.NEGATIVE_INFINITY
    }
    if (frozenAt) {
      this.#context.proposeRangeCommand(RangeCommand.merge, encodeCommitMerge({ task, frozenAt }), done)
      return
    }
    logger.warn('cancelling a merge: timed out freezing all replicas of the right range', { range: this.#context.id })
    this.#context.proposeRangeCommand(RangeCommand.cancelMerge, encodeCancel({ task, settled: false }), done)
  }

  #settle({ from, task }: MergeMessage): void {
    const merge = this.#context.state?.merge
    const drive = this.#drive
    if (merge?.role !== 'merger' || !merge.cancelled || merge.task !== task || merge.right !== from) return
    if (!drive || drive.task !== task || drive.proposed) return
    drive.proposed = true
    this.#context.proposeRangeCommand(RangeCommand.cancelMerge, encodeCancel({ task, settled: true }), () => {
      drive.proposed = false
    })
  }

  // ---- mergee --------------------------------------------------------------------------------------------------------------

  #onFreeze({ from, task, ver }: MergeMessage): void {
    const now = this.#context.state as ReplicatedState
    const { merge } = now
    if (merge?.role === 'mergee' && merge.left === from && merge.task === task) {
      if (this.#drive) this.#drive.sentMs = Number.NEGATIVE_INFINITY
      return
    }
    if (!freezable(now, ver) || this.#context.isChanging || this.#waiter) {
      this.#reply(from, MergeMessageKind.refused, task)
      return
    }
    if (this.#freeze?.isProposed) return
    this.#freeze = {
      command: { left: from, task, ver },
      isProposed: false,
      untilMs: this.#context.nowMs() + 2 * RESEND_MS,
    }
  }

  /** Proposes the freeze only when all members are live, because the merge cannot commit until all have logged it. */
  #freezeWhenAllLive(now: number): void {
    const freeze = this.#freeze
    if (!freeze || freeze.isProposed) return
    const status = this.#context.raft.status(now)
    const isLive = ({ silentMs, state }: (typeof status.progress)[number]) =>
      silentMs < this.#context.aliveMs && state === 'replicate'
    if (!status.progress.every(isLive) || status.transferTarget !== null) {
      // The merger resends its request if it still needs the freeze.
      if (now >= freeze.untilMs) this.#freeze = null
      return
    }
    freeze.isProposed = true
    this.#context.proposeRangeCommand(RangeCommand.freeze, encodeFreeze(freeze.command), (error) => {
      if (this.#freeze === freeze) this.#freeze = null
      if (error?.code === 'BadVersion') this.#reply(freeze.command.left, MergeMessageKind.refused, freeze.command.task)
    })
  }

  #asMergee({ left, frozenAt }: MergeeTask, drive: Drive, now: number): void {
    const { stableIndex, progress } = this.#context.raft.status(now)
    const durable = stableIndex >= frozenAt.index && progress.every(({ match }) => match >= frozenAt.index)
    if (durable) this.#sendThrottled(left, drive, now, { kind: MergeMessageKind.frozen, at: frozenAt, durable })
    else if (now - drive.sinceMs >= FREEZE_TIMEOUT_MS)
      this.#sendThrottled(left, drive, now, { kind: MergeMessageKind.ask })
  }

  #onThaw({ from, task, ver }: MergeMessage): void {
    const now = this.#context.state as ReplicatedState
    const { merge } = now
    const isFrozen = merge?.role === 'mergee' && merge.left === from && merge.task === task
    // This leader has not applied up to that version, so its log may still hold the freeze. It must not report a thaw
    // yet.
    if (isBefore(now.ver, ver)) return
    if (!isFrozen && !sameVersion(ver, now.ver)) {
      this.#reply(from, MergeMessageKind.thawed, task)
      return
    }
    const drive = this.#drive
    if (isFrozen && drive?.proposed) return
    if (isFrozen && drive) drive.proposed = true
    this.#context.proposeRangeCommand(RangeCommand.thaw, encodeFreeze({ left: from, task, ver }), (error) => {
      if (drive) drive.proposed = false
      if (!error) this.#reply(from, MergeMessageKind.thawed, task)
    })
  }

  // ---- messages
  // ------------------------------------------------------------------------------------------------------

  #sendThrottled(
    to: RangeId,
    drive: Drive,
    now: number,
    what: Pick<MergeMessage, 'kind'> & Partial<MergeMessage>,
  ): void {
    if (now - drive.sentMs < RESEND_MS) return
    drive.sentMs = now
    this.#send(to, { ...what, task: drive.task })
  }

  #reply(to: RangeId, kind: MergeMessageKind, task: LogIndex): void {
    this.#send(to, { kind, task })
  }

  #send(to: RangeId, what: Pick<MergeMessage, 'kind' | 'task'> & Partial<MergeMessage>): void {
    const { raft } = this.#context
    // Both ranges have the same members during a merge, so this reaches any leader of the other range.
    const stores = new Set(configMembers(raft.status(this.#context.nowMs()).config).map(({ store }) => store))
    if (this.#sender !== null) stores.add(this.#sender)
    this.#context.host.sendMergeMessage(to, [...stores], {
      ver: NO_VERSION,
      at: NOWHERE,
      durable: false,
      ...what,
      from: this.#context.id,
    })
  }

  #answer(error: KvError | null, ver?: RangeVersion): void {
    const waiter = this.#waiter
    this.#waiter = null
    if (error) waiter?.reject(error)
    else if (ver) waiter?.resolve(ver)
  }
}

const isBefore = (a: RangeVersion, b: RangeVersion): boolean => a.high < b.high || (a.high === b.high && a.low < b.low)

const NO_VERSION: RangeVersion = { high: 0, low: 0 }
const NOWHERE: Place = { index: 0 as LogIndex, term: 0 as Place['term'] }

const leaderMoved = () =>
  new KvError('OutcomeUnknown', 'leadership changed during the merge: the next leader will complete or cancel it', {
    hint: 'see `base-kv range list`',
  })
