/** Deletes overdue keys through the log. A command names their versions, so a key that was renewed or written meanwhile stays. */
import { v1 } from '@base-kv/protocol'
import type { ExpiryEntry } from '@base-kv/storage'
import { byRange, type Caller, retryLater } from '../caller.ts'
import { KvCommand } from '../kv-commands.ts'
import { keyAtToWire } from '../state/entry.ts'

const KEYS_PER_COMMAND = 128
/** Every replica reads the values that a range deletes at once, while the range's other writes wait. */
const BYTES_AT_ONCE = 4 * 1024 * 1024
/** Overdue keys that wait for their locks at once. Further ones are examined again. */
const AWAITED_MAX = 256

export class ExpireCommands {
  readonly #caller: Caller
  readonly #awaited = new Set<string>()
  /** The commands in flight, by key. The sweeper and any number of readers may find the same overdue key. */
  readonly #sent = new Map<string, { readonly version: number; readonly command: Promise<unknown> }>()

  constructor(caller: Caller) {
    this.#caller = caller
  }

  /**
   * Keys that are locked by then, or have moved to another range, may be skipped.
   * @throws KvError once all commands have ended, if one of them has failed
   */
  async delete(entries: readonly ExpiryEntry[]): Promise<void> {
    const groups = byRange(this.#caller, entries, ({ key }) => key)
    const results = await Promise.allSettled(groups.map((group) => this.#deleteInRange(group)))
    const failure = results.find((result) => result.status === 'rejected')
    if (failure) throw failure.reason
  }

  /** An expire command with one key waits for its locks like any write, so that transactions cannot starve it. */
  async deleteWhenUnlocked(entry: ExpiryEntry): Promise<void> {
    if (this.#awaited.size >= AWAITED_MAX || this.#awaited.has(entry.key)) return
    this.#awaited.add(entry.key)
    await this.#send([entry]).catch(retryLater)
    this.#awaited.delete(entry.key)
  }

  async #deleteInRange(entries: ExpiryEntry[]): Promise<void> {
    while (entries.length > 0) {
      let bytes = 0
      const last = entries.findIndex(({ valueBytes }) => (bytes += valueBytes) >= BYTES_AT_ONCE)
      const round = entries.splice(0, last < 0 ? entries.length : last + 1)
      await this.#deleteOnce(round)
    }
  }

  async #deleteOnce(entries: readonly ExpiryEntry[]): Promise<void> {
    const commands = new Set<Promise<unknown>>()
    const unsent: ExpiryEntry[] = []
    for (const entry of entries) {
      const sent = this.#sent.get(entry.key)
      if (sent?.version === entry.version) commands.add(sent.command)
      else unsent.push(entry)
    }
    while (unsent.length > 0) {
      const some = unsent.splice(0, KEYS_PER_COMMAND)
      const command = this.#send(some).finally(() => some.forEach(({ key }) => this.#sent.delete(key)))
      for (const { key, version } of some) this.#sent.set(key, { version, command })
      commands.add(command)
    }
    await Promise.all(commands)
  }

  #send(entries: readonly ExpiryEntry[]): Promise<unknown> {
    const keys = entries.map(({ key, version }) => keyAtToWire({ key, revision: version }))
    return this.#caller.write(entries[0]?.key ?? '', KvCommand.expire, v1.RemoveRequest.encode({ keys }).finish())
  }
}
