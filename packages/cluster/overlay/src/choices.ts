/**
 * Operators' choices: registers that every node holds, the newest write of each wins everywhere. A choice is acknowledged
 * only once it lies on two disks, so that it outlives the node that took it. Gossip alone would carry it to all others as
 * well, but nobody would tell when; so the first of a few live members that has written it down says so, along with what
 * it holds: perhaps something newer.
 */
import { type HostId, KvError, sameBytes } from '@base-kv/base'
import type { Replicator } from '@base-kv/crdt'
import type { Member } from '@base-kv/swim'
import type { ProposalsFile } from './proposals-file.ts'

/** `overtaken`: something newer holds. `notSpread`: it holds here, and may or may not reach the others. */
export type ChoiceOutcome = 'accepted' | 'overtaken' | 'notSpread'

/** Asked at once; one answer is enough, and some may hang. */
const ASKED_MAX = 5

export interface ChoicesDeps {
  readonly replicator: Replicator
  readonly file: ProposalsFile | undefined
  /** This one first. */
  members(): readonly Member[]
  /** Hands a message of the maps to a member, and resolves with what it says; undefined: nothing in time. */
  ask(address: string, message: Uint8Array): Promise<Uint8Array | undefined>
  /** Takes a message of a member in. */
  hear(from: HostId, message: Uint8Array): void
  /** Lets out what came of all this. */
  carry(): void
}

export class Choices {
  readonly #deps: ChoicesDeps

  constructor(deps: ChoicesDeps) {
    this.#deps = deps
  }

  /** An empty value takes one back. @throws KvError NoSpace when there are too many keys */
  async choose(choices: ReadonlyMap<string, Uint8Array>): Promise<ChoiceOutcome> {
    const { replicator, members, carry } = this.#deps
    for (const [key, value] of choices) {
      if (replicator.writeRegister(key, value)) continue
      throw new KvError('NoSpace', 'too many overrides are stored', {
        hint: 'removed overrides count too; a backup and restore drops them, see docs/limits.md',
      })
    }
    carry()
    const others = members().slice(1)
    const isAlone = others.every(({ state }) => state === 'left')
    const [isSpread] = await Promise.all([isAlone || this.#spread(others), this.#keep()])
    const holds = [...choices].every(([key, value]) => {
      const held = replicator.registers.get(key)?.value
      return held !== undefined && sameBytes(held, value)
    })
    return !holds ? 'overtaken' : isSpread ? 'accepted' : 'notSpread'
  }

  /** Another member's choices. @returns all that hold here, once they are on the disk */
  async heard(from: HostId, message: Uint8Array): Promise<Uint8Array> {
    const { replicator, hear, carry } = this.#deps
    hear(from, message)
    carry()
    await this.#keep()
    return replicator.registersMessage()
  }

  /** Resolves with whether another member has them on its disk. */
  async #spread(others: readonly Member[]): Promise<boolean> {
    const { replicator, ask, hear, carry } = this.#deps
    const message = replicator.registersMessage()
    const live = ['alive', 'suspect'].flatMap((state) => others.filter((other) => other.state === state))
    const answers = live.slice(0, ASKED_MAX).map(async ({ host, address }) => {
      const answer = await ask(address, message)
      if (!answer) throw new KvError('TryLater', `${address} did not answer`)
      hear(host, answer)
      carry()
    })
    return Promise.any(answers).then(
      () => true,
      () => false,
    )
  }

  async #keep(): Promise<void> {
    await this.#deps.file?.flush(this.#deps.replicator.registers)
  }
}
