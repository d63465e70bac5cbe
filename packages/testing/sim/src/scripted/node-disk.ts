import { assert } from '@base-kv/base'
import type { Pairs } from '@base-kv/storage'
import type { Machine, StoreFiles } from '../stores/machine.ts'
import type { StorageCall } from '../stores/storage-failures.ts'
import type { ValuesImage } from '../stores/value-files.ts'
import { checkChoice } from './check-choice.ts'

type StoreImage = Pick<StoreFiles, 'store' | 'level'> & {
  readonly log: Pairs
  readonly data: Pairs
  readonly values: ValuesImage
}

/** A copy of a data directory. */
export interface DiskImage {
  readonly first: StoreImage
  readonly others: ReadonlyMap<string, StoreImage>
  readonly files: ReadonlyMap<string, string>
}

/** The faults that a script can inject into the disk of one node. */
export class NodeDisk {
  readonly #machine: Machine

  constructor(machine: Machine) {
    this.#machine = machine
  }

  /** The small files beside the databases, by path. */
  get files(): Map<string, string> {
    return this.#machine.files
  }

  /** The feature level in the identity file of the first store. */
  get level(): number {
    return this.#machine.level
  }

  /** New writes to the Raft log, the applied data or both hang until the result is disposed. A crash loses them. */
  hold(which: 'log' | 'data' | 'all' = 'all'): Disposable {
    checkChoice('database', which, ['log', 'data', 'all'])
    const held = [this.#machine, ...this.#machine.otherStores.values()].flatMap((files) =>
      which === 'all' ? [files.log, files.data, files.values] : [files[which]],
    )
    for (const database of held) database.hold()
    return { [Symbol.dispose]: () => held.splice(0).forEach((database) => database.release()) }
  }

  /** Like `hold`, but the small files hang too. */
  hang(): Disposable {
    const hold = this.hold()
    this.#machine.areFilesHung = true
    return {
      [Symbol.dispose]: () => {
        hold[Symbol.dispose]()
        this.#machine.areFilesHung = false
      },
    }
  }

  /** Every synced write takes this much longer. */
  slow(delayMs: number): void {
    this.#machine.syncDelayMs = delayMs
  }

  /**
   * A get or scan of applied data needs reads that take this long, unless its key is among the latest `cachedKeys` that were
   * read. Zero ends that.
   */
  slowReads(missMs: number, cachedKeys = 256): void {
    Object.assign(this.#machine, { missMs, cachedKeys })
  }

  /** The disk serves this many slow reads per second, and the others wait. Infinity ends that. */
  limitReads(readsPerSecond: number): void {
    this.#machine.readsPerSecond = readsPerSecond
  }

  /** The next slow read on the thread pool hangs until the result is disposed. */
  stallRead(): Disposable {
    return this.#machine.stallRead()
  }

  /** Compaction is behind, and allows this many bytes per second. Infinity ends that. */
  limitWrites(bytesPerSecond: number): void {
    this.#machine.writeLimit = bytesPerSecond
  }

  /** Its tables take as long to scan or verify as if they had this size. Zero ends that. */
  enlargeTables(bytes: number): void {
    this.#machine.tableBytes = bytes
  }

  /** The store reports this capacity, of which half is free. Undoes `spare`. */
  resize(bytes: number): void {
    Object.assign(this.#machine, { diskBytes: bytes, spareBytes: bytes / 4 })
  }

  /** The store reports this much free space above its low-space threshold. */
  spare(bytes: number): void {
    this.#machine.spareBytes = bytes
  }

  /** `low`: the store reports too little free space. `full`: every write fails, which ends the process. */
  fill(level: 'low' | 'critical' | 'full'): void {
    checkChoice('level', level, ['low', 'critical', 'full'])
    this.#machine.isLow = true
    this.#machine.isCritical = level === 'critical'
    this.#machine.isFull = level === 'full'
  }

  /** Undoes `slow`, `fill` and `failAfter`. */
  repair(): void {
    this.#machine.isLow = this.#machine.isCritical = this.#machine.isFull = false
    this.#machine.writesUntilFailure = Infinity
    this.#machine.syncDelayMs = 0
  }

  /** One write fails after this many have succeeded, which ends the process. */
  failAfter(writes: number): void {
    this.#machine.writesUntilFailure = writes
  }

  /** The next call of that kind fails. */
  failOnce(call: StorageCall): void {
    this.#machine.failures.failOnce(call)
  }

  /** Flips one bit of one entry in the first store's Raft log. The node must be down. */
  corruptLog(): void {
    const machine = this.#stopped
    assert(machine.log.rot(machine.deps.prng, 'e'), 'the log has an entry')
  }

  /** The node must be down. It restarts as a new store. */
  wipe(): void {
    this.#stopped.wipe()
  }

  /** The node must be down. */
  save(): DiskImage {
    const machine = this.#stopped
    const others = [...machine.otherStores].map(([service, files]) => [service, imageOf(files)] as const)
    return { first: imageOf(machine), others: new Map(others), files: new Map(machine.files) }
  }

  /** The node must be down. Only a complete node can start on the image of another one. */
  restore({ first, others, files }: DiskImage): void {
    const machine = this.#stopped
    restore(machine, first)
    machine.otherStores.clear()
    for (const [service, image] of others) restore(machine.filesOf(service), image)
    machine.files.clear()
    for (const [path, text] of files) machine.files.set(path, text)
  }

  get #stopped(): Machine {
    if (this.#machine.process) throw new Error('stop or crash the node before you change or copy its disk')
    return this.#machine
  }
}

const imageOf = ({ store, level, log, data, values }: StoreFiles): StoreImage => ({
  store,
  level,
  log: log.save(),
  data: data.save(),
  values: values.save(),
})

function restore(files: StoreFiles, { store, level, log, data, values }: StoreImage): void {
  Object.assign(files, { store, level })
  files.log.restore(log)
  files.data.restore(data)
  files.values.restore(values)
}
