/** Decides from the cluster's state whether a move is for health, whichever balancer proposes it. */
import type { StoreId } from '@base-kv/base'
import { type ClusterConfig, type Command, diskImpairment, storeOf } from '@base-kv/landscape'
import type { BalancerFactory, StoreView, UnfitStores } from './factory.ts'

export const Urgency = { balance: 0, decommission: 1, repair: 2 } as const
export type Urgency = (typeof Urgency)[keyof typeof Urgency]

export class StoreFitness {
  readonly #view: StoreView
  readonly #unfit: readonly UnfitStores[]

  /** @param factories including the disabled ones, whose judgement of stores still holds */
  constructor(factories: readonly BalancerFactory[], view: StoreView) {
    this.#view = view
    this.#unfit = factories.flatMap(({ unfitStores }) => unfitStores?.(view) ?? [])
  }

  /** Whether the command takes work off an unfit store, or adds a voter beside one, and gives none to an unfit store. */
  repairs(command: Command, { voters, learners }: ClusterConfig): boolean {
    if (command.kind === 'transferLeader')
      return this.#isUnfit(command.store, 'toLead') && !this.#isUnfit(command.target, 'toLead')
    if (command.kind !== 'changeReplicas' || this.harms(command, { voters, learners })) return false
    const addsVoter = command.voters.some((id) => !voters.includes(id))
    return (
      voters.some((id) => this.#isUnfit(id, 'toHost') && (addsVoter || !command.voters.includes(id))) ||
      learners.some((id) => this.#isUnfit(id, 'toHost') && !command.learners.includes(id))
    )
  }

  /** The urgency of the copies that give a range these voters. */
  urgencyOf({ voters }: ClusterConfig, target: Pick<ClusterConfig, 'voters'>): Urgency {
    if (target.voters.every((id) => voters.includes(id))) return Urgency.balance
    const { landscape } = this.#view
    const isOnlyLeaving = (id: StoreId): boolean => {
      const store = storeOf(landscape, id)
      if (!store || store.lowSpace || diskImpairment(store)?.kind === 'stalled') return false
      return store.leaving === 'forGood' || landscape.retired?.includes(id) === true
    }
    const unfit = voters.filter((id) => this.#isUnfit(id, 'toHost'))
    if (target.voters.length > voters.length || !unfit.every(isOnlyLeaving)) return Urgency.repair
    return unfit.length > 0 ? Urgency.decommission : Urgency.balance
  }

  /** Whether the command gives work to an unfit store. */
  harms(command: Command, { voters, learners }: Pick<ClusterConfig, 'voters' | 'learners'>): boolean {
    if (command.kind === 'transferLeader') return this.#isUnfit(command.target, 'toLead')
    if (command.kind !== 'changeReplicas') return false
    const added = [
      ...command.voters.filter((id) => !voters.includes(id)),
      ...command.learners.filter((id) => !learners.includes(id) && !voters.includes(id)),
    ]
    return added.some((id) => this.#isUnfit(id, 'toHost'))
  }

  #isUnfit(store: StoreId, purpose: keyof UnfitStores): boolean {
    return storeOf(this.#view.landscape, store) === undefined || this.#unfit.some((one) => one[purpose]?.has(store))
  }
}
