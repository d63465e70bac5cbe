/**
 * Checks every replica's log and applied state: log matching, equal applied entries at each index, equal data at equal applied
 * indexes, and one leader per term.
 */
import { crc32 } from 'node:zlib'
import { assert, type LogIndex, type RangeId } from '@base-kv/base'
import { EntryType } from '@base-kv/raft'
import { keySpaces, type RangeRecord, type Storage } from '@base-kv/storage'
import { Configurations } from '../checkers/configurations.ts'
import { must } from '../checkers/violation.ts'
import { actAs } from '../process-time.ts'
import { mix } from '../registers.ts'
import { Acknowledgements } from './acknowledgements.ts'
import { Copies } from './copies.ts'
import type { Machine, Process } from './machine.ts'
import { shortStore } from './store-names.ts'
import type { Ownership } from './ownership.ts'
import type { StoreCoverage } from './coverage.ts'

export class Replicas {
  readonly #ownership: Ownership
  readonly #coverage: StoreCoverage
  readonly #copies: Copies
  readonly #acknowledgements = new Acknowledgements()
  /** By range, index and term: an ID of the entry and all its predecessors. */
  readonly #chains = new Map<string, number>()
  /** The keys of `#chains` that a recovery has yet to sync. No other store has seen them, and a second attempt logs a later time. */
  readonly #unsyncedRecoveries = new Set<string>()
  /** By range and index: the term of the applied entry. */
  readonly #applied = new Map<RangeId, Map<number, number>>()
  /** By range and index: the digest of the applied state. */
  readonly #digests = new Map<string, { readonly digest: string; readonly who: string }>()
  /** By range and term. */
  readonly #leaders = new Map<string, string>()
  readonly #seen = new WeakMap<Process, Map<RangeId, { record: RangeRecord | null; isLeader: boolean }>>()
  /** Cached reads, valid while the database's change count is the same. */
  readonly #read = new WeakMap<Process, Map<RangeId, { record: RangeRecord; changes: number; digest: string }>>()
  readonly #configurations = new Map<RangeId, Configurations>()
  #isHistoryLost = false
  comparisons = 0

  constructor(ownership: Ownership, coverage: StoreCoverage) {
    this.#ownership = ownership
    this.#coverage = coverage
    this.#copies = new Copies(ownership)
  }

  /** Sees every entry that goes into a log. */
  watch(machine: Machine, storage: Storage): Storage {
    this.#copies.watch(machine, storage)
    this.#acknowledgements.watchLog(storage)
    const { log } = storage
    const append = log.append.bind(log)
    const renew = storage.renewReplica.bind(storage)
    let renewed: string[] | null = null
    storage.renewReplica = async (range, renewal) => {
      const keys: string[] = (renewed = [])
      const done = renew(range, renewal)
      renewed = null
      for (const key of keys) this.#unsyncedRecoveries.add(key)
      const found = await done
      for (const key of keys) this.#unsyncedRecoveries.delete(key)
      return found
    }
    log.append = (range, change, ...rest) => {
      const { entries = [] } = change
      append(range, change, ...rest)
      const [first] = entries
      if (!first) return
      this.configurations(range).logged(entries)
      if (entries.some(({ type }) => type === EntryType.config)) machine.world.reconfigured(machine)
      const previous = (first.index - 1) as LogIndex
      const base = log.snapshot(range)
      let chain = this.#chainOf(range, previous, previous === base.index ? base.term : log.reader(range).term(previous))
      for (const { index, term, type, data } of entries) {
        chain = mixBytes(mix(mix(mix(chain, index), term), type), data)
        const key = `${range} ${index} ${term}`
        const known = renewed && this.#unsyncedRecoveries.has(key) ? undefined : this.#chains.get(key)
        renewed?.push(key)
        must(
          'log matching',
          known === undefined || known === chain,
          () => `${machine.number} has another entry ${index} of term ${term} in ${range}`,
        )
        this.#chains.set(key, chain)
      }
    }
    return storage
  }

  configurations(range: RangeId): Configurations {
    const known = this.#configurations.get(range) ?? new Configurations()
    this.#configurations.set(range, known)
    return known
  }

  /** A majority is permanently lost, and acknowledged writes with it. Only logs are compared from now on. */
  loseHistory(): void {
    this.#isHistoryLost = true
    this.#copies.loseAll()
  }

  /** After each event. */
  check(machines: readonly Machine[]): void {
    this.#acknowledgements.check()
    if (this.#isHistoryLost) return
    for (const { process } of machines) if (process?.hasRun) this.#checkReplica(process)
    this.#ownership.check()
    this.#copies.check()
  }

  #checkReplica(process: Process): void {
    const { storage, store } = process
    process.hasRun = false
    if (!storage || !store) return
    let seen = this.#seen.get(process)
    if (!seen) {
      this.#seen.set(process, (seen = new Map()))
      this.#acknowledgements.watchMessages(store)
    }
    for (const id of storage.data.ranges) {
      const { record } = storage.data.range(id)
      let last = seen.get(id)
      if (last?.record === record) continue
      if (!last) seen.set(id, (last = { record, isLeader: false }))
      last.record = record
      const { index, term } = record.applied
      let terms = this.#applied.get(id)
      if (!terms) this.#applied.set(id, (terms = new Map()))
      const known = terms.get(index)
      must(
        'applied alike',
        known === undefined || known === term,
        () => `${shortStore(process.id)} applied entry ${index} of term ${term} in ${id}, others of term ${known}`,
      )
      terms.set(index, term)
      this.#ownership.saw(id, record)
    }
    for (const range of store.ranges) {
      let last = seen.get(range.id)
      if (!last) seen.set(range.id, (last = { record: null, isLeader: false }))
      const { isLeader } = range
      if (isLeader === last.isLeader) continue
      last.isLeader = isLeader
      if (!isLeader) continue
      this.#coverage.add('election')
      const key = `${range.id} ${range.describe().term}`
      const who = `${process.host} as replica ${range.self.replica}`
      const other = this.#leaders.get(key)
      must('one leader a term', other === undefined || other === who, () => `${who} and ${other} lead ${key}`)
      this.#leaders.set(key, who)
    }
  }

  /** Checks that replicas with equal applied indexes hold equal data. */
  async compare(machines: readonly Machine[]): Promise<void> {
    if (this.#isHistoryLost) return
    for (const machine of machines) {
      const { process } = machine
      if (!process?.storage || !process.isServing) continue
      for (const id of process.storage.data.ranges) {
        const { record } = process.storage.data.range(id)
        const key = `${id} ${record.applied.index}`
        const isShared =
          this.#digests.has(key) ||
          machines.some((other) => other !== machine && appliedAt(other, id) === record.applied.index)
        if (!isShared) continue
        const digest = await this.#digestOf(process, id)
        const who = `${shortStore(process.id)}`
        const known = this.#digests.get(key)
        if (known) this.comparisons++
        must(
          'same state',
          !known || known.digest === digest,
          () => `${key}: ${who} holds ${digest}, ${known?.who} ${known?.digest}`,
        )
        if (!known) this.#digests.set(key, { digest, who })
      }
    }
  }

  /** Cached until the database changes, because ranges are idle most of the time. */
  async #digestOf(process: Process, id: RangeId): Promise<string> {
    const { machine, storage } = process
    assert(storage !== null, 'only what has a storage is compared')
    const { record } = storage.data.range(id)
    const { changes } = machine.data
    let read = this.#read.get(process)
    if (!read) this.#read.set(process, (read = new Map()))
    const before = read.get(id)
    if (before?.record === record && before.changes === changes) return before.digest
    actAs(process)
    const digest = await digestOf(machine, storage, id)
    read.set(id, { record, changes, digest })
    return digest
  }

  #chainOf(range: RangeId, index: number, term: number): number {
    return this.#chains.get(`${range} ${index} ${term}`) ?? 0
  }
}

function appliedAt({ process }: Machine, id: RangeId): number | null {
  const data = process?.storage?.data
  return data?.has(id) ? data.range(id).record.applied.index : null
}

async function digestOf(machine: Machine, storage: Storage, id: RangeId): Promise<string> {
  machine.data.readsAtOnce = true
  try {
    const data = storage.data.range(id)
    const parts = [`state ${mixBytes(1, data.record.state)}`]
    await using view = data.readView()
    for (const space of keySpaces) {
      await using iterator = view.scan(space, { start: null, end: null })
      let hash = 1
      let count = 0
      for (let page = await iterator.next(); page.length > 0; page = await iterator.next()) {
        for (const [key, value, meta] of page) {
          hash = mixBytes(mixBytes(hash, key), value)
          if (meta) hash = mixBytes(hash, Buffer.from(`${meta.revision} ${meta.attributes?.join()}`))
        }
        count += page.length
      }
      parts.push(`${space} ${count} pairs ${hash}`)
    }
    return parts.join(', ')
  } finally {
    machine.data.readsAtOnce = false
  }
}

function mixBytes(hash: number, bytes: Uint8Array): number {
  const seed = mix(hash, bytes.length)
  return bytes.length === 0 ? seed : crc32(bytes, seed)
}
