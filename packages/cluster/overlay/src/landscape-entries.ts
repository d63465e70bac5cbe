/**
 * What stores say of themselves as entries of the replicated maps: one a store, one a range of a store, and apart from
 * these the numbers, so that numbers, which always change, do not carry the rest along. Numbers are rounded, and written
 * again only after a change by more than a tenth, each at most once in five seconds.
 *
 *     s/N          who, where          t/N          its numbers
 *     r/N/RANGE    one replica         u/N/RANGE    its numbers
 *
 * N counts the stores of the host. There may be tens of thousands of ranges, so what follows from the key or from the store
 * is not said again.
 */
import { v1 } from '@base-kv/protocol'

export type DescribedStore = v1.StoreDescriptor.$Properties
export type DescribedRange = v1.RangeDescriptor.$Properties

const NUMBERS_AGAIN_MS = 5_000
/** Silence from which on balancers take a member for one that may be dead. How much longer it lasts is news to nobody. */
const SILENT_MS = 2_500

type Kind = 's' | 't' | 'r' | 'u'

export interface EntryKey {
  readonly kind: Kind
  readonly store: string
  readonly range: string
}

const entryKey = (kind: Kind, store: string, range = ''): string =>
  range === '' ? `${kind}/${store}` : `${kind}/${store}/${range}`

export function parseEntryKey(key: string): EntryKey | undefined {
  const [kind, store, range = ''] = key.split('/')
  if (kind !== 's' && kind !== 't' && kind !== 'r' && kind !== 'u') return undefined
  return store ? { kind, store, range } : undefined
}

/** Writes entries so that they say what the stores say. */
export class LandscapeWriter {
  readonly #write: (key: string, value: Uint8Array | null) => boolean
  // By key: what was written, and when.
  #written = new Map<string, { readonly numbers: unknown; readonly atMs: number }>()

  constructor(write: (key: string, value: Uint8Array | null) => boolean) {
    this.#write = write
  }

  /** All stores of this node. @returns how many entries did not fit */
  report(stores: readonly DescribedStore[], nowMs: number): number {
    const written = new Map<string, { readonly numbers: unknown; readonly atMs: number }>()
    let refused = 0
    const put = (key: string, value: Uint8Array, numbers?: unknown): void => {
      if (!this.#write(key, value)) refused++
      written.set(key, { numbers, atMs: nowMs })
    }
    const putNumbers = <Numbers>(
      key: string,
      current: () => Numbers,
      encode: (numbers: Numbers) => Uint8Array,
    ): void => {
      const before = this.#written.get(key)
      // Most reports come too early for them: then they are not even looked at.
      const numbers = before && nowMs - before.atMs < NUMBERS_AGAIN_MS ? undefined : current()
      if (before && (numbers === undefined || !differs(before.numbers, numbers))) written.set(key, before)
      else if (numbers !== undefined) put(key, encode(numbers), numbers)
    }
    for (const [index, store] of stores.entries()) {
      const id = String(index)
      put(entryKey('s', id), v1.StoreDescriptor.encode(whoAndWhere(store)).finish())
      putNumbers(
        entryKey('t', id),
        () => numbersOfStore(store),
        (numbers) => v1.StoreDescriptor.encode(numbers).finish(),
      )
      for (const range of store.ranges ?? []) {
        const key = entryKey('r', id, range.id ?? '')
        // After a split or merge, the published load and size describe other keys: replace them at once.
        if (this.#written.get(key)?.numbers !== range.verHigh) this.#written.delete(entryKey('u', id, range.id ?? ''))
        put(key, v1.RangeDescriptor.encode(replicaOf(range, store)).finish(), range.verHigh)
        putNumbers(
          entryKey('u', id, range.id ?? ''),
          () => numbersOfRange(range),
          (numbers) => v1.RangeDescriptor.encode(numbers).finish(),
        )
      }
    }
    for (const key of this.#written.keys()) if (!written.has(key)) this.#write(key, null)
    this.#written = written
    return refused
  }
}

function whoAndWhere(store: DescribedStore): DescribedStore {
  const { ranges: _ranges, statistics: _s, diskFreeBytes: _disk, uptimeMs: _uptime, hlc: _hlc, ...rest } = store
  return rest
}

function numbersOfStore({ statistics, diskFreeBytes }: DescribedStore): DescribedStore {
  const { 'cpu.usage': cpu, ...others } = statistics ?? {}
  const numbers: DescribedStore = { diskFreeBytes: Math.round(rough(diskFreeBytes ?? 0)), statistics: roughAll(others) }
  // A share near nothing moves by more than a tenth all the time.
  if (cpu !== undefined && numbers.statistics) numbers.statistics['cpu.usage'] = Math.round(cpu * 20) / 20
  return numbers
}

function replicaOf(range: DescribedRange, store: DescribedStore): DescribedRange {
  const { verHigh, verLow, startKey, endKey, state, role, config, term, replicasDiffer, damage, fact, level } = range
  const leader = range.leader === store.id ? undefined : range.leader
  return defined({
    verHigh,
    verLow,
    startKey,
    endKey,
    state,
    role,
    config,
    term,
    leader,
    replicasDiffer,
    damage,
    fact,
    level,
  })
}

function numbersOfRange(range: DescribedRange): DescribedRange {
  const whole = (value: number | null | undefined): number => Math.round(rough(value ?? 0))
  // While a range sleeps all its members are silent, by agreement: so what counts is for how much longer than the others.
  const leastSilentMs = Math.min(...(range.progress ?? []).map(({ silentMs }) => silentMs ?? 0))
  return defined({
    commitIndex: whole(range.commitIndex),
    appliedIndex: whole(range.appliedIndex),
    lastIndex: whole(range.lastIndex),
    sizeBytes: whole(range.sizeBytes),
    middleKey: range.role === 'Leader' ? range.middleKey : undefined,
    progress: (range.progress ?? []).map(({ storeId, state: word, matchIndex, silentMs }) => ({
      storeId: storeId ?? '',
      state: word ?? '',
      matchIndex: whole(matchIndex),
      silentMs: (silentMs ?? 0) - leastSilentMs < SILENT_MS ? 0 : SILENT_MS,
    })),
    hints: (range.hints ?? []).map((hint) => ({ ...hint, load: roughAll(hint.load ?? {}) })),
    statistics: roughAll(range.statistics ?? {}),
  })
}

/** protobufjs takes an absent field, not one that is undefined. */
function defined<T extends object>(fields: T): { [Key in keyof T]: Exclude<T[Key], undefined> } {
  for (const name of Object.keys(fields) as (keyof T)[]) if (fields[name] === undefined) delete fields[name]
  return fields as { [Key in keyof T]: Exclude<T[Key], undefined> }
}

/** Three digits that count. */
const rough = (value: number): number => Number(value.toPrecision(3))

const roughAll = (values: Readonly<Record<string, number>>): Record<string, number> =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, rough(value)]))

/** Whether a number in them differs by more than a tenth, or anything else at all. */
function differs(a: unknown, b: unknown): boolean {
  if (typeof a === 'number' && typeof b === 'number') return Math.abs(a - b) > 0.1 * Math.max(Math.abs(a), Math.abs(b))
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return a !== b
  const [left, right] = [a as Readonly<Record<string, unknown>>, b as Readonly<Record<string, unknown>>]
  const names = Object.keys(left)
  return names.length !== Object.keys(right).length || names.some((name) => differs(left[name], right[name]))
}
