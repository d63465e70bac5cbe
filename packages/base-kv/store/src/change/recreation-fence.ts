/**
 * Fences the old replicas of keys that were re-created as empty. Their range IDs may be unknown, so the fence goes by
 * keys and version. A fenced replica durably stops voting and serving; its keys are then quarantined and it is deleted.
 */
import { type Boundary, KvError, parseRangeId, type RangeId } from '@base-kv/base'
import { decodeState, type Range } from '@base-kv/range'
import type { FoundRange } from '@base-kv/storage'
import type { ReplicaRegistry } from '../replicas/replica-registry.ts'
import type { StoreContext } from '../store-context.ts'
import { overlapsAny, type Recreation } from './recreation.ts'

const RECORDS_MAX = 1_024

export class RecreationFence {
  readonly #context: StoreContext
  readonly #replicas: ReplicaRegistry
  readonly #records = new Map<string, Recreation>()

  constructor(context: StoreContext, replicas: ReplicaRegistry) {
    this.#context = context
    this.#replicas = replicas
  }

  get records(): readonly Recreation[] {
    return [...this.#records.values()]
  }

  learn(record: Recreation): void {
    const name = `${record.epoch} ${record.high}`
    if (this.#records.has(name) || this.#records.size >= RECORDS_MAX) return
    this.#records.set(name, record)
    for (const range of [...this.#replicas.ranges.values()]) this.check(range)
  }

  /** Call it when a replica has received a snapshot, which may have come from a replica that was not fenced yet. */
  check(range: Range): void {
    const { id, boundary, ver } = range
    if (!boundary || this.#replicas.isInTransition(id) || !this.#supersedes(id, boundary, ver.high)) return
    this.#context.logger.warn('fenced a replica whose keys were re-created as empty', { range: id })
    this.#replicas.markCorrupt(range, 'its keys were given up as lost and re-created')
  }

  /** No leader is left to remove a fenced replica, so the store does it. */
  tick(): void {
    if (this.#records.size === 0) return
    for (const found of this.#replicas.corrupt.values()) {
      if (this.#isSuperseded(found)) this.#replicas.abandon(found.range)
    }
  }

  #isSuperseded({ range, data }: FoundRange): boolean {
    try {
      return data !== null && this.#supersedes(range, data.boundary, decodeState(data.state).ver.high)
    } catch (thrown) {
      if (thrown instanceof KvError) return false
      throw thrown
    }
  }

  #supersedes(range: RangeId, boundary: Boundary, high: number): boolean {
    const epoch = String(parseRangeId(range)?.epoch)
    return this.records.some((one) => one.epoch === epoch && high < one.high && overlapsAny(boundary, one.spans))
  }
}
