/** What the two forms of a backup have in common: a directory (backup-directory.ts) and a stream (backup-stream.ts). */
import type { SnapshotPart } from '@base-kv/range'
import type { Manifest, RangeEntry } from './manifest.ts'
import type { Progress } from './range-checker.ts'

/** What is known of a backup before its data. The sizes in a stream's header are estimates. */
export interface BackupHeader extends Omit<Manifest, 'ranges'> {
  readonly ranges: readonly Pick<RangeEntry, 'service' | 'id' | 'bytes'>[]
}

export interface BackupWriter {
  begin(header: BackupHeader): Promise<void>
  /** Stores the messages of the header's range at `index`. Several ranges may be written at once. */
  writeRange(index: number, messages: AsyncIterable<Uint8Array>): Promise<void>
  finish(manifest: Manifest): Promise<void>
  /** Removes what was written, if that is possible. Never rejects. */
  discard(): Promise<void>
}

export interface BackupReader {
  readonly header: BackupHeader
  /**
   * Passes on every part, with the index of its range. Parts of different ranges may alternate. Nothing is certain to be
   * intact or complete until this resolves. Call it once.
   * @throws KvError Corrupt, or what `visit` throws
   */
  read(visit: (index: number, part: SnapshotPart) => void | Promise<void>, progress: Progress): Promise<Manifest>
}
