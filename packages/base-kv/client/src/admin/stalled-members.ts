/** Refuses range changes that would wait for a node that answers, but does not sync or receive entries. */
import { KvError } from '@base-kv/base'
import { voterImpairment } from '@base-kv/landscape'
import type { v1 } from '@base-kv/protocol'
import type { ClusterDescription } from './describe-cluster.ts'

export class StalledMembers {
  /** By store ID. */
  readonly #symptoms = new Map<string, string>()
  readonly #voters: readonly string[]

  constructor({ nodes }: ClusterDescription, rangeId: string) {
    const stores = nodes.flatMap(({ store }) => store ?? [])
    const replicaOn = ({ ranges }: v1.StoreDescriptor.$Properties) => ranges?.find(({ id }) => id === rangeId)
    const leader = stores.map(replicaOn).find((replica) => replica?.role === 'Leader')
    this.#voters = leader?.config?.voters ?? []
    for (const store of stores) {
      const impairment = voterImpairment(store, replicaOn(store) ?? {}, leader ?? {})
      if (impairment?.kind === 'stalled') this.#symptoms.set(store.id ?? '', `node ${store.node} ${impairment.symptom}`)
    }
  }

  /**
   * @param stores by default the range's voters
   * @throws KvError TryLater if one of them is stalled
   */
  refuseAny(stores: readonly string[] = this.#voters): void {
    const [symptom] = stores.flatMap((store) => this.#symptoms.get(store) ?? [])
    if (symptom) throw new KvError('TryLater', symptom, { hint: 'repair it first; see `base-kv status`' })
  }

  /**
   * A new voter would block other changes, and a joint configuration without a quorum stops the range.
   * @throws KvError
   */
  refuseVoters(voters: readonly string[]): void {
    const isQuorumStalled = 2 * voters.filter((store) => this.#symptoms.has(store)).length >= voters.length
    this.refuseAny(isQuorumStalled ? voters : voters.filter((store) => !this.#voters.includes(store)))
  }
}
