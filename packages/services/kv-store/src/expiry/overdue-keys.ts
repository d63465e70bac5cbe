/** While expiry is behind, makes the requests at one replica wait until the overdue keys that they read are deleted. */
import { KvError } from '@base-kv/base'
import { whenLoaded } from '@base-kv/range'
import { Blocked, IdleAnswer } from '@base-kv/server'
import { entryOf, type ExpiryEntry, type Key, keyText, type Pair } from '@base-kv/storage'
import type { Command } from '../commands/command.ts'
import { KvCommand } from '../kv-commands.ts'
import type { ExpiringReplica } from '../led-range.ts'
import { holds } from '../spans.ts'
import { readMeta } from '../state/entry.ts'
import type { Expirer } from './expirer.ts'

export interface OverdueKeysDeps {
  /** null until the node has started. */
  readonly expirer: Expirer | null
  /** Has the gateway try its blocked commands again. */
  locksReleased(): void
}

/** Null if there is nothing to wait for. The promise can reject with a KvError. */
type Deleting = Promise<void> | null

export class OverdueKeys {
  readonly #replica: ExpiringReplica
  readonly #deps: OverdueKeysDeps
  /** By the bodies of commands, which the gateway proposes again unchanged. */
  readonly #checks = new WeakMap<Uint8Array, 'running' | 'done'>()

  constructor(replica: ExpiringReplica, deps: OverdueKeysDeps) {
    this.#replica = replica
    this.#deps = deps
  }

  /** False while the sweeper keeps up. The methods then do nothing. */
  get mayExist(): boolean {
    return this.#replica.state.mayExpire && this.#deps.expirer?.isBehind === true
  }

  deletePairs(pairs: readonly Pair[]): Deleting {
    return this.mayExist ? this.#delete(expiring(pairs)) : null
  }

  /** @throws KvError Corrupt */
  deleteKeys(keys: readonly Key[], which: 'all' | 'withTtl' = 'all'): Deleting {
    if (!this.mayExist) return null
    const { reader, span } = this.#replica
    const own = keys.map(keyText).filter((key) => holds(span, key))
    const deleting = whenLoaded(reader, own, () => {
      const entries = own.flatMap((key) => {
        const stored = readMeta(reader, key)
        return (stored && entryOf(key, stored)) ?? []
      })
      return this.#delete(which === 'all' ? entries : entries.filter(({ lease }) => !lease))
    })
    return deleting as Deleting
  }

  /** Refuses a command until the overdue keys that it reads are deleted. Apply therefore needs no clock. */
  refusal(command: Command, body: Uint8Array): KvError | null {
    if (!command.readKeys || command.kind === KvCommand.expire || !this.mayExist) return null
    if (!this.#checks.has(body)) this.#check(command.readKeys(body), body)
    return this.#checks.get(body) === 'running' ? new Blocked('expired keys are being deleted first') : null
  }

  #check(keys: readonly Key[], body: Uint8Array): void {
    let deleting: Deleting = null
    try {
      deleting = this.deleteKeys(keys)
    } catch (thrown) {
      // Applying the command finds the corruption again, and has the replica replaced.
      if (!(thrown instanceof KvError)) throw thrown
    }
    if (!deleting) return
    this.#checks.set(body, 'running')
    void deleting
      .then(
        () => this.#checks.set(body, 'done'),
        (thrown: unknown) => (isCorrupt(thrown) ? this.#checks.set(body, 'done') : this.#checks.delete(body)),
      )
      .finally(() => this.#deps.locksReleased())
  }

  /** The read waits for the log and not for the disk, so read admission does not count it. */
  #delete(entries: readonly ExpiryEntry[]): Deleting {
    const deleting = this.#deps.expirer?.deleteOverdue(entries)
    return deleting ? IdleAnswer.resolve(deleting) : null
  }
}

const isCorrupt = (thrown: unknown): boolean => thrown instanceof KvError && thrown.code === 'Corrupt'

/** The pairs that have a lifetime, with their revisions. */
export const expiring = (pairs: readonly Pair[]): (ExpiryEntry & { readonly revision: number })[] =>
  pairs.flatMap(([key, value, meta]) => {
    const entry = meta && entryOf(keyText(key), { ...meta, value })
    return entry ? { ...entry, revision: meta.revision } : []
  })
