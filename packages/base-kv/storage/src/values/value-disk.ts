/** The file operations on a store's value files, which are named by number. An I/O error is a KvError StorageFailed. */
export interface ValueDisk {
  /** The size of each file. */
  list(): Promise<Map<number, number>>
  /** Creates the file if this is its first append. Durable when resolved; one call at a time for each file. */
  append(file: number, values: readonly Uint8Array[]): Promise<void>
  /** No further append follows. */
  seal(file: number): Promise<void>
  /** @returns false if the file is missing or too short to fill `into` */
  read(file: number, offset: number, into: Uint8Array): boolean
  /** Like `read`, without blocking the event loop. Gets do not wait behind scans. */
  load(file: number, offset: number, into: Uint8Array, reader: ValueReader): Promise<boolean>
  remove(file: number): Promise<void>
  close(): Promise<void>
}

export type ValueReader = 'get' | 'scan'

export const valueFileName = (file: number): string => `${String(file).padStart(6, '0')}.val`
