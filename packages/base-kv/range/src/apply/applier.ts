/**
 * Feeds committed entries to the state machine, answers the commands that this replica proposed, and notifies the store
 * of splits, merges and membership changes.
 */
import { assert, killPoint, KvError, type LogIndex } from '@base-kv/base'
import { addedAt, type Config, configMembers, type Entry, EntryType, hasMember, isJoint } from '@base-kv/raft'
import { ApplyQueue } from './apply-queue.ts'
import { ApplyReadAhead } from './apply-read-ahead.ts'
import { firstKind, RangeCommand } from '../log/command-batch.ts'
import { type Done, complete } from '../write/proposals.ts'
import { mergeOf } from '../merge/merge-apply.ts'
import { halfOf } from '../change/split.ts'
import type { ReplicaContext } from '../replica-context.ts'
import type { ReplicaCheck } from '../check/replica-check.ts'
import type { StallWatch } from '../stall-watch.ts'

/** Time budget for one run. Yielding lets the node process heartbeats and requests while it applies a backlog. */
const APPLY_BUDGET_MS = 50

export class Applier {
  readonly #context: ReplicaContext
  readonly #check: ReplicaCheck
  readonly #stall: StallWatch
  readonly queue: ApplyQueue
  readonly #readAhead: ApplyReadAhead
  #waitsForRoom = false

  constructor(context: ReplicaContext, check: ReplicaCheck, stall: StallWatch) {
    this.#context = context
    this.#check = check
    this.#stall = stall
    this.queue = new ApplyQueue(context.raftLog, context.machine.applied)
    this.#readAhead = new ApplyReadAhead(context, this.queue)
  }

  /**
   * Applies entries until the time budget or the write buffer runs out, or an entry must wait for the disk.
   * @returns whether any entry was applied
   * @throws KvError Corrupt
   */
  run(): boolean {
    const { machine, storage, host, handle } = this.#context
    const before = machine.applied
    let entry = this.queue.next(before)
    if (!entry) return false
    const untilMs = this.#context.nowMs() + APPLY_BUDGET_MS
    for (; entry; entry = this.queue.next(machine.applied)) {
      if (machine.applied !== before && this.#context.nowMs() >= untilMs) {
        this.#context.schedule()
        break
      }
      if (!this.#readAhead.isReady(entry)) break
      const half = halfOf(this.#context.id, entry)
      if (half !== null && !host.roomForHalf(handle, half)) break
      const merge = mergeOf(this.#context.id, machine.state, entry)
      if (merge && !host.mergeeReady(handle, merge)) break
      if (merge && !machine.prepareMerge(merge)) {
        this.#context.schedule()
        break
      }
      if (!storage.data.hasRoom) {
        this.#resumeWhenRoom()
        break
      }
      if (half !== null) killPoint('split.apply')
      if (merge) killPoint('merge.apply')
      this.#apply(entry)
      if (this.#context.closed) return false
      this.queue.took(entry)
    }
    return machine.applied !== before
  }

  /** Continues after an installed snapshot. */
  skipTo(index: LogIndex): void {
    this.queue.skipTo(index)
    this.#readAhead.reset()
    this.#check.forgetDigest()
  }

  #resumeWhenRoom(): void {
    if (this.#waitsForRoom) return
    this.#waitsForRoom = true
    const resume = () => {
      this.#waitsForRoom = false
      this.#context.schedule()
    }
    // A rejection means that a flush failed, which already stops the process.
    this.#context.storage.data.whenRoom().then(resume, () => {})
  }

  #apply(entry: Entry): void {
    const { machine, host, handle } = this.#context
    const before = machine.state
    const { answers, needsPosition, stateChanged, split, absorbed } = this.#readAhead.use(entry, () =>
      machine.apply(entry),
    )
    // Open the right half before answering, so that redirected requests find it.
    if (split) host.split(handle, split.right, split.half)
    if (absorbed !== null) host.absorbed(handle, absorbed)
    const kind = entry.type === EntryType.command ? firstKind(entry.data) : undefined
    if (kind === RangeCommand.digest) this.#check.startDigest(entry)
    machine.service.committed({ index: entry.index, isLeader: this.#context.isLeader })
    if (kind !== undefined && entry.term === this.#context.raft.term) this.#stall.progressed()
    const dones = this.#context.proposals.applied(entry)
    if (dones) {
      assert(dones.length === answers.length, 'every command of an entry has its answer')
      for (let i = 0; i < dones.length; i++) {
        const answer = answers[i] as Uint8Array | KvError
        const done = dones[i] as Done
        const position = needsPosition?.has(i) ? machine.requests?.position : undefined
        if (answer instanceof KvError) complete(done, answer, null, position)
        else complete(done, null, answer, position)
      }
    }
    if (kind === RangeCommand.verdict) this.#check.applyVerdict(entry)
    if (!stateChanged) return
    if (before?.merge === null && machine.state?.merge) {
      killPoint(machine.state.merge.role === 'merger' ? 'merge.prepared' : 'merge.frozen')
    }
    this.#context.descriptorChanged()
    // A new replica may replay configurations from before it was added. Its absence from those is not a removal.
    if (entry.type !== EntryType.config || entry.index < addedAt(this.#context.self.replica)) return
    const after = machine.state
    assert(after, 'an initialised replica has a state')
    killPoint(isJoint(after.config) ? 'members.joint' : 'members.left')
    this.#membersChanged(before?.config ?? null, after.config)
  }

  /** Uses the applied configurations only, because later ones in the log may not be committed. */
  #membersChanged(before: Config | null, after: Config): void {
    const { host, handle } = this.#context
    const members = configMembers(after)
    if (!hasMember(members, this.#context.self)) host.removed(handle)
    else if (before && this.#context.isLeader) {
      for (const member of configMembers(before)) if (!hasMember(members, member)) host.dismissed(handle, member)
    }
  }
}
