/**
 * Receives a replica's snapshots, one at a time. A pull can be aborted at any point before the install. An interrupted
 * pull keeps its durable chunks, and the next one from the same sender resumes after them, or restarts if the sender
 * has released its view.
 *
 * A snapshot that would discard keys which another range may need is postponed. The pull ends instead of waiting, because
 * a replica that is pulling can neither campaign nor apply a split.
 */
import {
  assert,
  type Boundary,
  killPoint,
  KvError,
  type Log,
  type LogIndex,
  logIndex,
  type RangeId,
  sameBytes,
  type StoreId,
} from '@base-kv/base'
import type { RangeStatistics } from '@base-kv/landscape'
import { type Member, sameMember, type SnapshotMeta } from '@base-kv/raft'
import { type SnapshotLoad, type Storage, unknownProvenance } from '@base-kv/storage'
import { hasReserve } from '../disk-reserve.ts'
import type { Install } from '../replica-host.ts'
import { decodeState, type ReplicatedState } from '../range-state.ts'
import { PullProgress } from './pull-progress.ts'
import { SenderPolicy } from './sender-policy.ts'
import type {
  LoadedSnapshot,
  SnapshotHead,
  SnapshotPart,
  SnapshotRequest,
  SnapshotResume,
  SnapshotStream,
} from './snapshot-transfer.ts'

/** Received chunks that are not yet durable. Those that arrive during a sync share the next one. */
const WRITES_MAX = 8
/** A store that is low on disk still takes snapshots up to this size. Otherwise it could not join a new cluster. */
const LOW_DISK_BYTES_MAX = 64 * 1024

export interface SnapshotInHost {
  readonly storage: Storage
  readonly log: Log
  nowMs(): number
  /** The index of the entry that added this replica. */
  addedAt(): number
  pull(from: Member, request: SnapshotRequest): SnapshotStream
  /** Whether a snapshot with this boundary may replace the replica's log and keys now. */
  mayInstall(arriving: Boundary): boolean
  /** Whether the store can delete another copy of these keys once it has installed them. */
  freesSpace(arriving: ReplicatedState): boolean
  /** Calls `install` with the replicas here that the snapshot replaces, once they do nothing any more. */
  takeOver(arriving: ReplicatedState, install: Install): Promise<void>
  /** A part with data has arrived, or the first pull from another sender has begun. */
  progressed(): void
  /** The snapshot is installed. */
  installed(loaded: LoadedSnapshot): void
  failed(): void
  /** The pull ended because `mayInstall` refused. The leader repeats its offer. */
  postponed(offered: SnapshotMeta): void
  /** Called last, whatever the outcome. */
  ended(): void
}

interface Pull {
  readonly from: Member
  /** Whether `from` is not the leader that made the offer. */
  readonly isDelegated: boolean
  readonly ended: Promise<void>
  /** Ends the wait for the next part. */
  stopWaiting: (failure: KvError) => void
  abort(failure: KvError): void
  failure: KvError | null
  /** Whether the received chunks must be discarded. */
  isDiscarded: boolean
  /** When the wait for the sender began; null while waiting for the local disk. */
  waitingSinceMs: number | null
}

export class SnapshotIn {
  readonly #range: RangeId
  readonly #host: SnapshotInHost
  readonly #senders = new SenderPolicy()
  #pull: Pull | null = null
  #closed = false
  /** A snapshot of this range was too large for a low disk, so none is requested while the disk is low. */
  #isLarge = false
  /** The sender and resume position of the last interrupted pull. */
  #interrupted: { readonly from: Member; readonly resume: SnapshotResume } | null = null
  /** The last offer that was postponed, so that its repetitions do not open a view at the sender. */
  #postponed: { readonly index: LogIndex; readonly boundary: Boundary } | null = null
  /** The progress of the snapshot that is being loaded, or that can be resumed. */
  #progress: PullProgress | null = null
  /** Nothing may be applied while this is set. */
  installing = false

  constructor(range: RangeId, host: SnapshotInHost) {
    this.#range = range
    this.#host = host
  }

  get underWay(): boolean {
    return this.#pull !== null
  }

  /** Empty unless a snapshot has been arriving for a while. */
  statistics(): RangeStatistics {
    return (this.#pull && this.#progress?.statistics(this.#host.nowMs())) ?? {}
  }

  begin(leader: Member, offered: SnapshotMeta): void {
    assert(!this.#pull, 'one snapshot at a time')
    const sources = offered.delegation?.sources ?? []
    const sender = this.#senders.begin(leader, sources, this.#interrupted?.from, this.#host.nowMs())
    if (sender.isNew) this.#host.progressed()
    // Deferred, so that it never runs inside the Ready cycle that requested it.
    const ended = Promise.resolve().then(() => this.#run(pull, offered))
    const pull: Pull = {
      from: sender.member,
      isDelegated: sender.isDelegated,
      ended,
      stopWaiting: () => {},
      abort: (failure) => {
        pull.failure ??= failure
        pull.stopWaiting(failure)
      },
      failure: null,
      isDiscarded: false,
      waitingSinceMs: null,
    }
    this.#pull = pull
  }

  abortIfStalled(nowMs: number, leader: StoreId | null): void {
    const pull = this.#pull
    if (!pull || pull.waitingSinceMs === null) return
    const limitMs = this.#senders.onSilence(pull.waitingSinceMs, nowMs, leader)
    if (limitMs !== null) pull.abort(new KvError('TryLater', `the snapshot transfer stalled for ${limitMs / 1000} s`))
  }

  /** Aborts the current pull and discards its chunks, unless it is already installing. Later pulls are allowed. */
  discard(failure: KvError): void {
    if (this.#pull) this.#pull.isDiscarded = true
    this.#pull?.abort(failure)
  }

  /** Stops permanently. Resolves when the storage is no longer used; an install in progress finishes first. */
  async close(failure: KvError): Promise<void> {
    this.#closed = true
    this.#pull?.abort(failure)
    await this.#pull?.ended
  }

  async #run(pull: Pull, offered: SnapshotMeta): Promise<void> {
    const { index } = offered
    const { storage, log } = this.#host
    try {
      // A snapshot is a second copy until it is installed, and a full disk stops the whole store.
      if (storage.space.low && (this.#isLarge || !hasReserve(storage.space))) return this.#host.failed()
      const isRefused = this.#postponed?.index === index && !this.#mayInstall(index, this.#postponed.boundary)
      const loaded = isRefused ? null : await this.#pullFrom(pull, offered)
      if (this.#closed) return
      if (!loaded) return this.#host.postponed(offered)
      this.#senders.onInstall()
      this.#host.installed(loaded)
      log.info('installed a snapshot', { range: this.#range, index: loaded.snapshot.index })
    } catch (thrown) {
      if (!(thrown instanceof KvError)) throw thrown
      if (this.#closed) return
      const kept = this.#interrupted !== null
      this.#senders.onFailure(kept)
      log.warn('could not pull a snapshot', { range: this.#range, from: pull.from.store, error: thrown.message, kept })
      this.#host.failed()
    } finally {
      this.installing = false
      this.#pull = null
      if (!this.#interrupted) this.#progress = null
      this.#host.ended()
    }
  }

  #mayInstall(index: LogIndex, boundary: Boundary): boolean {
    const mayInstall = !this.#closed && this.#host.mayInstall(boundary)
    this.#postponed = mayInstall ? null : { index, boundary }
    return mayInstall
  }

  /** @returns null if the snapshot is postponed */
  async #pullFrom(pull: Pull, { index, delegation }: SnapshotMeta): Promise<LoadedSnapshot | null> {
    const { log } = this.#host
    const { from, isDelegated } = pull
    const resume = this.#resumeFor(from)
    // A delayed offer can reach a sender that has restarted, and no longer knows that this replica's entry is committed.
    const offeredMin = logIndex(Math.max(index, this.#host.addedAt()))
    const indexMin = isDelegated && delegation && delegation.indexMin > offeredMin ? delegation.indexMin : offeredMin
    log.info('pulling a snapshot', { range: this.#range, from: from.store, index: indexMin, resumes: resume !== null })
    killPoint('snapshot.pull')
    const parts = this.#host.pull(from, { indexMin, resume })[Symbol.asyncIterator]()
    try {
      const head = await this.#next(pull, parts)
      if (!head || !('snapshot' in head)) throw new KvError('Corrupt', 'the snapshot header is missing')
      this.#interrupted = null
      this.#senders.onHeader()
      if (isDelegated && resume && !head.resumed) throw new KvError('TryLater', 'the sender cannot resume the snapshot')
      // A snapshot that is resumed met the offer under which it began. The leader's log must still continue it.
      const state = checkHead(head, head.resumed ? offeredMin : indexMin)
      if (!this.#mayInstall(index, state.boundary)) return null
      const load = await this.#beginLoad(head, head.resumed ? resume : null)
      await this.#load(pull, parts, load, { from, view: head.view, freesSpace: this.#host.freesSpace(state) })
      return await this.#install(head, state, load)
    } finally {
      void parts.return?.().catch(() => {})
    }
  }

  #resumeFor(from: Member): SnapshotResume | null {
    return this.#interrupted && sameMember(this.#interrupted.from, from) ? this.#interrupted.resume : null
  }

  async #beginLoad({ snapshot, view, resumed }: SnapshotHead, resume: SnapshotResume | null): Promise<SnapshotLoad> {
    const resumeKey = `${snapshot.index}/${snapshot.term}/${view}`
    const load = await this.#host.storage.data.beginLoad(this.#range, { resumeKey })
    const { position } = load
    const resumes =
      resume !== null && position?.space === resume.position.space && sameBytes(position.key, resume.position.key)
    if (resumes || (!resumed && position === null)) return load
    load.abandon()
    throw new KvError('TryLater', 'cannot resume the snapshot: the partial data is gone', {
      hint: 'the transfer will restart',
    })
  }

  async #load(
    pull: Pull,
    parts: AsyncIterator<SnapshotPart>,
    load: SnapshotLoad,
    { from, view, freesSpace }: { readonly from: Member; readonly view: string; readonly freesSpace: boolean },
  ): Promise<void> {
    const begun = load.position
    const writes: Promise<void>[] = []
    const progress = (this.#progress = (begun && this.#progress) ?? new PullProgress(this.#host.nowMs()))
    try {
      for (let part = await this.#next(pull, parts); part; part = await this.#next(pull, parts)) {
        if ('snapshot' in part) throw new KvError('Corrupt', 'a snapshot has two headers')
        this.#senders.onData(this.#host.nowMs())
        this.#host.progressed()
        for (const [key, value] of part.pairs) progress.bytes += key.length + value.length
        const { space } = this.#host.storage
        // A snapshot that frees space afterwards may use the disk's reserve, until that is critical.
        this.#isLarge ||=
          progress.bytes > LOW_DISK_BYTES_MAX && (!freesSpace || space.critical === true || !hasReserve(space))
        if (this.#isLarge && space.low) throw new KvError('NoSpace', 'the disk of this store is nearly full')
        if (writes.length === WRITES_MAX) await writes.shift()
        const write = load.add(part.space, part.pairs).then(() => killPoint('snapshot.load'))
        // A failure surfaces when the write is awaited.
        write.catch(() => {})
        writes.push(write)
      }
      await Promise.all(writes)
      if (pull.failure) throw pull.failure
    } catch (thrown) {
      // Wait for the writes in flight, so that the resume position includes them.
      await Promise.allSettled(writes)
      const { position } = load
      // Do not resume after corruption at the position where this pull began.
      const isUseless =
        thrown instanceof KvError && (thrown.code === 'NoSpace' || (thrown.code === 'Corrupt' && position === begun))
      if (position === null || isUseless || pull.isDiscarded || this.#closed) load.abandon()
      else {
        load.suspend()
        this.#interrupted = { from, resume: { view, position } }
      }
      throw thrown
    }
    killPoint('snapshot.loaded')
  }

  async #install(head: SnapshotHead, state: ReplicatedState, load: SnapshotLoad): Promise<LoadedSnapshot> {
    const { snapshot, state: bytes, provenance = unknownProvenance } = head
    // A first range holds no keys before it is confirmed, so such a snapshot has no damage to pass on.
    const copiedFrom = state.confirmed ? provenance : undefined
    const applied = { index: snapshot.index, term: snapshot.term }
    this.installing = true
    const record = { boundary: state.boundary, applied, state: bytes }
    await this.#host.takeOver(state, (replaces) =>
      this.#host.storage.install(this.#range, { snapshot, load, record, replaces, copiedFrom }),
    )
    return { snapshot, state }
  }

  /** The next part, or null at the end. Throws at once if the pull is aborted. */
  async #next(pull: Pull, parts: AsyncIterator<SnapshotPart>): Promise<SnapshotPart | null> {
    if (pull.failure) throw pull.failure
    pull.waitingSinceMs = this.#host.nowMs()
    // A race of each part against one promise of the whole pull would keep all parts in memory until its end.
    const { done, value } = await new Promise<IteratorResult<SnapshotPart>>((resolve, reject) => {
      pull.stopWaiting = reject
      parts.next().then(resolve, reject)
    })
    pull.waitingSinceMs = null
    return done ? null : value
  }
}

/** Validates the header before any data is loaded. */
function checkHead({ snapshot, state }: SnapshotHead, indexMin: LogIndex): ReplicatedState {
  if (snapshot.index < indexMin) {
    throw new KvError('TryLater', `the snapshot at ${snapshot.index} is older than ${indexMin}`)
  }
  return decodeState(state)
}
