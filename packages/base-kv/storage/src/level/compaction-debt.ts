/**
 * Turns LevelDB's compaction debt into the rate at which a database should be written.
 *
 * LevelDB accepts writes at full speed until level 0 has twelve tables, and then blocks them for as long as it takes to drain
 * the deeper levels. The rate here halves with each memtable of debt instead, so it settles at what compaction can sustain
 * without anybody having to measure that. docs/internals/storage.md explains the weights.
 */
const MIB = 1024 * 1024
/**
 * The debt, in memtables, below which writes are not limited. Even an idle database keeps its memtable and up to three
 * tables in level 0.
 */
const DEBT_FREE = 5
const RATE_MAX = 128 * MIB
const RATE_MIN = 256 * 1024
/**
 * A level's bytes count as debt beyond this multiple of its target size. LevelDB compacts the level that most exceeds
 * its target, so it prefers such a level even to a level 0 with eight tables.
 */
const TARGET_FACTOR = 2
/** By level, from 1: roughly the share of a byte's compactions that is still ahead of it. Level 6 is never compacted. */
const WEIGHTS = [1, 0.8, 0.5, 0.3, 0.2]
/**
 * The most debt, in memtables, that the deeper levels can add. Level 0 must be able to grow, or LevelDB would never
 * prefer it to a deep level that is far too large.
 */
const DEEP_DEBT_MAX = 6
/** While one memtable waits for its flush, writes are slowed so that the free space in the other lasts this long. */
const ROOM_SECONDS = 0.5

export interface LevelShape {
  /** The size at which a memtable is full. */
  readonly memtableBytes: number
  /** The bytes in the memtable that takes writes and in the one that is being flushed, without the last batch. */
  readonly bufferedBytes: number
  readonly levelZeroTables: number
  /** The size of each level, starting with level 1. */
  readonly levelBytes: readonly number[]
}

/** Bytes per second; Infinity if the database keeps up. */
export function writeLimitOf({ memtableBytes, bufferedBytes, levelZeroTables, levelBytes }: LevelShape): number {
  let excessBytes = 0
  for (const [at, weight] of WEIGHTS.entries())
    excessBytes += weight * Math.max(0, (levelBytes[at] ?? 0) - TARGET_FACTOR * 10 ** (at + 1) * MIB)
  const memtables = bufferedBytes / memtableBytes
  const debt = levelZeroTables + memtables + Math.min(DEEP_DEBT_MAX, excessBytes / memtableBytes)
  const byDebt = debt < DEBT_FREE ? Infinity : RATE_MAX / 2 ** (debt - DEBT_FREE)
  const byRoom = memtables < 1.5 ? Infinity : (2 * memtableBytes - bufferedBytes) / ROOM_SECONDS
  return Math.max(RATE_MIN, Math.min(byDebt, byRoom))
}

/** Reads the table of the property `leveldb.stats`, which has a row for each level that was ever used. */
export function parseLevels(stats: string): Pick<LevelShape, 'levelZeroTables' | 'levelBytes'> {
  let levelZeroTables = 0
  const levelBytes = WEIGHTS.map(() => 0)
  for (const [, level, tables, mib] of stats.matchAll(/^ +(\d) +(\d+) +(\d+) /gm)) {
    if (level === '0') levelZeroTables = Number(tables)
    else levelBytes[Number(level) - 1] = Number(mib) * MIB
  }
  return { levelZeroTables, levelBytes }
}
