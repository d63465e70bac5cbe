/**
 * A test service whose records are two pairs, `ID/a` and `ID/b`, that have equal values and must never be split apart.
 * It uses the whole coprocessor contract and records the calls that it receives.
 */
import { type Boundary, contains, KvError } from '@base-kv/base'
import type { Committed, Coprocessor, RangeReader, RangeWriter, ResetOccasion, ResetRange } from '@base-kv/range'

export const SET = 1
export const SET_REFUSED = 2
export const GET = 1

export interface Call {
  readonly what: ResetOccasion | 'hook' | 'answer' | 'close'
  readonly id?: string
  /** What the record held when the hook ran. */
  readonly seen?: string
  readonly committed?: Committed
  readonly start?: string
  readonly end?: string
}

const text = (bytes: Uint8Array | null | undefined): string => Buffer.from(bytes ?? []).toString()
export const setCommand = (id: string, value: string): Uint8Array => Buffer.from(`${id}=${value}`)

export class Records implements Coprocessor {
  readonly calls: Call[]
  #range: ResetRange | null = null
  /** Derived in-memory state: the IDs of the records. */
  readonly #ids = new Set<string>()

  constructor(calls: Call[]) {
    this.calls = calls
  }

  reset(boundary: Boundary, range: ResetRange): void {
    this.calls.push({ what: range.occasion, start: text(boundary.start), end: text(boundary.end) })
    this.#range = range
    this.#ids.clear()
    void this.#count(range)
  }

  check(_kind: number, body: Uint8Array): KvError | null {
    return text(body).includes('=') ? null : new KvError('BadRequest', 'no record')
  }

  mutate(kind: number, body: Uint8Array, state: RangeWriter): Uint8Array | KvError {
    const [id = '', value = ''] = text(body).split('=')
    if (!contains(state.boundary, Buffer.from(`${id}/a`))) return new KvError('BadVersion', 'not here')
    state.afterCommit((committed) => {
      this.calls.push({ what: 'hook', id, committed, seen: text(this.#range?.state.get(Buffer.from(`${id}/b`))) })
      this.#ids.add(id)
      this.#range?.publish(Buffer.from(String(this.#ids.size)))
    })
    if (kind === SET_REFUSED) return new KvError('BadRequest', 'refused')
    for (const part of ['a', 'b']) state.put(Buffer.from(`${id}/${part}`), Buffer.from(value))
    return Buffer.from('done')
  }

  query(_kind: number, body: Uint8Array, state: RangeReader): Uint8Array {
    const [a, b] = ['a', 'b'].map((part) => state.get(Buffer.from(`${text(body)}/${part}`)))
    return Buffer.from(`${text(a)},${text(b)}`)
  }

  /** Splits before the record. */
  toSplitKey(key: Uint8Array): Uint8Array | null {
    const slash = text(key).indexOf('/')
    return slash < 0 ? key : key.subarray(0, slash)
  }

  close(): void {
    this.calls.push({ what: 'close' })
  }

  /** Models a service with more records than one Ready cycle can load. */
  async #count(range: ResetRange): Promise<void> {
    await using view = range.state.readView()
    await using pairs = view.scan('user', { start: null, end: null })
    const found: string[] = []
    for (let page = await pairs.next(); page.length > 0; page = await pairs.next()) {
      for (const [key] of page) found.push(text(key).split('/')[0] ?? '')
    }
    if (this.#range !== range) return
    for (const id of found) this.#ids.add(id)
    range.publish(Buffer.from(String(this.#ids.size)))
  }
}
