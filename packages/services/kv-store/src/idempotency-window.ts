/**
 * Decides how long a replica remembers writes with an idempotency key, and has their records deleted afterwards. Both ends of
 * the window are measured by the clocks of a majority of the voters, so that one wrong clock cannot shorten it.
 *
 * Records need not be deleted promptly. So they have no index, which would double their writes, and the leader reads through
 * them a few times in each window.
 */
import { type Clock, KvError, limits, ownBytes, sleep, type Timers } from '@base-kv/base'
import type { IdempotencyRecords } from '@base-kv/range'
import { Blocked } from '@base-kv/server'
import type { Caller } from './caller.ts'
import { encodeExpiredRecords, hasIdempotencyRecords } from './commands/idempotency.ts'
import { commands } from './commands/table.ts'
import type { QuorumClock } from './expiry/quorum-clock.ts'
import { KvCommand, outside, tryDecode } from './kv-commands.ts'
import { holds, type Span, toKey } from './spans.ts'
import { decodeDecision } from './txn/txn-table.ts'
import { decodeTxn } from './txn/txn.ts'

const SWEEP_INTERVAL_MS = limits.idempotencyWindowMs / 4
/** Before a replica's first sweep, and before an interrupted one continues. Splits and restarts must not postpone it for long. */
const SWEEP_SOON_MS = 60_000
const PAGE_PAUSE_MS = 20
/** Every replica reads the records that a command deletes, while the range's other writes wait. */
const RECORDS_PER_COMMAND = 512

export interface WindowRange {
  readonly span: Span
  readonly reader: { readonly level: number }
  readonly isClosed: boolean
}

export interface IdempotencyWindowDeps {
  readonly clock: Clock
  readonly timers: Timers
  readonly records: IdempotencyRecords
  voters(): Pick<QuorumClock, 'now' | 'sampled'> | undefined
}

export class IdempotencyWindow {
  readonly #range: WindowRange
  readonly #deps: IdempotencyWindowDeps
  #sweepAtMs: number
  /** The last record that the unfinished sweep has dealt with. */
  #sweptUpTo: Uint8Array | null = null

  constructor(range: WindowRange, deps: IdempotencyWindowDeps) {
    this.#range = range
    this.#deps = deps
    this.#sweepAtMs = deps.clock.monotonicMs() + SWEEP_SOON_MS
  }

  /** See `Coprocessor.keepUntilMs`. */
  keepUntilMs(kind: number, body: Uint8Array): number | KvError | null {
    if (!hasIdempotencyRecords(this.#range.reader.level)) return null
    // The lookup in recorded-reply.ts records nothing, and cannot wait.
    if (kind === KvCommand.decide && decodeDecision(body).id.attempt === 0) return 0
    const time = this.#deps.voters()?.now()
    if (!time) return new Blocked('the leader is waiting for the time from a majority of voters')
    return Math.max(0, Math.ceil(time.notPassedMs)) + limits.idempotencyWindowMs
  }

  /** See `Coprocessor.homeKey`. */
  homeKey(kind: number, body: Uint8Array): string | KvError {
    const key = tryDecode(() => homeOf(kind, body))
    return key instanceof KvError || holds(this.#range.span, key) ? key : outside()
  }

  /** Whether the caller must now call `sweep`. It is false until that has ended. */
  takeSweep(): boolean {
    if (this.#deps.clock.monotonicMs() < this.#sweepAtMs || !this.#deps.records.mayExist) return false
    this.#sweepAtMs = Number.POSITIVE_INFINITY
    return true
  }

  /** @throws KvError */
  async sweep(caller: Caller): Promise<void> {
    const { clock, timers, records } = this.#deps
    let delayMs = SWEEP_SOON_MS
    try {
      while (!this.#range.isClosed) {
        const page = await records.list(this.#sweptUpTo)
        if (page.length > 0) await this.#expire(caller, page)
        const last = page.at(-1)
        this.#sweptUpTo = last ? ownBytes(last.key) : null
        if (this.#sweptUpTo === null) break
        await sleep(timers, PAGE_PAUSE_MS)
      }
      delayMs = SWEEP_INTERVAL_MS
    } finally {
      this.#sweepAtMs = clock.monotonicMs() + delayMs
    }
  }

  async #expire(caller: Caller, page: Awaited<ReturnType<IdempotencyRecords['list']>>): Promise<void> {
    const voters = this.#deps.voters()
    await voters?.sampled()
    const time = voters?.now()
    if (!time) throw new KvError('TryLater', 'a majority of voters did not tell the time')
    const passedMs = Math.floor(time.passedMs)
    const keys = page.filter(({ keepUntilMs }) => keepUntilMs <= passedMs).map(({ key }) => key)
    while (keys.length > 0 && !this.#range.isClosed) {
      const body = encodeExpiredRecords(keys.splice(0, RECORDS_PER_COMMAND), passedMs)
      await caller.write(this.#range.span.start, KvCommand.expireIdempotencyRecords, body)
    }
  }
}

/** The key that routes a write. A transaction has the same one whether or not it spans ranges. */
function homeOf(kind: number, body: Uint8Array): string | KvError {
  if (kind === KvCommand.decide) return decodeDecision(body).id.home
  if (kind === KvCommand.txn || kind === KvCommand.batch) return decodeTxn(kind, body).home
  const key = commands.get(kind)?.request?.routingKey(body)
  if (!key) return new KvError('BadRequest', `command ${kind} takes no idempotency key`)
  return key instanceof KvError ? key : toKey(key)
}
