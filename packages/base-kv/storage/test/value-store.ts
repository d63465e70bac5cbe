/** A store with value files, and writes that pass through its log as those of a replica do. */
import { createHash } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { logIndex, term } from '@base-kv/base'
import { EntryType } from '@base-kv/raft'
import { MemoryDisk, MemoryValues, openMemoryStorage, type Storage } from '../src/index.ts'
import { all, applied, deps, newReplica, point, R1, text } from './fixtures.ts'

export const KIB = 1024
export const SMALL_FILES = { valueBytesMin: KIB, logBatchBytesMin: KIB, fileBytes: 64 * KIB }
export const META = { revision: 7, attributes: null }

/** Incompressible, and the same for the same name. */
export const valueFor = (name: string, length = 4 * KIB): Buffer =>
  createHash('shake128', { outputLength: length }).update(name).digest()

export const keyOf = (number: number): string => `k${String(number).padStart(4, '0')}`
export const keysOf = (count: number): string[] => Array.from({ length: count }, (_, number) => keyOf(number))

export const newDisks = () => ({ log: new MemoryDisk(), data: new MemoryDisk(), values: new MemoryValues() })

export const openInMemory = (disks, options = {}, ownDeps = {}): Promise<Storage> =>
  openMemoryStorage(
    disks,
    { cluster: 'test', onPoison() {}, valueFileSizes: SMALL_FILES, reclaimCheckMs: 1, ...options },
    { ...deps, ...ownDeps },
  )

export async function withRange(opening: Promise<Storage>, level = 6): Promise<Storage & AsyncDisposable> {
  const storage = await disposable(opening)
  await storage.enableLevel(level)
  await storage.createReplica(R1, newReplica())
  return storage
}

export const disposable = async (opening: Promise<Storage>): Promise<Storage & AsyncDisposable> => {
  const storage = await opening
  return Object.assign(storage, { [Symbol.asyncDispose]: () => storage.close() })
}

export type Write = readonly [key: string, value: Uint8Array | null]

/** Logs one entry that consists of the values. */
export async function logWrites(storage: Storage, writes: readonly Write[]): Promise<Buffer> {
  const data = Buffer.concat(writes.flatMap(([, value]) => value ?? []))
  const entry = { index: logIndex(storage.log.lastIndex(R1) + 1), term: term(1), type: EntryType.command, data }
  storage.log.append(
    R1,
    { entries: [entry] },
    () => {},
    () => true,
  )
  await storage.log.flush()
  return data
}

/** Applies the next entry, whose payload is `data`. */
export function applyWrites(storage: Storage, writes: readonly Write[], data: Uint8Array): void {
  const range = storage.data.range(R1)
  let at = 0
  for (const [key, value] of writes) {
    if (value) range.put('user', key, data.subarray(at, (at += value.length)), META)
    else range.delete('user', key)
  }
  range.setApplied(applied(range.record.applied.index + 1, 1))
}

/** Logs, applies and flushes the writes, eight in each entry, and compacts the log. */
export async function write(storage: Storage, writes: readonly Write[]): Promise<void> {
  for (let at = 0; at < writes.length; at += 8) {
    const some = writes.slice(at, at + 8)
    applyWrites(storage, some, await logWrites(storage, some))
  }
  await storage.data.flushNow()
  storage.log.compact(R1, point(storage.data.flushedApplied(R1), 1))
  await storage.log.flush()
}

export const putsOf = (keys: readonly string[], version = ''): Write[] =>
  keys.map((key) => [key, valueFor(key + version)])
export const deletesOf = (keys: readonly string[]): Write[] => keys.map((key) => [key, null])

/** Each key with a digest of its value, which keeps the report of a failure short. */
export const digests = (pairs: Iterable<readonly [string | Uint8Array, Uint8Array | null, ...unknown[]]>): string[] =>
  Array.from(pairs, ([key, value]) => {
    const digest = createHash('md5').update(value ?? '')
    return `${typeof key === 'string' ? key : text(key)} ${digest.digest('hex')}`
  }).sort()

export async function contentsOf(storage: Storage): Promise<string[]> {
  await using view = storage.data.range(R1).readView()
  return digests(await all(view.scan('user', { start: null, end: null })))
}

export async function until(isDone: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await isDone())) await sleep(2)
}
