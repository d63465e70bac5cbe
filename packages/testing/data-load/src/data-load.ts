import { type KvErrorCode, toKvError } from '@base-kv/base'
import type { Mirror as AtomicMirror } from '@base-kv/client/internal'
import { checkedMirror, loadMirror, mirrorDifference } from './atomic-mirror.ts'
import { audit, batch, transfer } from './bank.ts'
import { sharedCounter } from './counter.ts'
import { abandonLease, keepLifetimes, lockContest } from './expiry.ts'
import { Mirror } from './mirror.ts'
import { incrementPair, readPair, takeSeat } from './seats.ts'
import { SnapshotAudit } from './snapshot.ts'
import type { DataLoadDeps, DataLoadOptions, Workload } from './workload.ts'

/** No fault justifies these. A history of the real size never fills up under this load. */
const UNEXPECTED: ReadonlySet<KvErrorCode> = new Set(['BadRequest', 'InternalError', 'HistoryLost'])
const SETTLE_TIMEOUT_MS = 20_000
const VIOLATIONS_MAX = 20

/** Starts its workers immediately. */
export class DataLoad {
  readonly violations: string[] = []
  /** Steps that completed. */
  operations = 0
  readonly #load: Workload
  readonly #mirror: Mirror
  /** A connected watcher that keeps up misses nothing: this watch stays open until the final checks are done. */
  readonly #connected: Mirror
  /** Also stays open until then. */
  #atomic: AtomicMirror
  readonly #verified = new AbortController()
  readonly #stopping = new AbortController()
  readonly #workers: Promise<void>[]

  constructor(options: DataLoadOptions, deps: DataLoadDeps) {
    const { name, letters } = options
    const load: Workload = {
      ...options,
      ...deps,
      key: (suffix, letter = letters.charAt(deps.random.below(letters.length))) => `${letter}/data-${name}/${suffix}`,
      check: (holds, violation) => {
        if (!holds && this.violations.length < VIOLATIONS_MAX) this.violations.push(violation)
      },
    }
    this.#load = load
    this.#mirror = new Mirror(load)
    this.#connected = new Mirror(load)
    void this.#stayConnected()
    this.#atomic = checkedMirror(load, this.#verified.signal)
    void this.#keepMirror()
    const { signal } = this.#stopping
    const contest = lockContest(load, signal)
    const count = sharedCounter(load)
    const snapshots = new SnapshotAudit(load)
    this.#workers = [
      this.#repeat(1, () => snapshots.step()),
      this.#repeat(4, () => snapshots.audit()),
      ...[1, 2, 3].map((worker) => this.#repeat(1, () => transfer(load, worker))),
      this.#repeat(4, () => audit(load)),
      this.#repeat(4, () => batch(load)),
      this.#repeat(1, contest),
      this.#repeat(1, contest),
      this.#repeat(1, () => abandonLease(load)),
      this.#repeat(4, () => keepLifetimes(load)),
      this.#repeat(4, count),
      this.#repeat(4, count),
      ...[1, 2].map((worker) => this.#repeat(2, () => takeSeat(load, worker))),
      this.#repeat(4, () => incrementPair(load)),
      this.#repeat(8, () => readPair(load)),
      this.#repeat(8, () => this.#mirror.follow(signal)),
      this.#repeat(8, () => loadMirror(load, signal)),
    ]
  }

  owns(key: string): boolean {
    return this.#mirror.owns(key)
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await Promise.all(this.#workers)
  }

  /** The final checks, after `stop` and once the cluster has recovered. */
  async verify(): Promise<void> {
    await this.#settle()
    this.#verified.abort()
  }

  async #settle(): Promise<void> {
    const { clock, sleep, check } = this.#load
    // Keys are still expiring, and writes with an unknown outcome may still arrive.
    for (const untilMs = clock.monotonicMs() + SETTLE_TIMEOUT_MS; ; await sleep(500)) {
      const problem = await audit(this.#load)
        .then(() => this.#mirror.catchUp())
        .then(async () => (await this.#mirror.difference()) ?? this.#connected.difference())
        .then((found) => found ?? mirrorDifference(this.#load, this.#atomic))
        .catch(String)
      if (problem === null) return
      if (clock.monotonicMs() > untilMs) return check(false, problem)
    }
  }

  /** Only opening the watch can fail, during an outage. */
  async #stayConnected(): Promise<void> {
    const { signal } = this.#verified
    await this.#repeat(1, () => this.#connected.stay(signal))
    // The outage may have lasted until the workers stopped.
    if (!signal.aborted) await this.#connected.stay(signal).catch(() => {})
  }

  /** Opens the mirror again if an outage kept it from becoming ready. */
  async #keepMirror(): Promise<void> {
    const { signal } = this.#verified
    for (;;) {
      const error = await this.#atomic.ready.then(() => null, toKvError)
      if (!error || error.code === 'Cancelled') return
      await this.#load.sleep(500)
      this.#atomic = checkedMirror(this.#load, signal)
    }
  }

  async #repeat(slowness: number, step: () => Promise<void>): Promise<void> {
    const { random, pauseMs, sleep, check } = this.#load
    while (!this.#stopping.signal.aborted) {
      try {
        await step()
        this.operations++
      } catch (thrown) {
        const { code, message } = toKvError(thrown)
        check(!UNEXPECTED.has(code), `${code}: ${message}`)
      }
      await sleep(1 + random.below(2 * slowness * pauseMs))
    }
  }
}
