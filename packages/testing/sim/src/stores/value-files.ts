/** The value files of one store on a simulated disk. An append that a crash or a failure interrupts leaves half of its bytes. */
import { KvError } from '@base-kv/base'
import { MemoryValues, type ValueDisk } from '@base-kv/storage'
import type { DiskDeps } from './database.ts'

export interface SimValueFilesDeps extends DiskDeps {
  /** Whether reads take no simulated time and never fail, as those of a checker. */
  readsAtOnce(): boolean
}

export type ValuesImage = ReadonlyMap<number, Buffer>

export class SimValueFiles {
  readonly #memory = new MemoryValues()
  #holds = 0
  /** Each starts a write that waits for the holds to end. */
  #heldWrites: (() => void)[] = []

  /** Until the matching `release`, new appends and removals do not end. */
  hold(): void {
    this.#holds++
  }

  release(): void {
    if (--this.#holds <= 0) this.releaseAll()
  }

  releaseAll(): void {
    this.#holds = 0
    for (const start of this.#heldWrites.splice(0)) start()
  }

  /** Simulates a power failure. */
  crash(): void {
    this.#heldWrites = []
  }

  wipe(): void {
    this.#memory.files.clear()
  }

  /** The contents, for `restore`. */
  save(): ValuesImage {
    return new Map(this.#memory.files)
  }

  restore(image: ValuesImage): void {
    this.wipe()
    for (const [file, bytes] of image) this.#memory.files.set(file, bytes)
  }

  open(deps: SimValueFilesDeps): ValueDisk {
    const disk = this.#memory.open({
      write: () => this.#sync(deps),
      read: async () => {
        if (!deps.readsAtOnce()) await new Promise<void>((resolve) => deps.later(deps.readMs(), resolve))
      },
    })
    const beforeRead = (): void => void (deps.readsAtOnce() || deps.beforeCall('get'))
    // A process that has ended writes nothing and gets no result.
    const crashPoint = (next: () => Promise<void>): Promise<void> => (deps.effect() ? next() : new Promise(() => {}))
    const write = (run: () => Promise<void>): Promise<void> => crashPoint(run).then(() => crashPoint(async () => {}))
    return {
      ...disk,
      append: (file, values) => write(() => disk.append(file, values)),
      remove: (file) => write(() => disk.remove(file)),
      read: (...args) => (beforeRead(), disk.read(...args)),
      load: async (...args) => (beforeRead(), disk.load(...args)),
    }
  }

  #sync(deps: SimValueFilesDeps): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    const finish = (): void =>
      deps.fails() ? reject(new KvError('StorageFailed', 'the simulated disk says EIO')) : resolve()
    const start = (): void => deps.whenThreadFree(() => deps.later(deps.syncMs(), finish))
    if (this.#holds > 0) this.#heldWrites.push(start)
    else start()
    return promise
  }
}
