/**
 * The queue of all reads of tables on Node's thread pool. All databases of a process share the pool, so they share this queue,
 * which leaves a quarter of the threads to the syncs of the Raft logs and to other work.
 *
 * Reads wait in lines. One line may use two thirds of the pool, and a free thread goes to the line that has the fewest. A backlog of
 * slow scans therefore does not delay the gets that a committed entry waits for, nor a backlog of slow gets the scans of cached keys.
 */
import { RunningReads } from './running-reads.ts'
import type { SnapshotGate } from './snapshot-gate.ts'

/** Reads keys one after another, on one thread. */
export type GetMany<Key, Value> = (keys: Key[]) => Promise<readonly Value[]>

/** Runs `read` when a thread is free. `read` may use only one thread at a time, and must not wait for the queue. */
export type ReadLine = <T>(read: () => Promise<T>) => Promise<T>

/** What the queue tells about the disk. */
export interface ReadQueueStatus {
  /** Whether as many reads are running as one line may have, so that a further one may have to wait. */
  readonly isFull: boolean
  /** The age of the oldest read that has stalled (running-reads.ts); 0 if none has. */
  readonly stalledMs: number
}

/** A read enters its gate only once it has a thread, so that a write waits for running reads and never for the queue. */
type Gate = Pick<SnapshotGate, 'isClosed' | 'read'>

interface Line {
  readonly gate: Gate
  readonly hasGets: boolean
  readonly waiting: readonly unknown[]
  threads: number
  /**
   * Removes the work for one thread from `waiting`.
   * @returns a function that does that work and answers its callers. It never rejects.
   */
  take(): () => Promise<void>
}

interface WaitingGet<Key, Value> {
  readonly key: Key
  resolve(value: Value): void
  reject(error: unknown): void
}

const LIBUV_DEFAULT_THREADS = 4
/** A thread gets new work only once per pass of the event loop, which on a busy node takes longer than a read. */
const KEYS_PER_THREAD_MAX = 4
const NO_GATE: Gate = { isClosed: false, read: (run) => run() }

export class PoolReads implements ReadQueueStatus {
  /** The lines with waiting reads, the one that was served last at the end. */
  readonly #lines = new Set<Line>()
  /** One read waits at each of these, and keeps its thread. The others stay in their lines and leave the threads to other databases. */
  readonly #closedGates = new Set<Gate>()
  readonly #running: RunningReads
  readonly #threadsMax: number
  readonly #lineThreadsMax: number
  #threads = 0
  #isScheduled = false

  constructor(poolThreads: number, nowMs: () => number) {
    this.#threadsMax = Math.max(1, Math.floor((poolThreads * 3) / 4))
    this.#lineThreadsMax = Math.max(1, Math.floor((poolThreads * 2) / 3))
    this.#running = new RunningReads(nowMs)
  }

  get isFull(): boolean {
    return this.#threads >= this.#lineThreadsMax
  }

  get stalledMs(): number {
    return this.#running.stalledMs
  }

  /** Opens a line for gets, several of which may share a thread. */
  lineOfGets<Key, Value>(getMany: GetMany<Key, Value>, gate: Gate = NO_GATE): (key: Key) => Promise<Value> {
    return this.#sharingLine(getMany, { gate, hasGets: true })
  }

  /** The same for large values, which may take as long as a scan before they count as stalled. */
  lineOfValues<Key, Value>(getMany: GetMany<Key, Value>): (key: Key) => Promise<Value> {
    return this.#sharingLine(getMany, { gate: NO_GATE, hasGets: false })
  }

  #sharingLine<Key, Value>(
    getMany: GetMany<Key, Value>,
    kind: Pick<Line, 'gate' | 'hasGets'>,
  ): (key: Key) => Promise<Value> {
    const waiting: WaitingGet<Key, Value>[] = []
    const take: Line['take'] = () => {
      const gets = waiting.splice(0, Math.min(Math.ceil(waiting.length / this.#freeFor(line)), KEYS_PER_THREAD_MAX))
      return () => answer(getMany, gets)
    }
    const line: Line = { ...kind, waiting, threads: 0, take }
    return (key) =>
      new Promise((resolve, reject) => {
        waiting.push({ key, resolve, reject })
        this.#lines.add(line)
        if (this.#freeFor(line) > 0) this.#startSoon()
      })
  }

  /** Opens a line for any other reads. */
  line(gate: Gate = NO_GATE): ReadLine {
    const waiting: (() => Promise<void>)[] = []
    const take: Line['take'] = () => waiting.shift() as () => Promise<void>
    const line: Line = { gate, hasGets: false, waiting, threads: 0, take }
    return (read) =>
      new Promise((resolve, reject) => {
        waiting.push(async () => {
          try {
            resolve(await read())
          } catch (thrown) {
            reject(thrown)
          }
        })
        this.#lines.add(line)
        this.#start()
      })
  }

  /** Lets the gets of one caller arrive first, so that they are divided evenly among the threads. */
  #startSoon(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    queueMicrotask(() => {
      this.#isScheduled = false
      this.#start()
    })
  }

  #start(): void {
    for (let line = this.#next(); line; line = this.#next()) {
      const work = line.take()
      this.#lines.delete(line)
      if (line.waiting.length > 0) this.#lines.add(line)
      void this.#run(line, work)
    }
  }

  #next(): Line | undefined {
    let next: Line | undefined
    for (const line of this.#lines) {
      const mayStart = this.#freeFor(line) > 0 && !this.#closedGates.has(line.gate)
      if (mayStart && (!next || line.threads < next.threads)) next = line
    }
    return next
  }

  #freeFor({ threads }: Line): number {
    return Math.min(this.#threadsMax - this.#threads, this.#lineThreadsMax - threads)
  }

  async #run(line: Line, work: () => Promise<void>): Promise<void> {
    const { gate, hasGets } = line
    this.#threads++
    line.threads++
    const mustWait = gate.isClosed
    if (mustWait) this.#closedGates.add(gate)
    await gate.read(async () => {
      if (mustWait) {
        this.#closedGates.delete(gate)
        this.#start()
      }
      const read = this.#running.begin(hasGets)
      await work()
      this.#running.end(read)
    })
    this.#threads--
    line.threads--
    this.#start()
  }
}

async function answer<Key, Value>(
  getMany: GetMany<Key, Value>,
  gets: readonly WaitingGet<Key, Value>[],
): Promise<void> {
  try {
    const values = await getMany(gets.map(({ key }) => key))
    for (const [at, get] of gets.entries()) get.resolve(values[at] as Value)
  } catch (thrown) {
    for (const get of gets) get.reject(thrown)
  }
}

export const poolReads = new PoolReads(Number(process.env['UV_THREADPOOL_SIZE']) || LIBUV_DEFAULT_THREADS, () =>
  performance.now(),
)
