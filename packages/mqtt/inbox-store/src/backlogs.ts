/**
 * Bounds the disk space of all backlogs on a node. A backlog may grow only while its queue is smaller than the room that is left,
 * so the longest ones are refused first. The leader writes that size into each insert, and replicas need not agree on it.
 *
 * Only the messages beyond `queueMax` take room. If the others did, one broadcast could use it all up by taking every queue
 * of a fleet past `queueMax`.
 *
 * The backlogs of long absent clients have a share of the disk to themselves, so that abandoned sessions take no room from others.
 *
 * The sizes are kept in memory. After a start, a replica learns of a backlog from the next message for it, and a leader also
 * from its next sweep.
 */
import { type Boundary, type Clock, contains } from '@base-kv/base'
import { isLongAbsent } from '@base-kv/state-client'
import type { RangeWriter } from '@base-kv/range'
import type { DiskSpace } from '@base-kv/storage'
import { excessBytesOf, type Session } from './session.ts'

const DISK_SHARE = 0.1
/** A client that never returns keeps its backlog, so absent clients leave half of the room to connected ones. */
const ABSENT_DISK_SHARE = DISK_SHARE / 2
/** In addition to `DISK_SHARE`. */
const LONG_ABSENT_DISK_SHARE = 0.05
/** Backlogs leave this multiple of the free space at which a node rejects writes, because compactions free space late. */
const LOW_MARK_FACTOR = 1.25

type Account = 'activeBytes' | 'longAbsentBytes'

/** Shared by the replicas of a node. */
export class Backlogs {
  /** The size of the messages beyond `queueMax` for clients that are connected or briefly absent. */
  activeBytes = 0
  /** The same for long absent clients. A backlog moves here with its next message or sweep. */
  longAbsentBytes = 0
  /** The messages that the ranges led here have dropped, except those for clients that have been absent for long. */
  readonly droppedForActive: Record<'oldest' | 'newest', number> = { oldest: 0, newest: 0 }
  readonly #space: () => DiskSpace

  constructor(space: () => DiskSpace = () => ({ freeBytes: Infinity, totalBytes: Infinity, low: false })) {
    this.#space = space
  }

  /** What takes the room of active clients: their own backlogs, and what long absent clients hold beyond their share. */
  get bytes(): number {
    return this.activeBytes + Math.max(0, this.longAbsentBytes - LONG_ABSENT_DISK_SHARE * this.#space().totalBytes)
  }

  /** How much more the backlogs of long absent clients may take. On a disk that is almost full, they leave half of the space. */
  get longAbsentRoomBytes(): number {
    const bytes = Math.min(LONG_ABSENT_DISK_SHARE * this.#space().totalBytes, this.#spareBytes) - this.longAbsentBytes
    return Math.max(0, Math.floor(bytes))
  }

  /** How much more the backlogs of active clients may take. */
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
    const bytes = Math.min(diskShare * this.#space().totalBytes - this.bytes, this.#spareBytes)
    return Math.max(0, Math.floor(bytes))
  }

  get #spareBytes(): number {
    const { freeBytes, lowBelowBytes = 0 } = this.#space()
    return freeBytes - LOW_MARK_FACTOR * lowBelowBytes
  }
}

/** The backlogs of one replica, by the keys of their sessions. */
export class RangeBacklogs {
  readonly #all: Backlogs
  readonly #clock: Clock
  readonly #sizes = new Map<string, { readonly account: Account; readonly bytes: number }>()

  constructor(all: Backlogs, clock: Clock) {
    this.#all = all
    this.#clock = clock
  }

  has(key: string): boolean {
    return this.#sizes.has(key)
  }

  note(key: string, session: Session | null): void {
    const before = this.#sizes.get(key)
    if (before) this.#all[before.account] -= before.bytes
    const bytes = session ? Math.ceil(excessBytesOf(session)) : 0
    if (!session || bytes === 0) return void this.#sizes.delete(key)
    const account = isLongAbsent(session, this.#clock.wallMs()) ? 'longAbsentBytes' : 'activeBytes'
    this.#all[account] += bytes
    this.#sizes.set(key, { account, bytes })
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
