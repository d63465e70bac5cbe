/**
 * Do all replicas of the range hold the same? Raft makes sure that they apply the same log; a flipped bit under the keys, or
 * a fault in apply, shows nowhere until somebody reads the wrong key at the wrong replica.
 *
 * So now and then the leader asks, by an entry of the log: each replica seals a view of its state at exactly that place,
 * reads it through beside everything else, and tells the leader a digest. What the leader finds goes through the log too,
 * so that it outlives the leader, and a replica that was away learns of it:
 *
 *   all alike                         nothing; or what was found before is over
 *   some differ                       told loudly; boundaries stay as they are (no split, no merge) until a check finds
 *                                     all alike
 *   and a majority of the voters,     the others are damaged from there on: they take no part any more, and the leader
 *   two at least, agree               replaces them as it does with all damaged replicas
 *
 * A replica whose stored bytes fail a checksum, under its keys or anywhere in the files that hold them, says so in place of a
 * digest, and is replaced if a majority is left: of two that are damaged not both must go, nor the only one.
 *
 * Those who agree must also hold the same newest entries in their logs: one that has only just got its data from the other
 * one's snapshot has no opinion of its own.
 */
import { createHash } from 'node:crypto'
import { KvError, limits, type LogIndex, logIndex, type RangeId, type StoreId } from '@base-kv/base'
import { type Config, configMembers, type Entry } from '@base-kv/raft'
import type { RangeView } from '@base-kv/storage'
import { onlyBody, RangeCommand } from '../log/command-batch.ts'
import { otherFormat } from '../format/unsupported-format.ts'
import { placeFromBytes } from '../change/range-change.ts'
import type { ReplicatedState } from '../range-state.ts'
import { damagedDigest, encodeVerdict, judge, type ReplicaReport } from './replica-verdict.ts'
import { digestOf } from './state-digest.ts'
import { readWide, writeWide } from '../format/uint53.ts'
import type { ReplicaContext } from '../replica-context.ts'

/** Entries of the log that are compared: so many, and no more behind so many bytes. */
const LOG_ENTRIES = 64
const LOG_BYTES = 256 * 1024
/** A replica that has not begun to read by then is not waited for. */
const BEGINS_WITHIN_MS = 10_000
/** Between two checks while replicas differ. */
const AGAIN_MS = 60_000

interface Asked {
  readonly sinceMs: number
  /** null: not applied yet. */
  index: LogIndex | null
  readonly reports: Map<StoreId, ReplicaReport>
}

export class ReplicaCheck {
  readonly #everyMs: number | null
  readonly #context: ReplicaContext
  /** As leader. */
  #asked: Asked | null = null
  #lastMs: number
  #reading: Promise<void> | null = null
  #closed = false

  constructor(context: ReplicaContext) {
    this.#context = context
    this.#everyMs = context.options.replicaCheckMs ?? null
    // Spread the checks of ranges that were opened together over the whole interval.
    this.#lastMs = context.nowMs() - Math.floor(spread(context.id) * (this.#everyMs ?? 0))
  }

  get underWay(): boolean {
    return this.#asked !== null || this.#reading !== null
  }

  /** When this leader should ask; infinite while it should not. */
  get dueMs(): number {
    const { raft } = this.#context
    const never = Number.POSITIVE_INFINITY
    if (this.#everyMs === null || this.underWay || raft.role !== 'leader') return never
    const now = this.#context.state
    if (!now?.confirmed || !isAtRest(now)) return never
    return this.#lastMs + (now.replicasDiffer ? Math.min(this.#everyMs, AGAIN_MS) : this.#everyMs)
  }

  begin(): void {
    const asked: Asked = { sinceMs: this.#context.nowMs(), index: null, reports: new Map() }
    this.#asked = asked
    this.#lastMs = asked.sinceMs
    this.#context.proposeRangeCommand(RangeCommand.digest, encodeQuestion(this.#logFrom()), (_error, reply) => {
      if (reply) asked.index = placeFromBytes(reply)
      else if (this.#asked === asked) this.#asked = null
    })
  }

  /** The entry that asks was applied here just now. */
  startDigest(entry: Entry): void {
    const { id, storage, host } = this.#context
    this.#lastMs = this.#context.nowMs()
    if (this.#closed || this.#reading || !host.reading.begin()) return
    const report = {
      ...this.#context.self,
      index: entry.index,
      log: this.#logDigest(decodeQuestion(onlyBody(entry.data)), entry),
    }
    this.#tell({ ...report, digest: '' })
    this.#reading = this.#read(storage.data.range(id).readView(), report).finally(() => {
      host.reading.end()
      this.#reading = null
    })
  }

  hear(report: ReplicaReport): void {
    this.#asked?.reports.set(report.store, report)
    this.step()
  }

  /** At each tick, and with each report. */
  step(): void {
    const asked = this.#asked
    if (!asked) return
    const { raft } = this.#context
    if (raft.role !== 'leader') this.#asked = null
    if (raft.role !== 'leader' || asked.index === null) return
    const { config } = raft.status(this.#context.nowMs())
    const members = configMembers(config)
    const waitedMs = this.#context.nowMs() - asked.sinceMs
    const reports = members.flatMap((member) => {
      const report = asked.reports.get(member.store)
      return report?.replica === member.replica && report.index === asked.index ? [report] : []
    })
    const isReading = reports.some(({ digest }) => digest === '')
    if (reports.length < members.length && waitedMs < BEGINS_WITHIN_MS) return
    if (isReading && waitedMs < limits.readViewAgeMaxMs) return
    this.#asked = null
    const whole = reports.filter(({ digest }) => digest !== '')
    this.#conclude(config, whole, whole.length === members.length)
  }

  /** Resolves when the storage is not used any more. */
  async close(): Promise<void> {
    this.#closed = true
    this.#asked = null
    await this.#reading
  }

  #conclude(config: Config, reports: readonly ReplicaReport[], isWhole: boolean): void {
    const { logger } = this.#context
    const now = this.#context.state
    const { differ, odd } = judge(config, reports)
    if (differ) {
      logger.error('replicas have diverged', {
        range: this.#context.id,
        index: reports[0]?.index,
        digests: Object.fromEntries(reports.map(({ store, digest }) => [store, digest.slice(0, 16)])),
        replaced: odd.map(({ store }) => store),
      })
    }
    if (isWhole && !differ)
      logger.info('all replicas are consistent', { range: this.#context.id, index: reports[0]?.index })
    const isOver = isWhole && !differ && now?.replicasDiffer === true
    // A merge that began meanwhile goes first; what is found here is found again.
    if ((differ || isOver) && now && isAtRest(now))
      this.#context.proposeRangeCommand(RangeCommand.verdict, encodeVerdict({ differ, odd }), () => {})
  }

  async #read(view: RangeView, report: Omit<ReplicaReport, 'digest'>): Promise<void> {
    const { id, storage, host, logger } = this.#context
    const untilMs = this.#context.nowMs() + limits.readViewAgeMaxMs
    const pace = async (bytes: number): Promise<void> => {
      await host.reading.pace(bytes)
      if (this.#closed || this.#context.nowMs() >= untilMs) throw new KvError('TryLater', 'timed out')
    }
    try {
      const digest = await digestOf(view, pace)
      await storage.data.range(id).checkFiles(pace)
      this.#tell({ ...report, digest })
    } catch (thrown) {
      if (!(thrown instanceof KvError)) throw thrown
      if (this.#closed) return
      const why = { range: this.#context.id, error: thrown.message }
      if (thrown.code !== 'Corrupt') logger.warn('aborted a consistency check', why)
      else {
        logger.error('stored data is corrupt', why)
        this.#tell({ ...report, digest: damagedDigest })
      }
    } finally {
      await view.close()
    }
  }

  #tell(report: ReplicaReport): void {
    const { raft, host, handle } = this.#context
    const leader = raft.leader?.store
    if (leader === this.#context.self.store) this.hear(report)
    else if (leader !== undefined) host.report(handle, leader, report)
  }

  /** Where the newest entries begin that are worth comparing. */
  #logFrom(): LogIndex {
    const { raft, raftLog, storage, id } = this.#context
    let from = raft.lastIndex + 1
    for (
      let bytes = 0;
      from > storage.log.snapshot(id).index + 1 && raft.lastIndex - from < LOG_ENTRIES && bytes < LOG_BYTES;
      from--
    ) {
      const at = logIndex(from - 1)
      bytes += raftLog.entries(at, at, LOG_BYTES)[0]?.data.length ?? 0
    }
    return logIndex(from)
  }

  #logDigest(from: LogIndex, { index }: Entry): string {
    const { raftLog, storage, id } = this.#context
    if (from <= storage.log.snapshot(id).index) return ''
    const hash = createHash('sha256')
    for (let at = from; at < index; at = logIndex(at + 1)) {
      for (const { term, type, data } of raftLog.entries(at, at, LOG_BYTES))
        hash.update(`${at}/${term}/${type}`).update(data)
    }
    return hash.digest('hex')
  }
}

/** A range that merges or changes its members is left alone. */
const isAtRest = ({ state, merge }: ReplicatedState): boolean => state === 'Normal' && merge === null

/** Where in the time between two checks a range has its turn, 0 to 1: ids tell it as well as chance would. */
const spread = (range: RangeId): number => createHash('sha256').update(range).digest().readUInt32BE() / 2 ** 32

/** The body of RangeCommand.digest: version u8 = 1, first entry of the log to be compared u64; little-endian. */
function encodeQuestion(logFrom: LogIndex): Uint8Array {
  const out = new Uint8Array(9)
  out[0] = 1
  writeWide(new DataView(out.buffer), 1, logFrom)
  return out
}

function decodeQuestion(body: Uint8Array): LogIndex {
  if (body[0] !== 1) throw otherFormat('a digest request', body[0] ?? 0, 1)
  return logIndex(readWide(new DataView(body.buffer, body.byteOffset, body.length), 1))
}
