/** The interface of the expiry index. */
import type { StoredValue } from './pair-meta.ts'

/** Keys and positions are strings with one character per byte. */
export interface ExpiryEntry {
  readonly position: string
  /** The prefix of the position that all keys with the same kind of TTL, or with the same lease, share. */
  readonly lane: string
  readonly key: string
  /** Rises whenever the key's lifetime starts again. */
  readonly version: number
  /** 0 for a leased key, as is the deadline. */
  readonly ttlMs: number
  /** Wall-clock time. */
  readonly deadlineMs: number
  readonly lease: { readonly key: string; readonly revision: number } | null
  /** At most twice the size of the key's value. */
  readonly valueBytes: number
}

/** The expiring keys of all ranges of a store. It has every such key, and may have entries that are outdated. */
export interface ExpiryIndex {
  /** False until `build` has read all pairs that an earlier release wrote. */
  readonly isComplete: boolean
  /** `isNew` is false for an entry that comes from a snapshot or from `build`, and so may be of any age. */
  onAdded: ((entry: ExpiryEntry, isNew: boolean) => void) | null
  /**
   * The first entries from position `from` to before `to`. Only an empty result means that there are no more.
   * @throws KvError
   */
  read(from: string, to: string, entriesMax: number): Promise<ExpiryEntry[]>
  /**
   * Reads the entries' pairs, and removes the entries that match none.
   * @returns those that match, and those that must stay for now because a snapshot is being loaded
   * @throws KvError Corrupt
   */
  dropOutdated(entries: readonly ExpiryEntry[]): Promise<Record<'current' | 'deferred', readonly ExpiryEntry[]>>
  /**
   * Indexes one more page of pairs. The progress survives a restart. One call at a time.
   * @throws KvError
   */
  build(): Promise<void>
  /** Completes the index of a store that has no expiring key. */
  skipBuild(): void
}

/** What the writers of pairs use. Both methods ignore a pair without a lifetime. */
export interface ExpiryIndexWriter extends Pick<ExpiryIndex, 'isComplete'> {
  /** @param isNew whether a command is writing the pair */
  add(key: string, stored: StoredValue, isNew: boolean): void
  remove(key: string, stored: StoredValue): void
}
