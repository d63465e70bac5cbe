/**
 * The queue of pending commands. They are collected, proposed together in one log entry, and answered when it is
 * applied.
 *
 * Each command gets exactly one answer: the state machine's result; TryLater if it was never proposed or its entry was
 * overwritten; or OutcomeUnknown if this replica lost leadership and did not learn the outcome within an election
 * timeout.
 *
 * A queue that holds only deferred commands appears empty, so they are proposed with the next command or after `markUrgent`.
 */
import { assert, KvError, limits, type LogIndex, type Term } from '@base-kv/base'
import { type Command, commandBytes, needsOwnEntry } from '../log/command-batch.ts'
import { throwUncaught } from '../throw-uncaught.ts'

/**
 * Exactly one of `error` and `reply` is null. `position` is the range's deduplication position; it accompanies a result
 * of the state machine when the client's position is stale.
 */
export type Done = (error: KvError | null, reply: Uint8Array | null, position?: number) => void

/** Calls `done`. An exception is rethrown as uncaught, so that it cannot abort a Ready cycle halfway. */
export function complete(done: Done, error: KvError | null, reply: Uint8Array | null, position?: number): void {
  try {
    done(error, reply, position)
  } catch (thrown) {
    throwUncaught(thrown)
  }
}

/** This many consecutive single-command entries indicate that writes are not concurrent. */
const LONE_ENTRIES = 4

/** One shared instance, because an overloaded leader cannot afford a stack trace per rejection. */
const QUEUE_FULL = new KvError('TryLater', 'too many pending writes', {
  hint: "retry with backoff: the range's queue is full",
})

interface Waiting extends Command {
  readonly done: Done
  /** Estimated extra bytes that applying the command writes; see `Coprocessor.weight`. */
  readonly weight: number
}

interface Proposed {
  readonly index: LogIndex
  readonly term: Term
  readonly dones: readonly Done[]
  readonly bytes: number
}

export class Proposals {
  // Invariant: collectedBytes is the sum of commandBytes over collected.
  #collected: Waiting[] = []
  #collectedBytes = 0
  // Invariant: the sum of the weights of the collected commands.
  #collectedWeight = 0
  // Number of collected commands that need a log entry to themselves.
  #aloneCount = 0
  // Whether `markUrgent` was called since the queue was last empty.
  #isMarkedUrgent = false
  // Whether commands are collected, and all of them are deferred.
  #isDeferring = false
  // Invariant: sorted by index, strictly.
  #proposed: Proposed[] = []
  // Number of consecutive latest entries that held a single command.
  #loneEntries = 0
  #waitingCount = 0
  #waitingBytes = 0
  #lostLeadershipAtMs: number | null = null

  get hasCollected(): boolean {
    return this.#collected.length > 0 && !this.#isDeferring
  }

  get collected(): number {
    return this.#collected.length
  }

  /** Whether a command that was marked urgent is waiting, or a range command that needs its own entry, such as a split. */
  get areUrgent(): boolean {
    return this.#aloneCount > 0 || (this.#isMarkedUrgent && this.hasCollected)
  }

  /** Applies to the commands that are collected now, including deferred ones. */
  markUrgent(): void {
    this.#isDeferring = false
    this.#isMarkedUrgent = true
  }

  /**
   * Whether the collected commands are their share of those in flight, if about `extraEntries` entries may follow the oldest.
   * A limit on the number of entries would let a steady load use them all at the start of each round trip.
   */
  fillsEntry(extraEntries: number): boolean {
    const collected = this.#collected.length
    return extraEntries > 0 && collected * extraEntries >= this.#waitingCount - collected
  }

  /** Whether enough is collected to justify another entry while one is in flight. */
  get isBatchFull(): boolean {
    return this.#collected.length >= limits.entryCommandsSoft || this.#collectedBytes >= limits.entryBytesSoft
  }

  /** Whether one command is waiting and recent writes were not concurrent, so that batching would only add latency. */
  get isLone(): boolean {
    return this.#collected.length === 1 && this.#loneEntries >= LONE_ENTRIES
  }

  /** Number of unanswered commands, without deferred ones. */
  get waiting(): number {
    return this.#isDeferring ? this.#waitingCount - this.#collected.length : this.#waitingCount
  }

  /** The size of the unanswered commands. */
  get bytes(): number {
    return this.#waitingBytes
  }

  /** Bounded: answers TryLater at once when the queue is full. */
  collect(command: Command, done: Done, weight = 0, isDeferred = false): boolean {
    const bytes = commandBytes(command)
    const wasIdle = !this.hasCollected
    this.#isDeferring = false
    if (this.#waitingCount >= limits.pendingCommandsMax || this.#waitingBytes + bytes > limits.pendingBytesMax) {
      done(QUEUE_FULL, null)
      return false
    }
    if (wasIdle) this.#isMarkedUrgent = false
    this.#collected.push({ kind: command.kind, body: command.body, requestId: command.requestId, done, weight })
    this.#collectedBytes += bytes
    this.#collectedWeight += weight
    if (needsOwnEntry(command.kind)) this.#aloneCount++
    this.#waitingCount++
    this.#waitingBytes += bytes
    this.#isDeferring = isDeferred && wasIdle && !this.isBatchFull
    return true
  }

  /** The next entry's commands, as many as fit; null when nothing waits. Follow with `proposed` or `putBack`. */
  take(): { readonly commands: readonly Waiting[]; readonly bytes: number } | null {
    if (!this.hasCollected) return null
    const isShort = this.#collected.length <= limits.entryCommandsMax && this.#collectedBytes < limits.entryBytesMax
    if (isShort && this.#collectedWeight <= limits.entryWeightMax && this.#aloneCount === 0) {
      const all = { commands: this.#collected, bytes: this.#collectedBytes }
      this.#collected = []
      this.#collectedBytes = 0
      this.#collectedWeight = 0
      return all
    }
    let bytes = 0
    let weight = 0
    let count = 0
    for (const command of this.#collected) {
      const next = bytes + commandBytes(command)
      const alone = needsOwnEntry(command.kind)
      const isFull =
        next >= limits.entryBytesMax ||
        count >= limits.entryCommandsMax ||
        weight + command.weight > limits.entryWeightMax
      if (count > 0 && (alone || isFull)) break
      bytes = next
      weight += command.weight
      count++
      if (!alone) continue
      this.#aloneCount--
      break
    }
    const commands = this.#collected.slice(0, count)
    this.#collected = this.#collected.slice(count)
    this.#collectedBytes -= bytes
    this.#collectedWeight -= weight
    return { commands, bytes }
  }

  putBack(taken: { readonly commands: readonly Waiting[]; readonly bytes: number }): void {
    this.#collected = [...taken.commands, ...this.#collected]
    this.#aloneCount += taken.commands.filter(({ kind }) => needsOwnEntry(kind)).length
    this.#collectedBytes += taken.bytes
    for (const { weight } of taken.commands) this.#collectedWeight += weight
  }

  proposed(
    at: { readonly index: LogIndex; readonly term: Term },
    taken: { readonly commands: readonly Waiting[]; readonly bytes: number },
  ): void {
    const last = this.#proposed.at(-1)
    if (last && last.index >= at.index) this.#displaceFrom(at.index)
    this.#loneEntries = taken.commands.length === 1 ? this.#loneEntries + 1 : 0
    this.#proposed.push({
      index: at.index,
      term: at.term,
      dones: taken.commands.map((command) => command.done),
      bytes: taken.bytes,
    })
  }

  /** Reports an applied entry. Returns the callbacks of its commands if this replica proposed it, otherwise null. */
  applied(at: { readonly index: LogIndex; readonly term: Term }): readonly Done[] | null {
    const first = this.#proposed[0]
    if (!first || first.index > at.index) return null
    this.#proposed.shift()
    assert(first.index === at.index, 'entries are applied one by one')
    this.#settle(first)
    if (first.term === at.term) return first.dones
    this.#refuse(first, 'the log entry was overwritten by another leader')
    return null
  }

  /** A snapshot replaced the entries up to `index`, so the outcome of their commands is unknown. */
  skippedTo(index: LogIndex): void {
    while (this.#proposed[0] && this.#proposed[0].index <= index) {
      const lost = this.#proposed.shift() as Proposed
      this.#settle(lost)
      this.#unknown(lost, 'a snapshot was installed before the result was known')
    }
  }

  /**
   * Rejects the commands that were not proposed yet. Proposed ones stay pending, since the next leader may commit them.
   */
  lostLeadership(nowMs: number, why: string): void {
    const refused = this.#collected
    this.#collected = []
    this.#waitingBytes -= this.#collectedBytes
    this.#collectedBytes = 0
    this.#collectedWeight = 0
    this.#aloneCount = 0
    this.#isDeferring = false
    this.#waitingCount -= refused.length
    if (this.#proposed.length > 0) this.#lostLeadershipAtMs ??= nowMs
    if (refused.length === 0) return
    const error = new KvError('TryLater', why, { hint: 'retry: the write was not applied' })
    for (const { done } of refused) complete(done, error, null)
  }

  /**
   * Fails earlier proposals beyond `lastIndex` as unknown: they left this log, but another replica may still have them.
   */
  gainedLeadership(lastIndex: LogIndex): void {
    this.#lostLeadershipAtMs = null
    this.#displaceFrom((lastIndex + 1) as LogIndex)
  }

  /** Fails proposals with OutcomeUnknown once `timeoutMs` has passed since leadership was lost. */
  expire(nowMs: number, timeoutMs: number): void {
    if (this.#lostLeadershipAtMs === null || nowMs - this.#lostLeadershipAtMs < timeoutMs) return
    this.#lostLeadershipAtMs = null
    this.#unknownAll('the leader was deposed before the write was committed')
  }

  /** The range was merged into its neighbour, so no pending command can ever be applied. */
  absorbed(why: string): void {
    const open = this.#proposed
    this.#proposed = []
    for (const refused of open) {
      this.#settle(refused)
      this.#refuse(refused, why)
    }
    this.lostLeadership(0, why)
  }

  close(why: string): void {
    this.lostLeadership(0, why)
    this.#unknownAll(why)
  }

  #unknownAll(why: string): void {
    const open = this.#proposed
    this.#proposed = []
    for (const lost of open) {
      this.#settle(lost)
      this.#unknown(lost, why)
    }
  }

  #displaceFrom(index: LogIndex): void {
    while (this.#proposed.length > 0 && (this.#proposed.at(-1) as Proposed).index >= index) {
      const lost = this.#proposed.pop() as Proposed
      this.#settle(lost)
      this.#unknown(lost, 'the leader was deposed and elected again')
    }
  }

  #settle(entry: Proposed): void {
    this.#waitingCount -= entry.dones.length
    this.#waitingBytes -= entry.bytes
  }

  #refuse(entry: Proposed, why: string): void {
    const error = new KvError('TryLater', why, { hint: 'retry: the write was not applied' })
    for (const done of entry.dones) complete(done, error, null)
  }

  #unknown(entry: Proposed, why: string): void {
    const error = new KvError('OutcomeUnknown', why, { hint: 'read the key to see whether the write was applied' })
    for (const done of entry.dones) complete(done, error, null)
  }
}
