/** Decides from the cluster's state whether a move is for health, whichever balancer proposes it. */
import type { StoreId } from '@base-kv/base/internal'
import { type ClusterConfig, type Command, storeOf } from '@base-kv/landscape/internal'
import type { BalancerFactory, StoreView, UnfitStores } from './factory.ts'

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

  /** Whether the target adds a voter to a range that has an unfit one. */
  replacesVoter({ voters }: ClusterConfig, target: Pick<ClusterConfig, 'voters'>): boolean {
    return target.voters.some((id) => !voters.includes(id)) && voters.some((id) => this.#isUnfit(id, 'toHost'))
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
