/**
 * Reads what is intact in a quarantined `data` database: the last resort for a range without another replica or a backup.
 *
 * LevelDB opens a temporary copy in which every corrupt block has an invalid type, so that it skips those blocks instead
 * of parsing them. Keys that such a block could hold are left out, because an older version would show through.
 */
import { copyFile, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { compareKeys, compareStarts, KvError, rangeIdFromBytes } from '@base-kv/base'
import type { ClassicLevel } from 'classic-level'
import { dataKeys, SLOT_PREFIX_BYTES, slotRange } from './data/data-keys.ts'
import { isPlain, valueOf } from './data/pair-meta.ts'
import { decodeRange } from './data/range-record.ts'
import type { Segment } from './data/segments.ts'
import { decodeValue } from './data/value-codec.ts'
import type { EngineSlice, Pair, PairMeta } from './engine.ts'
import { engineError } from './level/level-error.ts'
import { loadLevelDb } from './level/level-library.ts'
import { checkDatabase, liveTables, namesIn, tableName } from './raw/check-database.ts'
import { checkConsumedTables } from './raw/consumed-tables.ts'
import { repairKeyOrder } from './raw/key-order-repair.ts'
import { KEY_SUFFIX, overlaps, type Table } from './raw/manifest.ts'
import { TableReader } from './raw/table-reader.ts'
import { decodeReference, isReference } from './values/reference.ts'
import { ValueDirectory } from './values/value-directory.ts'
import type { ValueDisk } from './values/value-disk.ts'
import { readRecord } from './values/value-files.ts'

const INVALID_BLOCK_TYPE = 0xff
const PAGE_PAIRS = 256

type Database = ClassicLevel<Uint8Array, Uint8Array>

export type Salvaged =
  | { readonly kind: 'pair'; readonly key: Uint8Array; readonly value: Uint8Array; readonly meta?: PairMeta }
  /** Keys from `first` to `last` inclusive were left out; null is unbounded. */
  | { readonly kind: 'lost'; readonly first: Uint8Array | null; readonly last: Uint8Array | null }
  | { readonly kind: 'warning'; readonly message: string }

/**
 * Yields user pairs in key order. `directory` is not modified.
 * @throws KvError NotFound, Corrupt, StorageFailed
 */
export async function* salvageData(directory: string): AsyncGenerator<Salvaged> {
  if (!(await namesIn(directory)).includes('CURRENT')) {
    throw new KvError('NotFound', `${directory} is not a LevelDB database`, {
      hint: 'give a directory such as DATA_DIR/stores/kv.store/data.damaged',
    })
  }
  const { Level } = await loadLevelDb()
  const copy = await mkdtemp(join(tmpdir(), 'base-kv-salvage-'))
  const values = new ValueDirectory(directory)
  let database: Database | undefined
  try {
    const lost = await copyDatabase(resolve(directory), copy)
    for (const fault of await checkDatabase(directory, { tables: false }))
      yield { kind: 'warning', message: `recent writes to any key may be missing: ${fault}` }
    for (const fault of await checkConsumedTables(directory, await liveTables(directory)))
      yield {
        kind: 'warning',
        message: `any key may be missing or out of date, because a corrupt table was compacted: ${fault}`,
      }
    if (lost.some((span) => overlaps(span, dataKeys.ranges)))
      yield { kind: 'warning', message: 'range records are corrupt: whole ranges may be missing or out of date' }
    // Nothing is written once the copy is open, so its iterators need no `SnapshotGate`.
    await repairKeyOrder(copy)
    database = new Level(copy, { keyEncoding: 'view', valueEncoding: 'view' })
    await database.open()
    const segments: Segment[] = []
    for await (const [key, value] of readablePairs(database, dataKeys.ranges))
      segments.push(...decodeRange(rangeIdFromBytes(key, 1), value).segments)
    segments.sort((a, b) => compareStarts(a.boundary.start, b.boundary.start))
    for (const segment of segments) yield* salvageSegment(database, values, segment, lost)
  } catch (thrown) {
    throw thrown instanceof KvError ? thrown : engineError(`cannot read ${directory}`, thrown)
  } finally {
    await database?.close()
    await values.close()
    await rm(copy, { recursive: true, force: true })
  }
}

async function* salvageSegment(
  database: Database,
  values: ValueDisk,
  { slot, boundary }: Segment,
  lost: readonly Table[],
): AsyncGenerator<Salvaged> {
  const slice = slotRange(slot, boundary.start, boundary.end)
  const spans = lost.filter((span) => overlaps(span, slice))
  for (const { first, last } of spans) {
    yield {
      kind: 'lost',
      first: compareKeys(first, slice.start) > 0 ? first.subarray(SLOT_PREFIX_BYTES) : boundary.start,
      last: compareKeys(last, slice.end) < 0 ? last.subarray(SLOT_PREFIX_BYTES) : boundary.end,
    }
  }
  for await (const [key, stored] of readablePairs(database, slice)) {
    if (!spans.some(({ first, last }) => compareKeys(first, key) <= 0 && compareKeys(key, last) <= 0))
      yield salvagePair(key, stored, values)
  }
}

function salvagePair(slotKey: Uint8Array, stored: Uint8Array, values: ValueDisk): Salvaged {
  const key = slotKey.subarray(SLOT_PREFIX_BYTES)
  try {
    const content = decodeValue(
      slotKey,
      isReference(stored) ? readRecord(values, decodeReference(slotKey, stored)) : stored,
    )
    return { kind: 'pair', key, value: valueOf(content), ...(!isPlain(content) && { meta: content }) }
  } catch (thrown) {
    if (thrown instanceof KvError && thrown.code === 'Corrupt') return { kind: 'lost', first: key, last: key }
    throw thrown
  }
}

/**
 * Links intact tables and copies the other files.
 * @returns the key spans of the corrupt blocks and tables
 */
async function copyDatabase(directory: string, copy: string): Promise<Table[]> {
  const names = new Set(await namesIn(directory))
  for (const name of names)
    if (/^(CURRENT|MANIFEST-\d+|\d+\.log)$/.test(name)) await copyFile(join(directory, name), join(copy, name))
  const lost: Table[] = []
  for (const [number, table] of await liveTables(directory)) {
    const name = tableName(number)
    const path = join(directory, name)
    await using reader = names.has(name) ? await TableReader.open(path, table.size) : null
    const blocks = await reader?.dataBlocks()
    if (typeof blocks !== 'object') {
      lost.push(table)
      await writeFile(join(copy, name), Buffer.alloc(table.size))
      continue
    }
    let marked: Buffer | undefined
    let { first } = table
    for (const block of blocks) {
      const last = block === blocks.at(-1) ? table.last : block.limit.subarray(0, -KEY_SUFFIX)
      if (typeof (await reader?.block(block)) === 'string') {
        marked ??= await readFile(path)
        marked[block.offset + block.size] = INVALID_BLOCK_TYPE
        lost.push({ first, last, size: block.size })
      }
      first = last
    }
    if (marked) await writeFile(join(copy, name), marked)
    else await symlink(path, join(copy, name))
  }
  return lost
}

/** An iterator that skipped a block fails in place of its last page, so that page is read again pair by pair. */
async function* readablePairs(database: Database, { start, end }: EngineSlice): AsyncGenerator<Pair> {
  let last: Uint8Array | undefined
  for (const size of [PAGE_PAIRS, 1]) {
    const iterator = database.iterator({ ...(last ? { gt: last } : { gte: start }), lt: end })
    try {
      for (let page = await iterator.nextv(size); page.length > 0; page = await iterator.nextv(size)) {
        yield* page
        last = page.at(-1)?.[0]
      }
      return
    } catch (thrown) {
      if (engineError('a read failed', thrown).code !== 'Corrupt') throw thrown
    } finally {
      await iterator.close()
    }
  }
}
