/**
 * Last-writer-wins registers that any host may write. Writes are ordered by edit count, then HLC timestamp, then host
 * ID, so a write that has seen the latest value wins regardless of clock skew. A register is cleared with an empty
 * value and never deleted, so a stale disk or node cannot revive an old value.
 */
import type { HostId } from '@base-kv/base'

export const REGISTERS_MAX = 1_024
/** Higher edit counts are malformed: they would leave no room for further edits. */
export const EDITS_MAX = 0x7fff_ffff

export interface Register {
  /** One more than the edit count that the writer had seen. */
  readonly edit: number
  readonly stamp: bigint
  readonly host: HostId
  /** Empty if cleared. */
  readonly value: Uint8Array
}

export class Registers {
  // Invariant: at most REGISTERS_MAX.
  readonly #registers = new Map<string, Register>()

  get(key: string): Register | undefined {
    return this.#registers.get(key)
  }

  get entries(): Iterable<readonly [key: string, register: Register]> {
    return this.#registers
  }

  /** @returns whether the write won; false also if it would exceed REGISTERS_MAX */
  join(key: string, register: Register): boolean {
    const known = this.#registers.get(key)
    if (known && compareRegisters(register, known) <= 0) return false
    if (!known && this.#registers.size >= REGISTERS_MAX) return false
    this.#registers.set(key, register)
    return true
  }
}

function compareRegisters(a: Register, b: Register): number {
  if (a.edit !== b.edit) return a.edit - b.edit
  if (a.stamp !== b.stamp) return a.stamp < b.stamp ? -1 : 1
  if (a.host !== b.host) return a.host < b.host ? -1 : 1
  // Only a faulty writer produces a tie. Break it by value, so that replicas still converge.
  return compareBytes(a.value, b.value)
}

function compareBytes(a: Uint8Array, b: Uint8Array): number {
  if (a.length !== b.length) return a.length - b.length
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return (a[i] as number) - (b[i] as number)
  return 0
}
