/** The data of the suite `disk`, and the record of what each key must hold. */
import { KvError } from '@base-kv/base'
import { KEY_BYTES, keyOf, noise } from '../fill-load.ts'

/** etcd keeps an index of all keys in memory. With smaller values, that index would take most of the memory limit. */
const VALUE_BYTES = 4_096
export const PAIR_BYTES = KEY_BYTES + VALUE_BYTES

/**
 * The version, then random bytes that follow from the key and the version. Their offset comes from the end of the key, so
 * that neighbouring keys have unrelated values and a table's blocks do not compress.
 */
export function valueAt(key: Buffer, version = 0): Buffer {
  const from = (key.readUInt32BE(key.length - 4) + version * VALUE_BYTES) % (noise.length - VALUE_BYTES)
  const value = Buffer.from(noise.subarray(from, from + VALUE_BYTES))
  value.writeUInt32BE(version)
  return value
}

/** Every key starts at version 0. A key must have only one call in flight at a time. */
export class VersionedPairs {
  readonly count: number
  /** By key index: the version of the last write that was sent. */
  readonly #versions: Uint32Array
  /** The keys that had a failed write, which may be applied at any later time, or never. */
  readonly #uncertain = new Set<number>()

  constructor(count: number) {
    this.count = count
    this.#versions = new Uint32Array(count)
  }

  /** Passes the key's next value to `send`, which resolves to whether the write was acknowledged. */
  async write(index: number, send: (key: Buffer, value: Buffer) => Promise<boolean>): Promise<boolean> {
    const key = keyOf(index)
    const version = (this.#versions[index] as number) + 1
    this.#versions[index] = version
    const isAcknowledged = await send(key, valueAt(key, version))
    if (!isAcknowledged) this.#uncertain.add(index)
    return isAcknowledged
  }

  /** @throws KvError Corrupt if the value is missing, stale or altered */
  check(index: number, value: Buffer | undefined): void {
    const key = keyOf(index)
    const latest = this.#versions[index] as number
    const version = value?.length === VALUE_BYTES ? value.readUInt32BE() : Number.NaN
    const isAllowed = this.#uncertain.has(index) ? version <= latest : version === latest
    if (isAllowed && value?.equals(valueAt(key, version))) return
    throw new KvError('Corrupt', `key ${key.toString('hex')} does not hold version ${latest} of its value`)
  }
}
