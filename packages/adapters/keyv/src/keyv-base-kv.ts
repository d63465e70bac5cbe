/**
 * The adapter implements the contract of Keyv 5, in which a write has a relative TTL. Keyv 6 wraps such an adapter, and
 * leaves namespaces to it only if it has `namespace` and all of the methods below, declared as `async`.
 */
import { inParallel, limits } from '@base-kv/base/internal'
import { type AnyClientOptions, type CurrentClient, decodeText, openClient } from '@base-kv/client/internal'
import { decodeValue, encodeValue, liveCheck } from './stored-value.ts'

type StoreClient = Pick<CurrentClient, 'get' | 'put' | 'txn' | 'scan' | 'deleteRange' | 'close'>

interface NewEntry {
  readonly key: string
  readonly value: unknown
  /** In milliseconds. */
  readonly ttl?: number | undefined
}

/** Keeps a call with many keys below the client's limit on concurrent operations. */
const CONCURRENT_KEYS_MAX = 256
/** The same for the client's limit on their bytes. A character takes up to three. */
const CONCURRENT_CHARACTERS_MAX = limits.pendingBytesMax / 8

/** A store for Keyv 5 or 6. Give each Keyv instance a store of its own; stores can share a client. */
export class KeyvBaseKv {
  /** Keyv sets it. */
  namespace?: string | undefined = undefined
  /** Keyv 5 offers `iterator` only for a fixed list of dialects, of which this is the closest. */
  readonly opts: Record<string, unknown> = { dialect: 'etcd' }
  readonly #client: StoreClient
  readonly #ownsClient: boolean
  #isKeyv6 = false

  /**
   * @param client client options, or an open client, which `disconnect` then leaves open
   * @throws KvError BadConfig
   */
  constructor(client: AnyClientOptions | StoreClient) {
    const isOpen = typeof client === 'object' && client !== null && 'txn' in client
    this.#client = isOpen ? client : openClient(client)
    this.#ownsClient = !isOpen
  }

  /** Only Keyv 6 asks for this, which tells `deleteMany` which result is expected. */
  get capabilities(): undefined {
    this.#isKeyv6 = true
    return undefined
  }

  async get(key: string): Promise<string | undefined> {
    return decodeValue(await this.#client.get(this.#prefix + key))
  }

  async getMany(keys: readonly string[]): Promise<(string | undefined)[]> {
    return mapKeys(keys, (key) => this.get(key))
  }

  async has(key: string): Promise<boolean> {
    return (await this.get(key)) !== undefined
  }

  async hasMany(keys: readonly string[]): Promise<boolean[]> {
    return mapKeys(keys, (key) => this.has(key))
  }

  async set(key: string, value: unknown, ttlMs?: number): Promise<boolean> {
    const { text, ...lifetime } = encodeValue(value, ttlMs)
    await this.#client.put(this.#prefix + key, text, lifetime)
    return true
  }

  /** Not atomic. */
  async setMany(entries: readonly NewEntry[]): Promise<boolean[]> {
    // Concurrent writes of one key could be applied in any order, so only the last is sent.
    const latest = new Map(entries.map((entry) => [entry.key, entry]))
    const longest = entries.reduce((most, { value }) => Math.max(most, typeof value === 'string' ? value.length : 0), 1)
    const concurrency = Math.min(latest.size, CONCURRENT_KEYS_MAX, Math.ceil(CONCURRENT_CHARACTERS_MAX / longest))
    await inParallel(latest.values(), concurrency, ({ key, value, ttl }) => this.set(key, value, ttl))
    return entries.map(() => true)
  }

  /** @returns whether the entry existed and had not expired */
  async delete(key: string): Promise<boolean> {
    const stored = this.#prefix + key
    const writes = [{ delete: { key: stored } }]
    // A check instead of a get, because a response with a large value is not kept for a retry.
    const { succeeded } = await this.#client.txn({ checks: [liveCheck(stored)], writes, otherwise: writes })
    return succeeded
  }

  /** @returns for Keyv 6 whether each entry existed, and for Keyv 5 whether all did */
  async deleteMany(keys: readonly string[]): Promise<boolean | boolean[]> {
    const existed = await mapKeys(keys, (key) => this.delete(key))
    return this.#isKeyv6 ? existed : existed.every(Boolean)
  }

  /** Deletes the entries of this namespace. Not atomic. */
  async clear(): Promise<void> {
    await this.#client.deleteRange({ prefix: this.#prefix })
  }

  async *iterator(): AsyncGenerator<[key: string, value: string], void, undefined> {
    const prefix = this.#prefix
    for await (const item of this.#client.scan({ prefix })) {
      const value = decodeValue(item.value)
      if (value !== undefined) yield [decodeText(item.key).slice(prefix.length), value]
    }
  }

  async disconnect(): Promise<void> {
    if (this.#ownsClient) this.#client.close()
  }

  /** Escaping keeps the namespace `a/b` out of the namespace `a`. */
  get #prefix(): string {
    return `keyv/${(this.namespace ?? '').replaceAll(/[%/]/g, encodeURIComponent)}/`
  }
}

async function mapKeys<Item, Result>(items: readonly Item[], call: (item: Item) => Promise<Result>): Promise<Result[]> {
  const results: Result[] = []
  await inParallel(items.entries(), Math.min(items.length, CONCURRENT_KEYS_MAX), async ([at, item]) => {
    results[at] = await call(item)
  })
  return results
}
