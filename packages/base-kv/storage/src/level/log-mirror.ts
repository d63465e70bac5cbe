/**
 * A second copy of the LevelDB log's replica records and tombstones, in a small database of its own.
 *
 * A corrupt LevelDB cannot be opened safely. Without these records the store would forget which replica IDs it has used,
 * and could vote twice under one of them. With the mirror, the log is rebuilt without entries, its replicas are marked as
 * corrupt, and their leaders replace them.
 *
 * A batch is acknowledged once both copies are synced. Appends and commits do not write to the mirror.
 */
import { KvError, rangeIdFromBytes } from '@base-kv/base'
import { keyText } from '../data/key-text.ts'
import type { Engine, Pair } from '../engine.ts'
import { type LevelEngine, openLevelDatabase } from '../level-engine.ts'
import { logKeys } from '../log/log-keys.ts'
import { decodeReplica } from '../log/log-records.ts'
import { pairs } from '../view-reads.ts'

export const mirrorOf = (logDirectory: string): string => `${logDirectory}-mirror`

export class LogMirror {
  readonly engine: Engine
  /** By key: the part of the mirrored record that must stay current. */
  readonly #versions = new Map<string, string>()

  /**
   * Restores an empty log from the mirror. Otherwise the log is authoritative: a crash may have left an unacknowledged
   * batch in only one of them.
   */
  static async open(log: LevelEngine): Promise<LogMirror> {
    const directory = mirrorOf(log.directory)
    const engine = await openLevelDatabase({ directory, writeBufferBytes: 1 << 20, cacheBytes: 0, compression: false })
    try {
      // The batch number is not restored, so `lostTail` marks every restored replica as corrupt.
      const isEmpty = log.get(logKeys.number) === undefined
      const mirror = new LogMirror(engine)
      for (const [key, value] of await (isEmpty ? copyRecords(engine, log) : copyRecords(log, engine)))
        mirror.track(key, value)
      return mirror
    } catch (thrown) {
      await engine.close()
      throw thrown
    }
  }

  private constructor(engine: Engine) {
    this.engine = engine
  }

  /**
   * Notes a put to the log.
   * @returns whether the caller must also write it to the mirror
   */
  track(key: Uint8Array, value: Uint8Array): boolean {
    const isReplica = key[0] === logKeys.replicas.start[0]
    if (!isReplica && key[0] !== logKeys.tombstones.start[0]) return false
    const name = keyText(key)
    const version = isReplica ? replicaVersion(key, value) : keyText(value)
    if (this.#versions.get(name) === version) return false
    this.#versions.set(name, version)
    return true
  }

  /**
   * Notes a delete from the log.
   * @returns whether the caller must also delete the key from the mirror
   */
  untrack(key: Uint8Array): boolean {
    return this.#versions.delete(keyText(key))
  }
}

/** Leaves out the commit index and the snapshot index, which change constantly and mean nothing without entries. */
function replicaVersion(key: Uint8Array, value: Uint8Array): string {
  try {
    const { replica, logId, hardState, corruption } = decodeReplica(rangeIdFromBytes(key, 1), value)
    return `${replica} ${logId} ${hardState.term} ${hardState.vote?.store} ${corruption}`
  } catch (thrown) {
    // Log recovery reports an unreadable record.
    if (thrown instanceof KvError) return keyText(value)
    throw thrown
  }
}

async function copyRecords(from: Engine, to: Engine): Promise<Pair[]> {
  const records = await readRecords(from)
  const stale = await readRecords(to)
  const batch = to.batch()
  for (const [key] of stale) batch.del(key)
  for (const [key, value] of records) batch.put(key, value)
  await batch.write({ sync: true })
  return records
}

async function readRecords(engine: Engine): Promise<Pair[]> {
  await using view = engine.readView()
  const records: Pair[] = []
  for (const slice of [logKeys.replicas, logKeys.tombstones])
    for await (const pair of pairs(view, slice)) records.push(pair)
  return records
}
