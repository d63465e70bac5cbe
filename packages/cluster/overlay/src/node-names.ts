/** The node name of each host, from its store descriptors. Names are kept for a while after a host leaves. */
import type { HostId } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { parseEntryKey } from './landscape-entries.ts'

const NAMES_MAX = 4_096

export class NodeNames {
  // At most NAMES_MAX; the oldest are evicted.
  readonly #names = new Map<HostId, string>()

  /** Empty if the host never published a store, or left long ago. */
  of(host: HostId): string {
    return this.#names.get(host) ?? ''
  }

  /** An entry of that host changed. */
  learn(host: HostId, key: string, value: Uint8Array | null): void {
    if (value === null || parseEntryKey(key)?.kind !== 's') return
    try {
      this.#names.set(host, v1.StoreDescriptor.decode(value).node)
    } catch {
      return
    }
    const [oldest] = this.#names.keys()
    if (this.#names.size > NAMES_MAX && oldest !== undefined) this.#names.delete(oldest)
  }
}
