/**
 * Encodes descriptors as CRDT map entries. Statistics change often, so they have separate entries, which are rounded
 * and republished only when statistics-changes.ts says so.
 *
 * - s/N: store identity; t/N: store statistics
 * - r/N/RANGE: replica state; u/N/RANGE: replica statistics
 *
 * N is the store's index on its host. Fields implied by the key or the store are omitted to save space.
 */
import { v1 } from '@base-kv/protocol'
import { isReplicaDue, isStoreDue, PUBLISH_PAUSE_MS, type Publication } from './statistics-changes.ts'

export type DescribedStore = v1.StoreDescriptor.$Properties
export type DescribedRange = v1.RangeDescriptor.$Properties

/** Silence after which balancers suspect a member. Reported values are capped here to avoid constant updates. */
const SILENT_MS = 2_500

type Kind = 's' | 't' | 'r' | 'u'

export interface EntryKey {
  readonly kind: Kind
  readonly store: string
  readonly range: string
}

/** What a replica's statistics were published for. */
interface NumbersScope {
  readonly high: DescribedRange['verHigh']
  readonly isLeader: boolean
}

const entryKey = (kind: Kind, store: string, range = ''): string =>
  range === '' ? `${kind}/${store}` : `${kind}/${store}/${range}`

export function parseEntryKey(key: string): EntryKey | undefined {
  const [kind, store, range = ''] = key.split('/')
  if (kind !== 's' && kind !== 't' && kind !== 'r' && kind !== 'u') return undefined
  return store ? { kind, store, range } : undefined
}

/** Keeps this host's map entries in step with its descriptors. */
export class LandscapeWriter {
  readonly #write: (key: string, value: Uint8Array | null) => boolean
  // The last published statistics and time, by entry key.
  #written = new Map<string, { readonly numbers: unknown; readonly atMs: number }>()

  constructor(write: (key: string, value: Uint8Array | null) => boolean) {
    this.#write = write
  }

  /**
   * Publishes all stores of this node.
   * @returns the number of entries that exceeded the quota
   */
  report(stores: readonly DescribedStore[], nowMs: number, members = 1): number {
    const written = new Map<string, { readonly numbers: unknown; readonly atMs: number }>()
    let refused = 0
    const put = (key: string, value: Uint8Array, numbers?: unknown): void => {
      if (!this.#write(key, value)) refused++
      written.set(key, { numbers, atMs: nowMs })
    }
    const putNumbers = <Numbers>(
      key: string,
      current: () => Numbers,
      isDue: (before: Numbers, now: Numbers, last: Publication) => boolean,
      encode: (numbers: Numbers) => Uint8Array,
    ): void => {
      const before = this.#written.get(key)
      // Skip computing statistics while they are rate-limited.
      const last = { ageMs: nowMs - (before?.atMs ?? Number.NEGATIVE_INFINITY), members }
      const numbers = last.ageMs < PUBLISH_PAUSE_MS ? undefined : current()
      if (before && (numbers === undefined || !isDue(before.numbers as Numbers, numbers, last)))
        written.set(key, before)
      else if (numbers !== undefined) put(key, encode(numbers), numbers)
    }
    for (const [index, store] of stores.entries()) {
      const id = String(index)
      put(entryKey('s', id), v1.StoreDescriptor.encode(whoAndWhere(store)).finish())
      putNumbers(
        entryKey('t', id),
        () => numbersOfStore(store),
        (before, now, last) => isStoreDue(flatNumbers(before), flatNumbers(now), last),
        (numbers) => v1.StoreDescriptor.encode(numbers).finish(),
      )
      for (const range of store.ranges ?? []) {
        const key = entryKey('r', id, range.id ?? '')
        // After a split or merge, the published load and size describe other keys, and a new leader has inherited
        // the load of a replica that may be gone: replace them at once.
        const before = this.#written.get(key)?.numbers as NumbersScope | undefined
        const scope: NumbersScope = { high: range.verHigh, isLeader: range.role === 'Leader' }
        if (before?.high !== scope.high || (scope.isLeader && !before?.isLeader))
          this.#written.delete(entryKey('u', id, range.id ?? ''))
        put(key, v1.RangeDescriptor.encode(replicaOf(range, store)).finish(), scope)
        putNumbers(
          entryKey('u', id, range.id ?? ''),
          () => numbersOfRange(range),
          isReplicaDue,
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
  // Round CPU usage to steps of 0.05, because values near zero constantly change by over 10%.
  if (cpu !== undefined && numbers.statistics) numbers.statistics['cpu.usage'] = Math.round(cpu * 20) / 20
  return numbers
}

const flatNumbers = ({ statistics, diskFreeBytes }: DescribedStore): Record<string, number> => ({
  ...statistics,
  diskFreeBytes: diskFreeBytes ?? 0,
})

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
    target: range.target,
    lags: range.lags,
    applyLagMs: range.applyLagMs,
    stalled: range.stalled,
    failoverMs: range.failoverMs,
    failoverWasIdle: range.failoverWasIdle,
  })
}

function numbersOfRange(range: DescribedRange): DescribedRange {
  const whole = (value: number | null | undefined): number => Math.round(rough(value ?? 0))
  // All members of a hibernating range are silent, so measure silence relative to the last one to respond.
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

/** Removes undefined fields, which the protobuf types do not accept. */
function defined<T extends object>(fields: T): { [Key in keyof T]: Exclude<T[Key], undefined> } {
  for (const name of Object.keys(fields) as (keyof T)[]) if (fields[name] === undefined) delete fields[name]
  return fields as { [Key in keyof T]: Exclude<T[Key], undefined> }
}

/** Rounds to three significant digits. */
const rough = (value: number): number => Number(value.toPrecision(3))

const roughAll = (values: Readonly<Record<string, number>>): Record<string, number> =>
  Object.fromEntries(Object.entries(values).map(([name, value]) => [name, rough(value)]))
