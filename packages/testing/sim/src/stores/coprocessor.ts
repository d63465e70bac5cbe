import { contains, type KvError } from '@base-kv/base'
import { KvCoprocessor, type KvRuntime } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import type { RangeWriter } from '@base-kv/range'

/** Appends to a key's value. */
export const APPEND = 100

/** kv.store with an append command, whose result shows every application and their order. */
export class AppendingCoprocessor extends KvCoprocessor {
  constructor(runtime: KvRuntime) {
    super({ valueBytesMax: 1024 * 1024 }, runtime)
  }

  override check(kind: number, body: Uint8Array): KvError | null {
    return kind === APPEND ? null : super.check(kind, body)
  }

  override mayRead(kind: number): boolean {
    return kind === APPEND || super.mayRead(kind)
  }

  override rehearse(kind: number, body: Uint8Array, state: RangeWriter): void {
    if (kind === APPEND) state.get(v1.PutRequest.decode(body).key)
    else super.rehearse(kind, body, state)
  }

  override mutate(kind: number, body: Uint8Array, state: RangeWriter): Uint8Array | KvError {
    if (kind !== APPEND) return super.mutate(kind, body, state)
    const { key, value } = v1.PutRequest.decode(body)
    // The base class rejects a key outside the range.
    if (!contains(state.boundary, key)) return super.mutate(1, body, state)
    const before = state.get(key) ?? new Uint8Array(0)
    state.put(key, Buffer.concat([before, value]))
    return Buffer.from(String(before.length))
  }
}
