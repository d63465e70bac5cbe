import { assert, KvError, type LogFields, type StoreId } from '@base-kv/base'
import type { Range } from '@base-kv/range'
import type { Gateway } from '@base-kv/server'
import type { Storage } from '@base-kv/storage'
import type { Store } from '@base-kv/store'
import { runAs } from '../process-time.ts'
import type { Machine, Process, Served } from '../stores/machine.ts'
import type { Stage } from '../stores/stage.ts'
import { NodeDisk } from './node-disk.ts'

export interface LogLine {
  readonly level: string
  readonly message: string
  readonly fields: LogFields
}

/** One machine of a scripted cluster. `store`, `storage` and `gateway` are those of its latest process, even if it has ended. */
export abstract class SimNode {
  readonly name: string
  readonly machine: Machine
  readonly disk: NodeDisk
  /** The log of all its processes. */
  readonly lines: LogLine[] = []
  #latest: Process | null = null
  readonly #onServing = new Set<(failure: Error | null) => void>()
  readonly #onEnded = new Set<() => void>()

  constructor(stage: Stage, name: string) {
    this.name = name
    this.machine = stage.addMachine(stage.world.machines.length, {
      open: (process) => this.#open(process),
      ended: (process) => this.#ended(process),
      logged: (level, message, fields) => this.lines.push({ level, message, fields }),
    })
    // A script reads the clocks of all nodes from outside, so they agree until it changes them.
    this.machine.clock.restartAt(stage.world.heap.now)
    this.machine.wallSkewMs = 0
    this.disk = new NodeDisk(this.machine)
  }

  protected abstract open(process: Process): Promise<Served>

  /** Tells the network that a process has ended. */
  protected abstract disconnect(process: Process): void

  /** Of its first store. */
  get id(): StoreId {
    return this.machine.store
  }

  /** Whether it serves: started, and not stopping, crashed or paused. */
  get up(): boolean {
    return this.machine.up !== null
  }

  get store(): Store {
    if (this.#latest) this.#latest.hasRun = true
    return this.#served.store
  }

  get gateway(): Gateway {
    return this.#served.gateway
  }

  get storage(): Storage {
    assert(this.#latest?.storage != null, () => `${this.name} has not started`)
    return this.#latest.storage
  }

  /** The storage failure that ended its latest process. */
  get poison(): KvError | null {
    return this.#latest?.poison ?? null
  }

  get hasRange(): boolean {
    return this.up && !this.store.ranges.next().done
  }

  /** Its replica, in a cluster of one range. */
  get range(): Range {
    const [range] = this.store.ranges
    if (!range) throw new Error(`${this.name} has no range`)
    return range
  }

  /** The descriptor of that replica, even if it is corrupt. */
  get described(): ReturnType<Store['describe']>['ranges'][number] | undefined {
    return this.store.describe().ranges[0]
  }

  /** Its replica of the range that contains `key`. */
  rangeAt(key: string | Uint8Array): Range | undefined {
    return this.up ? this.store.rangeOf(Buffer.from(key)) : undefined
  }

  /** Whether the message or the fields of a log line contain `text`. */
  logged(text: string): boolean {
    return this.lines.some(({ message, fields }) => message.includes(text) || JSON.stringify(fields).includes(text))
  }

  /**
   * Resolves when it serves.
   * @throws the error that ended the start
   */
  start(): Promise<this> {
    if (this.machine.process) return Promise.reject(new Error(`${this.name} is running already`))
    return new Promise((resolve, reject) => {
      this.#onServing.add((failure) => (failure ? reject(failure) : resolve(this)))
      this.machine.start()
    })
  }

  /** Shuts down gracefully. */
  async stop(): Promise<void> {
    if (!this.machine.process) return
    const ended = this.ended()
    if (!this.machine.process.isStopping) this.machine.stop()
    await ended
  }

  /** As a power failure: unsynced writes are lost, and calls into the process never return. */
  crash(): void {
    this.machine.crash('script')
  }

  /** Resolves when no process is running. */
  ended(): Promise<void> {
    return new Promise((resolve) => (this.machine.process ? this.#onEnded.add(resolve) : resolve()))
  }

  /** As SIGSTOP. */
  pause(): void {
    this.machine.pause()
  }

  resume(): void {
    this.machine.resume()
  }

  /**
   * Calls into the process. Timers that `call` sets belong to the process.
   * @throws KvError Unreachable if it is down, OutcomeUnknown if it ends first
   */
  run<T>(call: () => T | Promise<T>): Promise<T> {
    const { process } = this.machine
    if (!process) return Promise.reject(new KvError('Unreachable', `${this.name} is down`))
    const { promise, resolve, reject } = Promise.withResolvers<T>()
    const fail = (): void => reject(new KvError('OutcomeUnknown', `${this.name} ended before it answered`))
    this.#onEnded.add(fail)
    process.hasRun = true
    void runAs(process, async () => call())
      .then(resolve, reject)
      .finally(() => this.#onEnded.delete(fail))
    return promise
  }

  get #served(): Served {
    assert(this.#latest?.served != null, () => `${this.name} has not started`)
    return this.#latest.served
  }

  async #open(process: Process): Promise<Served> {
    try {
      process.served = await this.open(process)
      this.#latest = process
      this.#settleStart(null)
      return process.served
    } catch (thrown) {
      if (!process.isAlive) throw thrown
      this.#settleStart(thrown as Error)
      this.machine.crash('failed to start')
      throw thrown
    }
  }

  #ended(process: Process): void {
    this.disconnect(process)
    this.#settleStart(process.poison ?? new Error(`${this.name} crashed while it was starting`))
    for (const notify of drain(this.#onEnded)) notify()
  }

  #settleStart(failure: Error | null): void {
    for (const notify of drain(this.#onServing)) notify(failure)
  }
}

function drain<T>(set: Set<T>): T[] {
  const members = [...set]
  set.clear()
  return members
}
