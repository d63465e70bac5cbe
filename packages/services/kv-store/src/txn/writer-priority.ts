/**
 * Keeps cross-range transactions from starving a write. Their shared locks can overlap without end, so a write that
 * finds its key locked reserves it: the leader holds back new prepares on the key until the write is applied.
 * Reservations are not replicated, and affect only what the leader admits.
 */
import { commandOf } from '../commands/table.ts'
import { firstKey, KvCommand } from '../kv-commands.ts'
import { toKey } from '../spans.ts'
import type { TxnTable } from './txn-table.ts'
import { keysOf, type Txn, writtenKeys } from './txn.ts'

/** A parked write is tried at least every 50 ms, and renews its reservation for as long as the key is locked. */
const RESERVED_MS = 300
/** An overdue key is examined once a second. */
const RESERVED_FOR_EXPIRY_MS = 1_500
const RESERVATIONS_MAX = 4096

interface Reservation {
  readonly untilMs: number
  /** A prepare reserves a key only against readers: two prepares that write it would otherwise wait for each other. */
  readonly holdsWriters: boolean
}

export class WriterPriority {
  readonly #txns: TxnTable
  readonly #nowMs: () => number
  /** Least recently renewed first. */
  readonly #reserved = new Map<string, Reservation>()

  constructor(txns: TxnTable, nowMs: () => number) {
    this.#txns = txns
    this.#nowMs = nowMs
  }

  /** Reserves the keys that a valid command writes and that are locked. */
  reserveLocked(kind: number, body: Uint8Array): void {
    const txns = this.#txns
    if (!txns.hasLocks) return
    const holdsWriters = kind !== KvCommand.prepare
    const untilMs = this.#nowMs() + (kind === KvCommand.expire ? RESERVED_FOR_EXPIRY_MS : RESERVED_MS)
    for (const key of keysWrittenBy(kind, body)) {
      // Shared locks do not block a renewal.
      if (!(kind === KvCommand.renew ? txns.blocksRead(key) : txns.blocksWrite(key))) continue
      if (!holdsWriters && (txns.blocksRead(key) || this.#current(key)?.holdsWriters)) continue
      const laterMs = Math.max(untilMs, this.#reserved.get(key)?.untilMs ?? 0)
      this.#reserved.delete(key)
      this.#reserved.set(key, { untilMs: laterMs, holdsWriters })
    }
    for (const key of this.#reserved.keys()) {
      if (this.#reserved.size <= RESERVATIONS_MAX && this.#current(key)) return
      this.#reserved.delete(key)
    }
  }

  /** Ends the reservations on the keys of a command that was applied. @returns whether there were any */
  release(kind: number, body: Uint8Array): boolean {
    if (this.#reserved.size === 0) return false
    let isReleased = false
    for (const key of keysWrittenBy(kind, body)) {
      const isOwn = kind !== KvCommand.prepare || !this.#current(key)?.holdsWriters
      if (isOwn && this.#reserved.delete(key)) isReleased = true
    }
    return isReleased
  }

  /** Whether a prepare of `txn` should wait. */
  holdsBack(txn: Txn): boolean {
    if (this.#reserved.size === 0) return false
    const written = new Set(writtenKeys(txn))
    return keysOf(txn).some((key) => {
      const reservation = this.#current(key)
      return reservation !== undefined && (reservation.holdsWriters || !written.has(key))
    })
  }

  #current(key: string): Reservation | undefined {
    const reservation = this.#reserved.get(key)
    if (!reservation || reservation.untilMs > this.#nowMs()) return reservation
    this.#reserved.delete(key)
    return undefined
  }
}

function keysWrittenBy(kind: number, body: Uint8Array): string[] {
  if (kind !== KvCommand.renew)
    return commandOf(kind)
      .writes(body)
      .map(({ key }) => key)
  const key = firstKey(body)
  return key instanceof Error ? [] : [toKey(key)]
}
