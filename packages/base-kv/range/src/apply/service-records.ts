/** A service's records in the key space `local`, prefixed to keep them apart from the request table. */
import { keyBytes, type Pair, type RangeData } from '@base-kv/storage'
import type { ServiceRecords } from './coprocessor.ts'

const PREFIX = 's'

type RecordSpace = Pick<RangeData, 'get' | 'put' | 'putLate' | 'delete'>

/** `beforeWrite` runs before each change. */
export function serviceRecords(data: () => RecordSpace, beforeWrite: () => void): ServiceRecords {
  const writable = (): RecordSpace => {
    beforeWrite()
    return data()
  }
  return {
    get: (name) => data().get('local', PREFIX + name),
    put: (name, value) => writable().put('local', PREFIX + name, value),
    putLate: (name, value) => writable().putLate('local', PREFIX + name, value),
    delete: (name) => writable().delete('local', PREFIX + name),
  }
}

/** Records that belong to no running range: those of a split's right half, or of a backup. */
export class DetachedRecords implements ServiceRecords {
  readonly #values = new Map<string, { encode(): Uint8Array }>()

  /** Takes the service's records from the pairs of a `local` key space. */
  constructor(local: Iterable<Pair> = []) {
    for (const [key, value] of local) {
      const name = Buffer.from(key).toString('latin1')
      if (name.startsWith(PREFIX)) this.put(name.slice(PREFIX.length), value)
    }
  }

  get(name: string): Uint8Array | undefined {
    return this.#values.get(name)?.encode()
  }

  put(name: string, value: Uint8Array): void {
    this.#values.set(name, { encode: () => value })
  }

  putLate(name: string, value: { encode(): Uint8Array }): void {
    this.#values.set(name, value)
  }

  delete(name: string): void {
    this.#values.delete(name)
  }

  /** As pairs of a `local` key space. */
  pairs(): Pair[] {
    return Array.from(this.#values, ([name, value]) => [keyBytes(PREFIX + name), value.encode()])
  }
}
