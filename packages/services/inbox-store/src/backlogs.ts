/**
 * Bounds the disk space of all backlogs on a node. A backlog may grow only while its queue is smaller than the room that is left,
 * so the longest ones are refused first. The leader writes that size into each insert, and replicas need not agree on it.
 *
 * Only the messages beyond `queueMax` take room. If the others did, one broadcast could use it all up by taking every queue
 * of a fleet past `queueMax`.
 *
 * The sizes are kept in memory. After a start, a replica learns of a backlog from the next message for it, and a leader also
 * from its next sweep.
 */
import { type Boundary, contains } from '@base-kv/base/internal'
import type { RangeWriter } from '@base-kv/range/internal'
import type { DiskSpace } from '@base-kv/storage/internal'
import { excessBytesOf, type Session } from './session.ts'

const DISK_SHARE = 0.1
/** A client that never returns keeps its backlog, so absent clients leave half of the room to connected ones. */
const ABSENT_DISK_SHARE = DISK_SHARE / 2
/** Backlogs leave this multiple of the free space at which a node rejects writes, because compactions free space late. */
const LOW_MARK_FACTOR = 1.25

/** Shared by the replicas of a node. */
export class Backlogs {
  /** The size of all messages beyond `queueMax`. */
  bytes = 0
  /** The messages that the ranges led here have dropped, except those for clients that have been absent for long. */
  readonly droppedForActive: Record<'oldest' | 'newest', number> = { oldest: 0, newest: 0 }
  readonly #space: () => DiskSpace

  constructor(space: () => DiskSpace = () => ({ freeBytes: Infinity, totalBytes: Infinity, low: false })) {
    this.#space = space
  }

  /** How much more all backlogs together may take. */
  get roomBytes(): number {
    return this.#roomWithin(DISK_SHARE)
  }

  /** The sizes up to which the disk lets one backlog grow now. They are finite, so that an insert can hold them. */
  get allowances(): Record<'backlogBytesMax' | 'absentBacklogBytesMax', number> {
    return {
      backlogBytesMax: Math.min(Number.MAX_SAFE_INTEGER, this.roomBytes),
      absentBacklogBytesMax: Math.min(Number.MAX_SAFE_INTEGER, this.#roomWithin(ABSENT_DISK_SHARE)),
    }
  }

  #roomWithin(diskShare: number): number {
    const { freeBytes, totalBytes, lowBelowBytes = 0 } = this.#space()
    const bytes = Math.min(diskShare * totalBytes - this.bytes, freeBytes - LOW_MARK_FACTOR * lowBelowBytes)
    return Math.max(0, Math.floor(bytes))
  }
}

/** The backlogs of one replica, by the keys of their sessions. */
export class RangeBacklogs {
  readonly #all: Backlogs
  readonly #sizes = new Map<string, number>()

  constructor(all: Backlogs) {
    this.#all = all
  }

  has(key: string): boolean {
    return this.#sizes.has(key)
  }

  note(key: string, session: Session | null): void {
    const bytes = session ? Math.ceil(excessBytesOf(session)) : 0
    this.#all.bytes += bytes - (this.#sizes.get(key) ?? 0)
    if (bytes > 0) this.#sizes.set(key, bytes)
    else this.#sizes.delete(key)
  }

  noteAfterCommit(key: string, session: Session | null, state: RangeWriter): void {
    state.afterCommit(() => this.note(key, session))
  }

  /** Forgets the backlogs outside the boundary, or all of them. */
  keepOnly(boundary: Boundary | null): void {
    for (const key of this.#sizes.keys())
      if (!boundary || !contains(boundary, Buffer.from(key, 'latin1'))) this.note(key, null)
  }
}
