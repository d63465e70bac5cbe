/** The concurrent clients of the compaction profile: a writer, readers, a slow scan and backups. */
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { KvError, type KvErrorCode, type Random, toKvError } from '@base-kv/base'
import type { SnapshotClient } from '@base-kv/client/internal'
import { seededRandom } from '@base-kv/test-kit'
import type { BitFlips } from '../bit-flips.ts'
import { sharedClock } from '../shared-clock.ts'
import { takeBackup } from './backup.ts'
import type { Checker } from './checker.ts'
import type { KeyState, Model } from './model.ts'
import { probeReplicas } from './probe-replicas.ts'
import { decodeValue, encodeValue, MEAN_VALUE_BYTES, valueBytes } from './values.ts'
import { hotKeys, type PlannedWrite, planWrites } from './write-plan.ts'

/** Each byte is written many times over by replication and compaction. This rate leaves CPU time for other work. */
const WRITE_BYTES_PER_SECOND = 2.5 * 1024 * 1024
const READ_PAUSE_MS = 40
const PROBE_PAUSE_MS = 1_500
const SCAN_PAGE_PAUSE_MS = 150
const BACKUP_PAUSE_MS = 500
const BACKUP_RETRY_MS = 2_000
/** Used in rotation. The short stall lets a backup finish between two faults. */
const BACKUP_STALLS_MS: readonly number[] = [3_000, 12_000, 20_000]
/** Reads concentrate on the hot keys whose versions are still moving through the upper levels. */
const RECENT_KEYS = 36
/** Only a flipped bit justifies these errors, and only the last two. */
const UNEXPECTED: ReadonlySet<KvErrorCode> = new Set(['BadRequest', 'InternalError', 'Corrupt', 'StorageFailed'])

export interface WorkloadCounts {
  /** Acknowledged puts and deletes, and the size of their values. */
  puts: number
  deletes: number
  bytes: number
  unknownWrites: number
  rejectedWrites: number
  /** Linearizable gets. */
  reads: number
  replicaReads: number
  scans: number
  /** Verified and checked against the model. */
  backups: number
  failedBackups: number
}

interface WorkloadOptions {
  readonly seed: number
  readonly endpoints: readonly string[]
  /** Holds one backup at a time. */
  readonly folder: string
}

interface WorkloadDeps {
  readonly client: SnapshotClient
  readonly model: Model
  readonly checker: Checker
  readonly flips: Pick<BitFlips, 'overlaps'>
  readonly signal: AbortSignal
  note(text: string): void
}

/** Starts its workers immediately. */
export class Workload {
  readonly counts: WorkloadCounts = {
    puts: 0,
    deletes: 0,
    bytes: 0,
    unknownWrites: 0,
    rejectedWrites: 0,
    reads: 0,
    replicaReads: 0,
    scans: 0,
    backups: 0,
    failedBackups: 0,
  }
  readonly #options: WorkloadOptions
  readonly #deps: WorkloadDeps
  readonly #stopping = new AbortController()
  readonly #signal: AbortSignal
  readonly #workers: readonly Promise<void>[]

  constructor(options: WorkloadOptions, deps: WorkloadDeps) {
    this.#options = options
    this.#deps = deps
    this.#signal = AbortSignal.any([deps.signal, this.#stopping.signal])
    const plan = planWrites(seededRandom(options.seed))
    const random = seededRandom(options.seed + 1)
    this.#workers = [
      this.#repeat('a write', 0, () => this.#writeGroup(plan.next().value)),
      this.#repeat('a get', READ_PAUSE_MS, () => this.#read(random)),
      this.#repeat('a replica probe', PROBE_PAUSE_MS, () => this.#probe()),
      this.#repeat('a scan', SCAN_PAGE_PAUSE_MS, () => this.#scan()),
      this.#repeat('a backup', BACKUP_PAUSE_MS, () => this.#backUp()),
    ]
  }

  /** Waits for the writes in flight, and abandons a scan or backup in progress. */
  async stop(): Promise<void> {
    this.#stopping.abort()
    await Promise.all(this.#workers)
  }

  async #repeat(name: string, pauseMs: number, step: () => Promise<void>): Promise<void> {
    while (!this.#signal.aborted) {
      try {
        await step()
      } catch (thrown) {
        if (!this.#signal.aborted) this.#reportIfUnexpected(name, toKvError(thrown))
      }
      await sleep(pauseMs)
    }
  }

  #reportIfUnexpected(name: string, { code, message }: KvError): void {
    const nowMs = sharedClock.monotonicMs()
    const isAboutFiles = code === 'Corrupt' || code === 'StorageFailed'
    if (isAboutFiles && this.#deps.flips.overlaps({ fromMs: nowMs, toMs: nowMs })) return
    if (UNEXPECTED.has(code)) this.#deps.checker.report(`${name} ${code}`, `${name} failed with ${code}: ${message}`)
  }

  async #writeGroup(writes: readonly PlannedWrite[]): Promise<void> {
    const durationMs = (1_000 * writes.length * MEAN_VALUE_BYTES) / WRITE_BYTES_PER_SECOND
    await Promise.all([sleep(durationMs), ...writes.map((write) => this.#write(write))])
  }

  async #write({ key, kind }: PlannedWrite): Promise<void> {
    const { client, model } = this.#deps
    const write = model.begin(key, kind, sharedClock.monotonicMs())
    try {
      await (write.version === null ? client.delete(key) : client.put(key, encodeValue(write.version)))
    } catch (thrown) {
      if (thrown instanceof KvError && thrown.applied === 'no') {
        model.reject(write)
        this.counts.rejectedWrites++
      } else this.counts.unknownWrites++
      return this.#reportIfUnexpected('a write', toKvError(thrown))
    }
    model.acknowledge(write, sharedClock.monotonicMs())
    if (write.version === null) this.counts.deletes++
    else {
      this.counts.puts++
      this.counts.bytes += valueBytes(write.version)
    }
  }

  async #read(random: Random): Promise<void> {
    const { client, model } = this.#deps
    const keys = random.below(4) === 0 ? model.keys : this.#recentKeys()
    const key = keys[random.below(keys.length)]
    if (key === undefined) return
    const fromMs = sharedClock.monotonicMs()
    const state = decodeValue(await client.get(key, { signal: this.#signal }))
    this.#deps.checker.checkKey('a linearizable get', key, state, { fromMs, toMs: sharedClock.monotonicMs() })
    this.counts.reads++
  }

  async #probe(): Promise<void> {
    this.counts.replicaReads += await probeReplicas(this.#recentKeys(), this.#deps)
  }

  #recentKeys(): string[] {
    const writes = hotKeys.map((key) => this.#deps.model.lastAcknowledged(key))
    return writes
      .filter(({ beginMs }) => beginMs > -Infinity)
      .sort((a, b) => b.beginMs - a.beginMs)
      .slice(0, RECENT_KEYS)
      .map(({ key }) => key)
  }

  /** A scan is not a snapshot, so each key may show any state that it had during the scan. */
  async #scan(): Promise<void> {
    const { client, model } = this.#deps
    const fromMs = sharedClock.monotonicMs()
    const items = new Map<string, KeyState>()
    for await (const page of client.scanPages({}, { signal: this.#signal })) {
      for (const { key, value } of page) items.set(Buffer.from(key).toString(), decodeValue(value))
      await sleep(SCAN_PAGE_PAUSE_MS, undefined, { signal: this.#signal })
    }
    const period = { fromMs, toMs: sharedClock.monotonicMs() }
    for (const key of new Set([...model.keys, ...items.keys()]))
      this.#deps.checker.checkKey('a scan', key, items.get(key) ?? null, period)
    this.counts.scans++
  }

  async #backUp(): Promise<void> {
    const { endpoints, folder } = this.#options
    const { checker, note } = this.#deps
    const { backups, failedBackups } = this.counts
    // The first attempts are all short, until one succeeds.
    const stallMs = BACKUP_STALLS_MS[backups === 0 ? 0 : (backups + failedBackups) % BACKUP_STALLS_MS.length] ?? 0
    try {
      const directory = join(folder, 'backup')
      const { items, period } = await takeBackup({ directory, endpoints, stallMs, signal: this.#signal })
      checker.checkListing('a backup', items, period)
      this.counts.backups++
      note(`backup: ${items.size} keys checked`)
    } catch (thrown) {
      if (this.#signal.aborted) return
      this.counts.failedBackups++
      const error = toKvError(thrown)
      note(`backup: ${error.message}`)
      this.#reportIfUnexpected('a backup', error)
      await sleep(BACKUP_RETRY_MS)
    }
  }
}
