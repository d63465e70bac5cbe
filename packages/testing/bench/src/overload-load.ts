/**
 * A load process that sends puts and sees every rejection. In a closed loop, each connection keeps a number of puts in flight
 * and pauses after a rejection. In an open loop, it sends at a fixed rate regardless of results. A full connection rejects
 * puts immediately, as the client library does; otherwise they would queue here with ever-growing latency. Prints one JSON
 * line.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type { KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { type ClientBidi, openChannel } from '@base-kv/rpc'
import { keyAt } from './call-body.ts'
import { percentile } from './statistics.ts'

export interface OverloadOptions {
  /** `host:port` of the leader. */
  readonly address: string
  readonly connections: number
  /** Per connection, in a closed loop. */
  readonly inFlight: number
  /** Across all connections; null for a closed loop. */
  readonly putsPerSecond: number | null
  readonly seconds: number
  readonly mark: string
  /** base64 */
  readonly value: string
}

export interface OverloadResult {
  readonly acknowledged: number
  /** Counts by error code. */
  readonly refused: Readonly<Record<string, number>>
  /** Never sent, because the connection was full. */
  readonly heldBack: number
  readonly p50Ms: number
  readonly p99Ms: number
  readonly refusedP99Ms: number
  /** The errors of connections that ended early. */
  readonly broken: readonly string[]
  /** Numbers of some keys that were acknowledged. */
  readonly sample: readonly number[]
}

/** Sampling intervals: for the keys of acknowledged puts, and for latencies. */
const SAMPLE_EACH = 997
const TIMED_EACH = 8
/** Long, so that the results show the server's behaviour rather than the client's timeout. */
const TIMEOUT_MS = 20_000
const TICK_MS = 5
const PAUSE_MS = { least: 20, most: 1_000 } as const
/** The time allowed for puts that are in flight at the end. */
const ANSWERED_WITHIN_MS = 10_000

class Counts {
  acknowledged = 0
  heldBack = 0
  readonly refused: Record<string, number> = {}
  readonly broken: string[] = []
  readonly sample: number[] = []
  readonly servedMs: number[] = []
  readonly refusedMs: number[] = []
  next = 0
}

class Caller {
  readonly #options: OverloadOptions
  readonly #counts: Counts
  readonly #value: Buffer
  readonly #stream: ClientBidi
  /** Send times by ID. */
  readonly #sentAtMs = new Map<number, number>()
  #pauseMs: number = PAUSE_MS.least
  #takesMore = true
  #isOver = false

  constructor(options: OverloadOptions, counts: Counts) {
    this.#options = options
    this.#counts = counts
    this.#value = Buffer.from(options.value, 'base64')
    this.#stream = openChannel(options.address, { stuckMs: TIMEOUT_MS }).bidi('/basekv.v1.KV/Pipeline', {
      onMessage: (bytes) => this.#heard(v1.PipelineReply.decode(bytes).results),
      onDrain: () => (this.#takesMore = true),
      onEnd: (error) => this.#ended(error),
    })
  }

  get isIdle(): boolean {
    return this.#sentAtMs.size === 0
  }

  send(count: number): void {
    if (count === 0 || this.#isOver) return
    if (this.#options.putsPerSecond !== null && !this.#takesMore) {
      this.#counts.heldBack += count
      return
    }
    const ops = Array.from({ length: count }, () => {
      const id = this.#counts.next++
      this.#sentAtMs.set(id, performance.now())
      return { id, put: { key: keyAt(this.#options.mark, id), value: this.#value } }
    })
    this.#takesMore = this.#stream.write(v1.PipelineRequest.encode({ ops }).finish())
  }

  /** Stops sending. */
  stop(): void {
    this.#isOver = true
  }

  #heard(results: readonly v1.PipelineResult.$Properties[]): void {
    const nowMs = performance.now()
    const counts = this.#counts
    let refused = 0
    for (const result of results) {
      const id = result.id ?? 0
      const code = result.code ?? v1.ReplyCode.OK
      const tookMs = nowMs - (this.#sentAtMs.get(id) ?? nowMs)
      this.#sentAtMs.delete(id)
      if (code !== v1.ReplyCode.OK) {
        refused++
        const name = v1.ReplyCode[code] ?? String(code)
        counts.refused[name] = (counts.refused[name] ?? 0) + 1
        if (id % TIMED_EACH === 0) counts.refusedMs.push(tookMs)
        continue
      }
      if (!this.#isOver) counts.acknowledged++
      if (id % TIMED_EACH === 0) counts.servedMs.push(tookMs)
      if (id % SAMPLE_EACH === 0) counts.sample.push(id)
    }
    if (this.#options.putsPerSecond !== null) return
    this.send(results.length - refused)
    if (refused === 0) {
      this.#pauseMs = PAUSE_MS.least
      return
    }
    const pauseMs = this.#pauseMs * (0.5 + Math.random())
    this.#pauseMs = Math.min(2 * this.#pauseMs, PAUSE_MS.most)
    setTimeout(() => this.send(refused), pauseMs)
  }

  #ended(error: KvError | undefined): void {
    this.#counts.broken.push(`a connection ended: ${error?.message ?? 'by the server'}`)
    this.#sentAtMs.clear()
    this.#isOver = true
  }
}

async function run(options: OverloadOptions): Promise<OverloadResult> {
  const { connections, inFlight, putsPerSecond, seconds } = options
  const counts = new Counts()
  const callers = Array.from({ length: connections }, () => new Caller(options, counts))
  const beganMs = performance.now()
  if (putsPerSecond === null) for (const caller of callers) caller.send(inFlight)
  let sent = 0
  const ticks = setInterval(() => {
    if (putsPerSecond === null) return
    const due = Math.floor(((performance.now() - beganMs) / 1_000) * putsPerSecond) - sent
    sent += due
    for (const [at, caller] of callers.entries())
      caller.send(Math.floor(due / connections) + (at < due % connections ? 1 : 0))
  }, TICK_MS)
  await sleep(seconds * 1_000)
  clearInterval(ticks)
  for (const caller of callers) caller.stop()
  const lastMs = performance.now() + ANSWERED_WITHIN_MS
  while (callers.some(({ isIdle }) => !isIdle) && performance.now() < lastMs) await sleep(20)
  const unanswered = callers.filter(({ isIdle }) => !isIdle).length
  if (unanswered > 0) counts.broken.push(`${unanswered} connections still wait for answers`)
  return {
    acknowledged: counts.acknowledged,
    refused: counts.refused,
    heldBack: counts.heldBack,
    p50Ms: percentile(counts.servedMs, 0.5),
    p99Ms: percentile(counts.servedMs, 0.99),
    refusedP99Ms: percentile(counts.refusedMs, 0.99),
    broken: counts.broken,
    sample: counts.sample,
  }
}

process.stdout.write(`${JSON.stringify(await run(JSON.parse(process.argv[2] ?? '') as OverloadOptions))}\n`, () =>
  process.exit(),
)
