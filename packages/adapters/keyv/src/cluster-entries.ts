/** The requests by which the store reads and writes its entries. Keys are those of the cluster. */
import { type SnapshotClient, decodeText, type KvError, type TxnWrite } from '@base-kv/client/internal'
import { liveCheck, liveValue, type StoredValue } from './stored-value.ts'

export type StoreClient = Pick<SnapshotClient, 'get' | 'put' | 'txn' | 'scan' | 'deleteRange' | 'close'>

export interface WriteOutcome {
  /** Whether the entry existed and had not expired. It is known only for a deletion, or if the caller asked for it. */
  readonly existed: boolean
  /** Why the value was not stored. The entry has been deleted instead. */
  readonly refusal?: KvError | undefined
}

/** A value that is too large or finds no space is refused, but a deletion is not. */
export const isRefusal = (thrown: unknown): thrown is KvError =>
  ['BadRequest', 'NoSpace'].includes((thrown as Partial<KvError> | undefined)?.code ?? '')

export class ClusterEntries {
  readonly #client: StoreClient

  constructor(client: StoreClient) {
    this.#client = client
  }

  async read(key: string): Promise<string | undefined> {
    return liveValue(decodeText(await this.#client.get(key)))
  }

  /**
   * Keyv hides the error of a set, so a refused value must not leave the one that it was to replace.
   * @param value undefined deletes the entry
   */
  async write(key: string, value: StoredValue | undefined, { checksExistence = false } = {}): Promise<WriteOutcome> {
    if (value === undefined) return this.#checkedWrite(key, { delete: { key } })
    const { text, ...lifetime } = value
    try {
      if (checksExistence) return await this.#checkedWrite(key, { put: { key, value: text, ...lifetime } })
      await this.#client.put(key, text, lifetime)
      return { existed: false }
    } catch (thrown) {
      if (!isRefusal(thrown)) throw thrown
      return { ...(await this.write(key, undefined)), refusal: thrown }
    }
  }

  async clear(prefix: string): Promise<void> {
    await this.#client.deleteRange({ prefix })
  }

  /** The keys are given without the prefix. */
  async *list(prefix: string): AsyncGenerator<[key: string, value: string], void, undefined> {
    for await (const item of this.#client.scan({ prefix })) {
      const value = liveValue(decodeText(item.value))
      if (value !== undefined) yield [decodeText(item.key).slice(prefix.length), value]
    }
  }

  /** Uses a check instead of a get, because a response with a large value is not kept for a retry. */
  async #checkedWrite(key: string, write: TxnWrite): Promise<WriteOutcome> {
    const { succeeded } = await this.#client.txn({ checks: [liveCheck(key)], writes: [write], otherwise: [write] })
    return { existed: succeeded }
  }
}
