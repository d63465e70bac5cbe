/**
 * The consistency check. Raft ensures that replicas apply the same log, but a flipped bit or a bug in apply can still
 * make their data diverge unnoticed.
 *
 * The leader periodically proposes a digest entry. Each replica opens a read view at that index, hashes it in the
 * background and reports the digest. The verdict goes through the log too, so it survives a leader change and reaches
 * replicas that were down:
 *
 * - If all agree, any earlier divergence is cleared, and each replica counts as an independent witness from then on.
 * - If some differ, an error is logged, and splits and merges are refused until a check finds that all agree.
 * - If a majority of the voters agree and have more independent witnesses than any other version, the others are marked as
 *   corrupt and replaced. A copy shares the damage of its source, so the two are one witness (`Provenance`).
 *
 * A replica that fails a checksum in its values or files reports that instead of a digest, and is replaced only if a
 * majority remains.
 */
import { createHash } from 'node:crypto'
import { KvError, type LogIndex, type RangeId, rangeReadTimeMaxMs, type StoreId, type Term } from '@base-kv/base'
import { type Config, configMembers, type Entry, hasMember } from '@base-kv/raft'
import type { RangeView } from '@base-kv/storage'
import { onlyBody, RangeCommand } from '../log/command-batch.ts'
import { placeFromBytes } from '../change/range-change.ts'
import type { ReplicatedState } from '../range-state.ts'
import {
  corruptDigest,
  decodeVerdict,
  divergedReason,
  encodeVerdict,
  judge,
  type ReplicaReport,
} from './replica-verdict.ts'
import { digestOf } from './state-digest.ts'
import { writeWide } from '../format/uint53.ts'
import type { ReplicaContext } from '../replica-context.ts'

/** The leader does not wait for a replica that has not started its scan by then. */
const BEGINS_WITHIN_MS = 10_000
/** Interval between checks while replicas differ. */
const RECHECK_MS = 60_000

interface PendingCheck {
  readonly sinceMs: number
  /** null: not applied yet. */
  index: LogIndex | null
  readonly reports: Map<StoreId, ReplicaReport>
}

export class ReplicaCheck {
  readonly #everyMs: number | null
  readonly #context: ReplicaContext
  /** The check that this replica is running as leader. */
  #pending: PendingCheck | null = null
  /** The last digest entry that was applied to the present data, and the range's `ver.high` at that time. */
  #digested: { readonly term: Term; readonly verHigh: number | undefined } | null = null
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
    return this.#pending !== null || this.#reading !== null
  }

  /** When this leader's next check is due; Infinity if it may not start one. */
  get dueMs(): number {
    const { raft } = this.#context
    const never = Number.POSITIVE_INFINITY
    if (this.#everyMs === null || this.underWay || raft.role !== 'leader') return never
    const now = this.#context.state
    if (!now?.confirmed || !isStable(now)) return never
    return this.#lastMs + (now.replicasDiffer ? Math.min(this.#everyMs, RECHECK_MS) : this.#everyMs)
  }

  begin(): void {
    const pending: PendingCheck = { sinceMs: this.#context.nowMs(), index: null, reports: new Map() }
    this.#pending = pending
    this.#lastMs = pending.sinceMs
    const command = encodeDigestCommand(this.#context.raft.lastIndex + 1)
    this.#context.proposeRangeCommand(RangeCommand.digest, command, (_error, reply) => {
      if (reply) pending.index = placeFromBytes(reply)
      else if (this.#pending === pending) this.#pending = null
    })
  }

  /** Called when this replica has just applied a digest entry. */
  startDigest(entry: Entry): void {
    const { id, storage, host } = this.#context
    this.#lastMs = this.#context.nowMs()
    this.#digested = { term: entry.term, verHigh: this.#context.state?.ver.high }
    if (this.#closed || this.#reading || !host.reading.begin()) return
    const data = storage.data.range(id)
    const report = { ...this.#context.self, index: entry.index, provenance: data.provenance }
    this.#sendReport({ ...report, digest: '' })
    this.#reading = this.#read(data.readView(), report).finally(() => {
      host.reading.end()
      this.#reading = null
    })
  }

  /** Called when a snapshot has replaced the data that the last digest was computed from. */
  forgetDigest(): void {
    this.#digested = null
  }

  /**
   * Called when this replica has just applied a verdict entry.
   * @throws KvError Corrupt if it must be replaced
   */
  applyVerdict(entry: Entry): void {
    const { id, self, state, storage } = this.#context
    const { differ, odd } = decodeVerdict(onlyBody(entry.data))
    if (hasMember(odd, self))
      throw new KvError('Corrupt', `${divergedReason}, according to a consistency check before entry ${entry.index}`)
    // Keys that a snapshot or a merge has brought since the digest were not compared.
    const wasCompared = this.#digested?.term === entry.term && this.#digested.verHigh === state?.ver.high
    if (!differ && wasCompared) storage.data.range(id).setProvenance([self.store])
  }

  hear(report: ReplicaReport): void {
    this.#pending?.reports.set(report.store, report)
    this.step()
  }

  /** At each tick, and with each report. */
  step(): void {
    const pending = this.#pending
    if (!pending) return
    const { raft } = this.#context
    if (raft.role !== 'leader') this.#pending = null
    if (raft.role !== 'leader' || pending.index === null) return
    const { config } = raft.status(this.#context.nowMs())
    const members = configMembers(config)
    const waitedMs = this.#context.nowMs() - pending.sinceMs
    const reports = members.flatMap((member) => {
      const report = pending.reports.get(member.store)
      return report?.replica === member.replica && report.index === pending.index ? [report] : []
    })
    const isReading = reports.some(({ digest }) => digest === '')
    if (reports.length < members.length && waitedMs < BEGINS_WITHIN_MS) return
    if (isReading && waitedMs < this.#readTimeMaxMs) return
    this.#pending = null
    const finished = reports.filter(({ digest }) => digest !== '')
    this.#conclude(config, finished, finished.length === members.length)
  }

  /** Resolves when the storage is not used any more. */
  async close(): Promise<void> {
    this.#closed = true
    this.#pending = null
    await this.#reading
  }

  get #readTimeMaxMs(): number {
    return rangeReadTimeMaxMs(this.#context.dataBytes)
  }

  #conclude(config: Config, reports: readonly ReplicaReport[], isComplete: boolean): void {
    const { logger } = this.#context
    const now = this.#context.state
    const { differ, odd } = judge(config, reports)
    if (differ) {
      logger.error('replicas have diverged', {
        range: this.#context.id,
        index: reports[0]?.index,
        digests: Object.fromEntries(reports.map(({ store, digest }) => [store, digest.slice(0, 16)])),
        provenance: Object.fromEntries(reports.map(({ store, provenance }) => [store, provenance ?? []])),
        replaced: odd.map(({ store }) => store),
      })
    }
    if (isComplete && !differ)
      logger.info('all replicas are consistent', { range: this.#context.id, index: reports[0]?.index })
    const hasCopies = reports.some(({ provenance }) => provenance?.length !== 1)
    const isNews = differ || (isComplete && (hasCopies || now?.replicasDiffer === true))
    // A merge that began meanwhile takes priority; a later check repeats the finding.
    if (isNews && now && isStable(now))
      this.#context.proposeRangeCommand(RangeCommand.verdict, encodeVerdict({ differ, odd }), () => {})
  }

  async #read(view: RangeView, report: Omit<ReplicaReport, 'digest'>): Promise<void> {
    const { host, logger } = this.#context
    const untilMs = this.#context.nowMs() + this.#readTimeMaxMs
    const pace = async (bytes: number): Promise<void> => {
      await host.reading.pace(bytes)
      if (this.#closed || this.#context.nowMs() >= untilMs) throw new KvError('TryLater', 'timed out')
    }
    try {
      const digest = await digestOf(view, pace)
      this.#sendReport({ ...report, digest })
    } catch (thrown) {
      if (!(thrown instanceof KvError)) throw thrown
      if (this.#closed) return
      const why = { range: this.#context.id, error: thrown.message }
      if (thrown.code !== 'Corrupt') logger.warn('aborted a consistency check', why)
      else {
        logger.error('stored data is corrupt', why)
        this.#sendReport({ ...report, digest: corruptDigest })
      }
    } finally {
      await view.close()
    }
  }

  #sendReport(report: ReplicaReport): void {
    const { raft, host, handle } = this.#context
    const leader = raft.leader?.store
    if (leader === this.#context.self.store) this.hear(report)
    else if (leader !== undefined) host.report(handle, leader, report)
  }
}

/** Ranges are not checked during a merge or membership change. */
const isStable = ({ state, merge }: ReplicatedState): boolean => state === 'Normal' && merge === null

/** A range's offset in the check interval, from 0 to 1, hashed from its ID. */
const spread = (range: RangeId): number => createHash('sha256').update(range).digest().readUInt32BE() / 2 ** 32

/**
 * The body of RangeCommand.digest: version u8 = 1, then a u64, little-endian, which no replica uses any more.
 */
function encodeDigestCommand(logFrom: number): Uint8Array {
  const out = new Uint8Array(9)
  out[0] = 1
  writeWide(new DataView(out.buffer), 1, logFrom)
  return out
}
