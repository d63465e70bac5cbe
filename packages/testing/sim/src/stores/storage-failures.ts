/** Makes the storage calls of one machine fail, once or until the disk is repaired. Writes to a database fail in database.ts. */
import { KvError } from '@base-kv/base'

/** The calls that read a database. */
export const readCalls = ['get', 'entries', 'readView', 'viewGet', 'scan'] as const
export const storageCalls = [
  ...readCalls,
  'compactRange',
  'approximateSize',
  'checkFiles',
  'close',
  'saveIdentity',
  'readFile',
  'writeFile',
] as const
export type StorageCall = (typeof storageCalls)[number]

/** The process that made a failing call. */
interface Caller {
  exit(error: KvError): void
}

/** Unlike any other exception, it may go uncaught. Its process then exits, as a real one does. */
class InjectedFailure extends KvError {
  readonly #caller: Caller

  constructor(call: StorageCall, caller: Caller) {
    super('StorageFailed', `the simulated disk says EIO to ${call}`, { cause: new Error('EIO') })
    this.#caller = caller
  }

  exit(): void {
    this.#caller.exit(this)
  }
}

/**
 * If an injected failure caused `thrown`, ends the process that it hit.
 * @returns whether it did
 */
export function exitIfInjected(thrown: unknown): boolean {
  if (thrown instanceof InjectedFailure) thrown.exit()
  return thrown instanceof InjectedFailure || (thrown instanceof Error && exitIfInjected(thrown.cause))
}

export class StorageFailures {
  /** By call: how many more succeed before one fails. */
  readonly #once = new Map<StorageCall, number>()
  readonly #permanent = new Set<StorageCall>()

  get hasPermanent(): boolean {
    return this.#permanent.size > 0
  }

  failOnce(call: StorageCall, afterCalls = 0): void {
    this.#once.set(call, afterCalls)
  }

  failPermanently(calls: readonly StorageCall[]): void {
    for (const call of calls) this.#permanent.add(call)
  }

  /** Cancels the single failures that have not happened yet. */
  disarm(): void {
    this.#once.clear()
  }

  repair(): void {
    this.#permanent.clear()
  }

  /** @returns the error with which this call fails, or null */
  take(call: StorageCall, caller: Caller): KvError | null {
    const left = this.#once.get(call)
    if (left === 0) this.#once.delete(call)
    else if (left !== undefined) this.#once.set(call, left - 1)
    return left === 0 || this.#permanent.has(call) ? new InjectedFailure(call, caller) : null
  }
}
