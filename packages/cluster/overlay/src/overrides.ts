/**
 * Operator overrides, stored in last-writer-wins registers on every node. A write is acknowledged once it is on two
 * disks, so that it survives the loss of the node that accepted it. Gossip gives no acknowledgement, so the write is
 * also sent to a few live members. Each replies with its own registers, which may be newer.
 */
import { type HostId, KvError, sameBytes } from '@base-kv/base'
import type { Replicator } from '@base-kv/crdt'
import type { Member } from '@base-kv/swim'
import type { OverridesFile } from './overrides-file.ts'

/** `overtaken`: a newer write won. `notSpread`: it is in effect here, but no other member acknowledged it. */
export type OverrideOutcome = 'accepted' | 'overtaken' | 'notSpread'

/** Members contacted in parallel. One reply is enough, and some may hang. */
const ASKED_MAX = 5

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

  /** An empty value removes an override. @throws KvError NoSpace if there are too many keys */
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
    const [isSpread] = await Promise.all([isAlone || this.#replicate(others), this.#persist()])
    const holds = [...overrides].every(([key, value]) => {
      const held = replicator.registers.get(key)?.value
      return held !== undefined && sameBytes(held, value)
    })
    return !holds ? 'overtaken' : isSpread ? 'accepted' : 'notSpread'
  }

  /** Merges and persists another member's overrides. @returns all local registers */
  async receive(from: HostId, message: Uint8Array): Promise<Uint8Array> {
    const { replicator, merge, flushOutput } = this.#deps
    merge(from, message)
    flushOutput()
    await this.#persist()
    return replicator.registersMessage()
  }

  /** Resolves with whether another member has persisted the registers. */
  async #replicate(others: readonly Member[]): Promise<boolean> {
    const { replicator, ask, merge, flushOutput } = this.#deps
    const message = replicator.registersMessage()
    const live = ['alive', 'suspect'].flatMap((state) => others.filter((other) => other.state === state))
    const answers = live.slice(0, ASKED_MAX).map(async ({ host, address }) => {
      const answer = await ask(address, message)
      if (!answer) throw new KvError('TryLater', `${address} did not answer`)
      merge(host, answer)
      flushOutput()
    })
    return Promise.any(answers).then(
      () => true,
      () => false,
    )
  }

  async #persist(): Promise<void> {
    await this.#deps.file?.flush(this.#deps.replicator.registers)
  }
}
