/**
 * Checks that every acknowledged write is on a majority of its range's voters, and that no voter discards its last copy
 * of a range's keys. A disk that a fault destroyed counts as a copy.
 *
 * A write is acknowledged only once it is applied, so each range is checked at the highest index that any replica has
 * applied. A store has a copy if it can rebuild that state by itself, from its data and logs. The check runs only after
 * events that can remove a copy. Writes in flight count until their store restarts without them.
 */
import { type Boundary, intersect, type RangeId, type StoreId } from '@base-kv/base'
import { addedAt, type Member } from '@base-kv/raft'
import type { DataStore, LogStore, Storage } from '@base-kv/storage'
import { must } from '../checkers/violation.ts'
import type { Machine } from './machine.ts'
import { observe } from './observe.ts'
import { type Ownership, show, tiles } from './ownership.ts'
import { shortStore } from './store-names.ts'

/** An entry of a left range's log that splits off or absorbs a right range. */
interface Reshape {
  readonly left: RangeId
  readonly index: number
}

export class Copies {
  readonly #ownership: Ownership
  /** The storage of each store's latest process, even if that has ended. */
  readonly #stores = new Map<StoreId, { readonly machine: Machine; readonly storage: Storage }>()
  /** Stores that had a corrupt or quarantined replica or were restored from a copy, or that a recovery gave up. */
  readonly #lost = new Set<StoreId>()
  /** By right range. */
  readonly #splits = new Map<RangeId, Reshape>()
  readonly #merges = new Map<RangeId, Reshape & { readonly frozenAt: number }>()
  #isDue = false
  #isAllLost = false

  constructor(ownership: Ownership) {
    this.#ownership = ownership
  }

  /** Call it when a process has opened its storage. */
  watch(machine: Machine, storage: Storage): void {
    const { store } = storage.identity
    if (!this.#stores.has(store)) observe(machine.log, 'restore', () => this.#lost.add(store))
    this.#stores.set(store, { machine, storage })
    if (storage.found.some(({ state }) => state === 'damaged')) this.#lost.add(store)
    const schedule = (): void => void (this.#isDue = true)
    schedule()
    observe(storage, 'install', (done, id, { record, replaces = [] }) => {
      // An older state could need a mergee that the new member lacks, or split off a range of which it is no member.
      const added = addedAt(storage.replica(id).replica)
      must(
        'a new member starts after its entry',
        record.applied.index >= added,
        () => `${shortStore(store)} joined ${id} at ${added}, and installs a snapshot at ${record.applied.index}`,
      )
      this.#checkDiscard(storage, [id, ...replaces], [record.boundary])
      done.then(schedule, schedule)
    })
    observe(storage, 'destroyReplica', (done, id) => {
      this.#checkDiscard(storage, [id], [])
      done.then(schedule, schedule)
    })
    observe(storage, 'split', (_half, left, { at, right }) => {
      this.#splits.set(right.range, { left, index: at.index })
      schedule()
    })
    observe(storage, 'merge', (_none, left, { at, right, frozenAt }) => {
      this.#merges.set(right, { left, index: at.index, frozenAt })
      schedule()
    })
    observe(storage, 'markDamaged', () => this.#lost.add(store))
    observe(storage, 'keepAside', () => this.#lost.add(store))
    observe(storage, 'renewReplica', () => {
      for (const other of this.#stores.keys()) if (other !== store) this.#lost.add(other)
    })
  }

  loseAll(): void {
    this.#isAllLost = true
  }

  /** After each event. */
  check(): void {
    if (!this.#isDue) return
    this.#isDue = false
    for (const { id, applied, state } of this.#ownership.living) {
      // A first range starts on one store, without any write.
      if (this.#merges.has(id) || (applied <= 1 && !this.#splits.has(id))) continue
      const holders = (voters: readonly Member[]) => voters.filter(({ store }) => this.#counts(store, id, applied))
      const isMajority = (voters: readonly Member[]) => 2 * holders(voters).length > voters.length
      const { voters, nextVoters } = state.config
      // The entries of a joint configuration may commit after the leader has left it.
      must('on a majority of disks', isMajority(voters) || isMajority(nextVoters), () => {
        const names = (members: readonly Member[]) => members.map(({ store }) => shortStore(store)).join() || 'none'
        return `${id} ${show(state.boundary)} at ${applied} is on ${names(holders(voters))} of ${names(voters)}`
      })
    }
  }

  /** A store that became a range's voter by a split must keep some copy of its keys, however old. */
  #checkDiscard({ identity: { store }, data }: Storage, ids: readonly RangeId[], arriving: readonly Boundary[]): void {
    if (this.#isAllLost || this.#lost.has(store)) return
    const boundaryOf = (id: RangeId): Boundary => data.range(id).record.boundary
    const discarded = ids.filter((id) => data.has(id)).map(boundaryOf)
    for (const { id, state } of this.#ownership.serving) {
      if (ids.includes(id) || !state.config.voters.some((one) => one.store === store && one.replica === 1)) continue
      for (const keys of discarded.flatMap((boundary) => intersect(boundary, state.boundary) ?? [])) {
        const left = [...arriving, ...data.ranges.filter((other) => !ids.includes(other)).map(boundaryOf)]
        must(
          'keys are kept',
          tiles(left, keys),
          () => `${shortStore(store)} discards its copy of ${show(keys)} of ${id}`,
        )
      }
    }
  }

  #counts(store: StoreId, id: RangeId, index: number): boolean {
    const known = this.#stores.get(store)
    if (!known || this.#lost.has(store)) return true
    const { machine, storage } = known
    if (machine.store !== store) return true
    if (this.#reaches(storage, id, index)) return true
    const split = this.#splits.get(id)
    return (
      index <= 1 &&
      split !== undefined &&
      this.#reaches(storage, split.left, split.index) &&
      appliedAt(storage, split.left) < split.index
    )
  }

  /** Whether the replica has applied `index`, or has the entries and the mergees to do so. */
  #reaches(storage: Storage, id: RangeId, index: number): boolean {
    if (!storage.data.has(id) || !hasLog(storage, id)) return false
    const applied = appliedAt(storage, id)
    if (applied >= index) return true
    if (storage.log.lastIndex(id) < index) return false
    return [...this.#merges].every(
      ([right, merge]) =>
        merge.left !== id ||
        merge.index <= applied ||
        merge.index > index ||
        this.#reaches(storage, right, merge.frozenAt),
    )
  }
}

const appliedAt = ({ data }: Storage, id: RangeId): number => data.range(id).record.applied.index

/** A replica that is being destroyed loses its log before its data. */
const hasLog = ({ log }: Storage, id: RangeId): boolean => (log as LogStore & Pick<DataStore, 'has'>).has(id)
