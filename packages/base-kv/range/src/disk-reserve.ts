/** The space below the low-disk mark is a reserve for the writes that let a store recover, such as deletes. */
import type { DiskSpace } from '@base-kv/storage'

/** With less than this, even those writes are refused: a write that fails stops the process. */
const FREE_BYTES_MIN = 16 * 1024 * 1024

export const hasReserve = ({ freeBytes }: DiskSpace): boolean => freeBytes >= FREE_BYTES_MIN
