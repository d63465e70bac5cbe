/**
 * Operator overrides, stored in last-writer-wins registers on every node. A write is acknowledged once it is on two
 * disks, so that it survives the loss of the node that accepted it. Gossip gives no acknowledgement, so the write is
 * also sent to a few live members. Each replies with its own registers, which may be newer.
 */
import { type HostId, KvError, sameBytes } from '@base-kv/base'
import type { Replicator } from '@base-kv/crdt'
import type { Member } from '@base-kv/swim'
import type { OverridesFile } from './overrides-file.ts'

/** `overtaken`: a newer write won. `notSpread`: it is in effect here, but only one disk is known to have it. */
export type OverrideOutcome = 'accepted' | 'overtaken' | 'notSpread'

/** Members contacted in parallel. Some may hang. */
const ASKED_MAX = 5
const DISKS = 2

export interface OverridesDeps {
  readonly replicator: Replicator
  readonly file: OverridesFile | undefined
  /** The members, starting with this node. */
  members(): readonly Member[]
  /** Sends a CRDT message to a member. Resolves with its reply, or undefined on a timeout. */
  ask(address: string, message: Uint8Array): Promise<Uint8Array | undefined>
  /** Merges a member's CRDT message. */
  merge(from: HostId, message: Uint8Array): void
  /** Sends the resulting output and notifies listeners. */
  flushOutput(): void
}

export class Overrides {
  readonly #deps: OverridesDeps

  constructor(deps: OverridesDeps) {
    this.#deps = deps
  }

  /**
   * An empty value removes an override.
   * @throws KvError NoSpace if there are too many keys, OutcomeUnknown if no disk is known to have them
   */
  async choose(overrides: ReadonlyMap<string, Uint8Array>): Promise<OverrideOutcome> {
    const { replicator, members, flushOutput } = this.#deps
    for (const [key, value] of overrides) {
      if (replicator.writeRegister(key, value)) continue
      throw new KvError('NoSpace', 'too many overrides are stored', {
        hint: 'removed overrides count too; a backup and restore drops them, see docs/limits.md',
      })
    }
    flushOutput()
    const others = members().slice(1)
    const isAlone = others.every(({ state }) => state === 'left')
    const local = this.#persist()
    let disks = await countDisks([local, ...this.#replicate(others)])
    // Where all disks are slow, the other members complete their writes with this one, after the first calls time out.
    if (disks < DISKS) disks = await countDisks([local, ...this.#replicate(others)])
    if (disks === 0) {
      throw new KvError('OutcomeUnknown', 'the change is in effect on this node, but could not be written to disk', {
        hint: "check the node's disk and log, then repeat the command",
      })
    }
    const holds = [...overrides].every(([key, value]) => {
      const held = replicator.registers.get(key)?.value
      return held !== undefined && sameBytes(held, value)
    })
    return !holds ? 'overtaken' : isAlone || disks >= DISKS ? 'accepted' : 'notSpread'
  }

  /**
   * Merges and persists another member's overrides.
   * @returns all local registers; null if the write failed
   */
  async receive(from: HostId, message: Uint8Array): Promise<Uint8Array | null> {
    const { replicator, merge, flushOutput } = this.#deps
    merge(from, message)
    flushOutput()
    return (await this.#persist()) ? replicator.registersMessage() : null
  }

  /** For each member that is asked: whether it has persisted the registers. */
  #replicate(others: readonly Member[]): Promise<boolean>[] {
    const { replicator, ask, merge, flushOutput } = this.#deps
    const message = replicator.registersMessage()
    const live = ['alive', 'suspect'].flatMap((state) => others.filter((other) => other.state === state))
    return live.slice(0, ASKED_MAX).map(async ({ host, address }) => {
      const answer = await ask(address, message)
      if (!answer) return false
      merge(host, answer)
      flushOutput()
      return true
    })
  }

  async #persist(): Promise<boolean> {
    return (await this.#deps.file?.flush(this.#deps.replicator.registers)) ?? true
  }
}

/** Waits until enough writes have succeeded or all have ended. Any disk may hang, the local one too. */
async function countDisks(writes: readonly Promise<boolean>[]): Promise<number> {
  const pending = new Set(writes.map((one) => one.catch(() => false)))
  let disks = 0
  while (disks < DISKS && pending.size > 0) {
    const [first, isWritten] = await Promise.race(Array.from(pending, async (one) => [one, await one] as const))
    pending.delete(first)
    disks += Number(isWritten)
  }
  return disks
}
