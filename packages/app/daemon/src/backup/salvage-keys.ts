/** Reads the intact keys of a quarantined database of kv.store, with the times at which they expire. */
import { limits } from '@base-kv/base'
import { lifetimeOf } from '@base-kv/kv-store'
import { keyText, type Salvaged, salvageData } from '@base-kv/storage'
import { leaseName } from './export-backup.ts'

export interface SalvagedKey {
  readonly kind: 'key'
  readonly key: Uint8Array
  readonly value: Uint8Array
  /** The wall time at which the key or its lease ends. It is undefined for a permanent key, and null if the lease was not found. */
  readonly deadlineMs: number | null | undefined
}

/**
 * A lease can sort after its keys, so leased keys come last, from a second pass.
 * @throws KvError NotFound, Corrupt, StorageFailed
 */
export async function* salvageKeys(
  directory: string,
): AsyncGenerator<SalvagedKey | Exclude<Salvaged, { kind: 'pair' }>> {
  /** The deadlines of the keys that can be leases, by `leaseName`. */
  const leases = new Map<string, number>()
  let hasLeasedKeys = false
  for await (const item of salvageData(directory)) {
    if (item.kind !== 'pair') {
      yield item
      continue
    }
    const { key, value, meta } = item
    const lifetime = meta && lifetimeOf(meta)
    if (lifetime?.lease) {
      hasLeasedKeys = true
      continue
    }
    if (lifetime && key.length <= limits.leaseKeyBytesMax)
      leases.set(leaseName({ key: keyText(key), revision: meta.revision }), lifetime.deadlineMs)
    yield { kind: 'key', key, value, deadlineMs: lifetime?.deadlineMs }
  }
  if (!hasLeasedKeys) return
  for await (const item of salvageData(directory)) {
    if (item.kind !== 'pair') continue
    const lease = item.meta && lifetimeOf(item.meta)?.lease
    if (lease) yield { kind: 'key', key: item.key, value: item.value, deadlineMs: leases.get(leaseName(lease)) ?? null }
  }
}
