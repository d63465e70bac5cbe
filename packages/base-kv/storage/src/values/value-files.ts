/** The value files of one store, which its two databases share (docs/adr/0023-value-files.md). */
import { type Clock, killPoint, KvError } from '@base-kv/base'
import type { Poison } from '../poison.ts'
import { allocateRecord, expandRecord, type Place, type Reference } from './reference.ts'
import { type ValueDisk, valueFileName, type ValueReader } from './value-disk.ts'

export interface ValueFile {
  readonly id: number
  /** Includes appends that are not synced yet. */
  bytes: number
  /** Whether a database still appends to it. */
  isActive: boolean
  /** A closed file gets no further reference. */
  isClosed: boolean
  /** When it was created, or last referred to. */
  usedMs: number
}

/** A read view, which may hold references to the files that existed when it opened. */
export interface Pin {
  readonly nextFile: number
  readonly sinceMs: number
  /** Whether one of those files was removed nevertheless. */
  isBroken: boolean
}

export interface ValueFilesDeps {
  readonly disk: ValueDisk
  readonly clock: Clock
  readonly poison: Poison
}

/** A synced value, and where it lies in its buffer. */
interface Shared extends Place {
  readonly byteOffset: number
}

export class ValueFiles {
  readonly disk: ValueDisk
  readonly #deps: ValueFilesDeps
  readonly #files = new Map<number, ValueFile>()
  readonly #shared = new WeakMap<ArrayBufferLike, Shared[]>()
  readonly #pins = new Set<Pin>()
  /** Files that both databases have left, with the pins of that moment. */
  readonly #retired = new Map<ValueFile, readonly Pin[]>()
  /** No reference has had this ID or a higher one. */
  nextId = 1
  onCreated: (() => void) | null = null

  constructor(sizes: ReadonlyMap<number, number>, deps: ValueFilesDeps) {
    this.disk = deps.disk
    this.#deps = deps
    for (const [id, bytes] of [...sizes].sort(([a], [b]) => a - b)) {
      this.#files.set(id, { id, bytes, isActive: false, isClosed: false, usedMs: -Infinity })
      this.nextId = id + 1
    }
  }

  /** Oldest first, without the retired ones. */
  get all(): readonly ValueFile[] {
    return [...this.#files.values()]
  }

  get isEmpty(): boolean {
    return this.#files.size === 0
  }

  find(id: number): ValueFile | undefined {
    return this.#files.get(id)
  }

  create(): ValueFile {
    const usedMs = this.#deps.clock.monotonicMs()
    const file = { id: this.nextId++, bytes: 0, isActive: true, isClosed: false, usedMs }
    this.#files.set(file.id, file)
    this.onCreated?.()
    return file
  }

  /** Lets `placeOf` find these bytes and their parts. They are synced at `place`, and must never change. */
  share({ buffer, byteOffset }: Uint8Array, { file, offset, length }: Place): void {
    this.#shared.getOrInsertComputed(buffer, () => []).push({ file, offset, length, byteOffset })
  }

  /** Where these very bytes are synced already, in a file that may get another reference. */
  placeOf({ buffer, byteOffset, length }: Uint8Array): Place | undefined {
    const whole = this.#shared
      .get(buffer)
      ?.findLast((one) => one.byteOffset <= byteOffset && byteOffset + length <= one.byteOffset + one.length)
    if (!whole || this.#files.get(whole.file)?.isClosed !== false) return undefined
    return { file: whole.file, offset: whole.offset + byteOffset - whole.byteOffset, length }
  }

  /**
   * The whole record. Its decoder verifies the checksum.
   * @throws KvError Corrupt or StorageFailed; TryLater if the pin is broken
   */
  read(reference: Reference, pin?: Pin): Uint8Array {
    try {
      return readRecord(this.disk, reference, pin)
    } catch (thrown) {
      return this.#fail(thrown)
    }
  }

  /** Like `read`, without blocking the event loop. */
  async load(reference: Reference, reader: ValueReader, pin?: Pin): Promise<Uint8Array> {
    const { record, value } = allocateRecord(reference)
    if (await this.disk.load(reference.file, reference.offset, value, reader).catch(this.#fail))
      return expandRecord(reference, record)
    throw missingValue(reference.file, pin)
  }

  pin(): Pin {
    const pin = { nextFile: this.nextId, sinceMs: this.#deps.clock.monotonicMs(), isBroken: false }
    this.#pins.add(pin)
    return pin
  }

  unpin(pin: Pin): void {
    this.#pins.delete(pin)
  }

  isOpen(pin: Pin): boolean {
    return this.#pins.has(pin)
  }

  /** The open read views for which a retired file is still on the disk. */
  keptBy(file: ValueFile): Pin[] {
    return this.#retired.get(file)?.filter((pin) => this.isOpen(pin)) ?? []
  }

  pinsOf({ id }: ValueFile): Pin[] {
    return [...this.#pins].filter(({ nextFile }) => id < nextFile)
  }

  /** Call it once neither database refers to the file, even after a crash. */
  retire(file: ValueFile): void {
    this.#files.delete(file.id)
    this.#retired.set(file, this.pinsOf(file))
  }

  /** Removes the retired files, except those that an open read view needs and `mayKeep`. */
  async removeRetired(mayKeep: (pin: Pin) => boolean): Promise<void> {
    for (const [file, pins] of this.#retired) {
      if (this.keptBy(file).some(mayKeep)) continue
      for (const pin of pins) pin.isBroken = true
      this.#retired.delete(file)
      killPoint('values.retired')
      await this.disk.remove(file.id)
    }
  }

  readonly #fail = (thrown: unknown): never => {
    if (thrown instanceof KvError && thrown.code === 'StorageFailed') this.#deps.poison.trip('data', thrown, 'reading')
    throw thrown
  }
}

/** @throws KvError as `ValueFiles.read` */
export function readRecord(disk: ValueDisk, reference: Reference, pin?: Pin): Uint8Array {
  const { record, value } = allocateRecord(reference)
  if (!disk.read(reference.file, reference.offset, value)) throw missingValue(reference.file, pin)
  return expandRecord(reference, record)
}

export function missingValue(file: number, pin?: Pin): KvError {
  if (!pin?.isBroken) return new KvError('Corrupt', `value file ${valueFileName(file)} is missing or too short`)
  return new KvError('TryLater', 'a long read was aborted: the disk is low on space', {
    hint: 'free disk space on this node, then retry',
  })
}
