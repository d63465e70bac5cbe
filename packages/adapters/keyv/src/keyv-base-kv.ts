/**
 * The adapter implements the contract of Keyv 5, in which a write has a relative TTL. Keyv 6 wraps such an adapter, and
 * leaves namespaces to it only if it has `namespace` and all of the methods below, declared as `async`.
 *
 * Keyv's type `KeyvStoreAdapter` declares other results for four methods than this class has. Each of them has an overload
 * that takes `never`: it satisfies that type, but no call selects it, and an override with this class's signature still compiles.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import { EventEmitter } from 'node:events'
import { KvError } from '@base-kv/base'
import { type ClientOptions, openClient } from '@base-kv/client/internal'
import { CallOrder } from './call-order.ts'
import { ClusterEntries, type StoreClient, type WriteOutcome } from './cluster-entries.ts'
import { encodeValue, type StoredValue } from './stored-value.ts'

interface NewEntry {
  readonly key: string
  readonly value: unknown
  /** In milliseconds. */
  readonly ttl?: number | undefined
}

/** Where a call belongs. A batch keeps its scope, even if a clear or another namespace follows before it has started all keys. */
interface Scope {
  readonly order: CallOrder
  readonly prefix: string
}

interface BatchStep extends Scope {
  readonly key: string
  /** A subclass's override can still make calls after the end, and those are single calls. */
  isEnded: boolean
}

const sharedStoreError = (): KvError =>
  new KvError('BadConfig', 'another Keyv instance uses this store, and their entries would mix', {
    hint: 'give each Keyv instance its own KeyvBaseKv; the stores can share one client',
  })

/**
 * A store for Keyv 4, 5 or 6. Give each Keyv instance a store of its own; stores can share a client.
 * A store's calls on one key, and its calls of `clear`, take effect in the order in which they were made.
 */
export class KeyvBaseKv extends EventEmitter {
  /** Keyv 4 and 5 offer `iterator` only for a fixed list of dialects, and they search `url` for any dialect that they do not know. */
  readonly opts: Record<string, unknown> = { dialect: 'redis', url: 'base-kv://' }
  readonly #ownClient: StoreClient | undefined
  readonly #entries: ClusterEntries
  #order: CallOrder
  /** The key that a call with many keys is working on. It reaches each key through a method that a subclass may override. */
  readonly #steps = new AsyncLocalStorage<BatchStep>()
  #isKeyv6 = false
  #namespace: string | undefined
  /** Whether a Keyv instance has taken this store. */
  #isTaken = false
  /** Whether a further instance has taken it too. One instance may change its namespace, as Cacheable does, but two may not. */
  #isShared = false

  /**
   * @param client client options, or an open client, which `disconnect` then leaves open
   * @throws KvError BadConfig
   */
  constructor(client: ClientOptions | StoreClient) {
    super()
    const isOpen = typeof client === 'object' && client !== null && 'txn' in client
    this.#entries = new ClusterEntries(isOpen ? client : (this.#ownClient = openClient(client)))
    this.#order = new CallOrder(this.#entries)
  }

  /** Keyv sets it. */
  get namespace(): string | undefined {
    return this.#namespace
  }

  /**
   * Keyv does not say which instance makes a call, so a store cannot keep two namespaces apart.
   * @throws KvError BadConfig if the namespace of another Keyv instance would change
   */
  set namespace(namespace: string | undefined) {
    if (this.#isShared && namespace !== this.#namespace) throw sharedStoreError()
    this.#namespace = namespace
    this.#isTaken = true
  }

  /**
   * Only Keyv 6 asks for this, once for each instance. That tells `deleteMany` which result is expected.
   * @throws KvError BadConfig for a second instance, which would adopt the namespace of the first without setting it
   */
  get capabilities(): undefined {
    if (this.#isKeyv6 && this.#isTaken && this.#namespace !== undefined) throw sharedStoreError()
    this.#isKeyv6 = true
    return undefined
  }

  /**
   * The store emits no events, because each call throws its own error, but Keyv 6's type asks for an emitter. Each Keyv instance calls this method once, before it sets the
   * namespace. Keyv 6 sets none by default.
   */
  override on(_event: string | symbol, _listener: (...values: never[]) => void): this {
    this.#isShared ||= this.#isTaken
    this.#isTaken ||= this.#isKeyv6
    return this
  }

  get<Result>(key: never): Promise<Result>
  get(key: string): Promise<string | undefined>
  async get(key: string): Promise<string | undefined> {
    const { order, prefix } = this.#enter(key)
    return order.read(prefix + key)
  }

  getMany<Result>(keys: never): Promise<Result>
  getMany(keys: readonly string[]): Promise<(string | undefined)[]>
  async getMany(keys: readonly string[]): Promise<(string | undefined)[]> {
    return this.#forEach(keys, (key) => this.get(key))
  }

  async has(key: string): Promise<boolean> {
    return (await this.get(key)) !== undefined
  }

  async hasMany(keys: readonly string[]): Promise<boolean[]> {
    return this.#forEach(keys, (key) => this.has(key))
  }

  /** @throws KvError; after BadRequest or NoSpace, the entry has been deleted */
  async set(key: string, value: unknown, ttlMs?: number): Promise<boolean> {
    let stored: StoredValue
    try {
      stored = encodeValue(value, ttlMs)
    } catch (thrown) {
      await this.#write(key, undefined)
      throw thrown
    }
    const { refusal } = await this.#write(key, stored)
    if (refusal) throw refusal
    return true
  }

  setMany<Result>(entries: never): Promise<Result>
  /** Not atomic. If a value is refused, its entry is deleted, and the others are stored before the call throws. */
  setMany(entries: readonly NewEntry[]): Promise<boolean[]>
  async setMany(entries: readonly NewEntry[]): Promise<boolean[]> {
    const [values, ttls] = [entries.map(({ value }) => value), entries.map(({ ttl }) => ttl)]
    await this.#forEach(
      entries.map(({ key }) => key),
      (key, index) => this.set(key, values[index], ttls[index]),
      (index) => (typeof values[index] === 'string' ? values[index].length : 0),
    )
    return values.map(() => true)
  }

  /** @returns whether the entry existed and had not expired */
  async delete(key: string): Promise<boolean> {
    return (await this.#write(key, undefined)).existed
  }

  deleteMany<Result>(keys: never): Promise<Result>
  /** @returns for Keyv 6 whether each entry existed, and for earlier versions whether all did */
  deleteMany(keys: readonly string[]): Promise<boolean | boolean[]>
  async deleteMany(keys: readonly string[]): Promise<boolean | boolean[]> {
    const existed = await this.#forEach(keys, (key) => this.delete(key))
    return this.#isKeyv6 ? existed : existed.every(Boolean)
  }

  /** Deletes the entries of this namespace. Not atomic. */
  async clear(): Promise<void> {
    const { done, next } = this.#order.clear(this.#prefix)
    this.#order = next
    await done
  }

  async *iterator(): AsyncGenerator<[key: string, value: string], void, undefined> {
    const prefix = this.#prefix
    await this.#order.writesEnded()
    yield* this.#entries.list(prefix)
  }

  /** Waits for the earlier calls. */
  async disconnect(): Promise<void> {
    await this.#order.allEnded()
    this.#ownClient?.close()
  }

  /** @param value undefined deletes the entry */
  #write(key: string, value: StoredValue | undefined): Promise<WriteOutcome> {
    const { order, prefix } = this.#enter(key)
    return order.write(prefix + key, value)
  }

  /** Lets the earlier calls on a key take their places in the order. */
  #enter(key: string): Scope {
    const step = this.#step
    const scope = step ?? this.#scope
    if (step?.key !== key) scope.order.batches.startAll(key)
    return scope
  }

  #forEach<Result>(
    given: readonly string[],
    call: (key: string, index: number) => Promise<Result>,
    charactersOf: (index: number) => number = () => 0,
  ): Promise<Result[]> {
    const outer = this.#step
    const { order, prefix } = outer ?? this.#scope
    const keys = [...given]
    const callOne = async (index: number): Promise<Result> => {
      const step: BatchStep = { order, prefix, key: keys[index] as string, isEnded: false }
      try {
        return await this.#steps.run(step, call, step.key, index)
      } finally {
        step.isEnded = true
      }
    }
    return order.batches.run({ keys, call: callOne, charactersOf, isNested: outer !== undefined })
  }

  get #step(): BatchStep | undefined {
    const step = this.#steps.getStore()
    return step?.isEnded ? undefined : step
  }

  get #scope(): Scope {
    return { order: this.#order, prefix: this.#prefix }
  }

  /** Escaping keeps the namespace `a/b` out of the namespace `a`. */
  get #prefix(): string {
    return `keyv/${(this.namespace ?? '').replaceAll(/[%/]/g, encodeURIComponent)}/`
  }
}
