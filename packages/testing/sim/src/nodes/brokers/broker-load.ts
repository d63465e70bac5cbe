/**
 * Checks the MQTT services against simple reference models. Each tenant has one sequential user, so its expected state is
 * known exactly. After an unknown outcome the user abandons the tenant and continues with a new one.
 */
import { toKvError } from '@base-kv/base'
import { entityKey } from '@base-kv/topics'
import { Violation } from '../../checkers/violation.ts'
import { inboxUser } from './inbox-user.ts'
import { retainedUser } from './retained-user.ts'
import { routeUser } from './route-user.ts'
import { Mismatch, one, type UserDeps, type UserKind } from './user.ts'

const kinds = {
  'dist.worker': routeUser,
  'inbox.store': inboxUser,
  'retain.store': retainedUser,
} as const satisfies Readonly<Record<string, UserKind>>

export type BrokerStore = keyof typeof kinds
export const brokerStores = Object.keys(kinds) as readonly BrokerStore[]

export interface BrokerLoadDeps extends UserDeps {
  /** The pause between two steps. */
  pause(): Promise<void>
}

export class BrokerLoad {
  readonly #deps: BrokerLoadDeps
  readonly #kind: UserKind
  /** The tenants in use. */
  readonly #tenants = new Map<string, string>()
  readonly #running: Promise<void>[]
  #isStopped = false
  operations = 0
  /** The first mismatch. */
  violation: string | null = null

  /** @param letters the first letters of tenant names, which spread them over ranges */
  constructor(store: BrokerStore, letters: string, deps: BrokerLoadDeps) {
    this.#deps = deps
    this.#kind = kinds[store]
    this.#running = Array.from(letters, (letter) => this.#use(letter))
  }

  /** A key inside a tenant in use, where a split is most disruptive. */
  get someKey(): Uint8Array {
    const { random } = this.#deps
    return entityKey(one(random, [...this.#tenants.values()]), one(random, this.#kind.paths))
  }

  /** Resolves when every user's last step has finished. */
  async stop(): Promise<void> {
    this.#isStopped = true
    await Promise.all(this.#running)
  }

  /** Each user runs one more step, however long it takes. */
  async #use(letter: string): Promise<void> {
    for (let number = 0; !this.#isStopped; number++) {
      const tenant = `${letter}${number}`
      this.#tenants.set(letter, tenant)
      const user = this.#kind.make(tenant, this.#deps)
      for (let isKnown = true; isKnown && !this.#isStopped; await this.#deps.pause()) {
        try {
          await user.step()
          this.operations++
        } catch (thrown) {
          if (thrown instanceof Mismatch) {
            this.violation ??= `${tenant}: ${thrown.message}`
            return
          }
          isKnown = toKvError(thrown).applied === 'no'
        }
      }
    }
  }
}

export function mustBeFlawless({ violation }: BrokerLoad): void {
  if (violation !== null) throw new Violation('as a naive model has it', violation)
}
