/** What happens to the data directory of a node that must stop serving. */
import { mkdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { type KvError, pollUntil } from '@base-kv/base'
import { realClock, realTimers } from '@base-kv/process'
import type { Eviction, NodeIdentity } from '@base-kv/identity'
import type { Storage } from '@base-kv/storage'
import type { Store } from '@base-kv/store'
import { resetUnboundStores } from '../unbound-stores.ts'

/** How long a node that has just restarted may take to apply its log. */
const APPLY_TIMEOUT_MS = 3_000
const POLL_MS = 50

export type EvictionOutcome =
  /** The data directory is fenced, and the process must exit with this error. */
  | { readonly kind: 'exit'; readonly error: KvError }
  /** The node must start again after `abandonStores`. */
  | { readonly kind: 'rejoin'; readonly services: readonly string[] }

interface EvictionDeps {
  readonly identity: NodeIdentity
  readonly stores: ReadonlyMap<string, Store>
  readonly storages: ReadonlyMap<string, Storage>
}

/** Call it after the last client has been disconnected and before the stores close. */
export async function settleEviction(eviction: Eviction, deps: EvictionDeps): Promise<EvictionOutcome> {
  if (eviction.kind === 'secondCluster' && eviction.isAlone) {
    const { services, member } = eviction
    const unused = await Promise.all(services.map((name) => isUnused(deps.stores.get(name), deps.storages.get(name))))
    if (!unused.includes(false)) {
      await resetUnboundStores(deps.storages, (service) => deps.stores.get(service)?.epoch !== null)
      await deps.identity.adoptClusterOf(member)
      return { kind: 'rejoin', services }
    }
  }
  return { kind: 'exit', error: await deps.identity.fence(eviction) }
}

/**
 * Moves the closed stores of an unused second cluster out of the way.
 * @returns their new directory
 */
export async function abandonStores(dataDir: string, services: readonly string[]): Promise<string> {
  const target = join(dataDir, `abandoned-${realClock.wallMs()}`)
  await mkdir(join(target, 'stores'), { recursive: true, mode: 0o700 })
  // The stores go last: after a crash in between, they trigger the same eviction again.
  for (const path of ['founding.json', 'proposals.json', ...services.map((name) => join('stores', name))]) {
    await rename(join(dataDir, path), join(target, path)).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error
    })
  }
  for (const name of services) await rm(join(target, 'stores', name, 'ballast'), { force: true })
  return target
}

/** False unless the store certainly holds no key and has recorded no client write. */
async function isUnused(store: Store | undefined, storage: Storage | undefined): Promise<boolean> {
  if (!store || !storage) return false
  const isApplied = (): boolean => store.describe().ranges.every(({ applied, lastIndex }) => applied >= lastIndex)
  const polling = { intervalMs: POLL_MS, timeoutMs: APPLY_TIMEOUT_MS }
  if (!(await pollUntil(isApplied, polling, { clock: realClock, timers: realTimers }))) return false
  for (const { id, damage, requestPosition } of store.describe().ranges) {
    if (damage !== '' || requestPosition > 0) return false
    await using view = storage.data.range(id).readView()
    await using pages = view.scan('user', { start: null, end: null, pageBytes: 1, pagePairs: 1 })
    if ((await pages.next()).length > 0) return false
  }
  return true
}
