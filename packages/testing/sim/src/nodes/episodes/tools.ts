/** The operator's commands. They call the functions behind the CLI and the admin API, at any running node. */
import { KvError, toKvError } from '@base-kv/base'
import type { SnapshotClient } from '@base-kv/client/internal'
import { assessHealth, type ClusterHealth, observeCluster } from '@base-kv/health'
import type { Lifecycle, NodeNames, StopCheck } from '@base-kv/http'
import type { Machine } from '../../stores/machine.ts'
import { nameOf } from '../open-node.ts'
import type { Rig } from '../rig.ts'

/** As in `base-kv status`. */
const STATUS_PROBE = { probeMs: 2_100, timeoutMs: 5_000 }
const POLL_MS = 250

const namesOf = (nodes: readonly Machine[]): NodeNames => nodes.map(nameOf) as unknown as NodeNames

export class Tools {
  /** The nodes that may be drained or decommissioning. */
  readonly leaving = new Set<Machine>()
  readonly #rig: Rig
  readonly #client: SnapshotClient

  constructor(rig: Rig, client: SnapshotClient) {
    this.#rig = rig
    this.#client = client
  }

  /** Null if no node answers. */
  async status(): Promise<ClusterHealth | null> {
    const described = await this.#rig.complete('status', () => this.#client.describe(STATUS_PROBE).catch(() => null))
    const context = await this.#rig.ask((admin) => admin.health())
    if (!described || context instanceof KvError) return null
    const health = assessHealth(observeCluster([described], context))
    this.#rig.world.trace.add('status', health.summary)
    return health
  }

  /** An error counts as a refusal. */
  async canStop(nodes: readonly Machine[], coordinator?: Machine): Promise<StopCheck> {
    const answer = await this.#rig.ask((admin) => admin.lifecycle().checkStop(...namesOf(nodes)), coordinator)
    const check = answer instanceof KvError ? { reasons: [answer.message] } : answer
    this.#rig.world.trace.add('can-stop', nodes.map(nameOf).join(), JSON.stringify(check))
    return check
  }

  async acceptSize(): Promise<void> {
    const answer = await this.#rig.ask((admin) => admin.lifecycle().acceptSize())
    this.#rig.world.trace.add('accept-size', answer instanceof KvError ? answer.message : 'accepted')
  }

  /** Does not wait for the result. */
  beginMove(rangeId: string, voters: readonly Machine[]): void {
    const { guest, world } = this.#rig
    const move = () => this.#client.changeReplicas({ rangeId, voters: voters.map(nameOf) })
    world.trace.add('move', rangeId, namesOf(voters).join())
    guest.begin(() => void move().catch((thrown: unknown) => world.trace.add('moved', toKvError(thrown).message)))
  }

  /**
   * Only a drain takes several nodes.
   * @returns the refusal, or null
   */
  async request(
    action: 'drain' | 'undrain' | 'decommission',
    nodes: readonly Machine[],
    coordinator?: Machine,
  ): Promise<KvError | null> {
    const answer = await this.#rig.ask(
      (admin) => (admin.lifecycle() as Record<typeof action, Lifecycle['drain']>)[action](...namesOf(nodes)),
      coordinator,
    )
    const refusal = answer instanceof KvError ? answer : null
    for (const node of nodes) {
      if (action !== 'undrain') this.leaving.add(node)
      else if (!refusal) this.leaving.delete(node)
    }
    this.#rig.world.trace.add(action, namesOf(nodes).join(), refusal?.message ?? 'accepted')
    return refusal
  }

  /**
   * Waits for a node to reach that state, as `node drain` and `node decommission` do.
   * @returns what it still waits for
   */
  async waitFor(
    lifecycle: 'drained' | 'decommissioned',
    node: Machine,
    withinMs: number,
    coordinator?: Machine,
  ): Promise<string | null> {
    const { heap } = this.#rig.world
    for (const endMs = heap.now + withinMs; ; await this.#rig.wait(POLL_MS)) {
      const progress = await this.#rig.ask((admin) => admin.lifecycle().progress(nameOf(node)), coordinator)
      if (!(progress instanceof KvError) && progress.done && progress.lifecycle === lifecycle) return null
      if (heap.now >= endMs) return progress instanceof KvError ? progress.message : JSON.stringify(progress)
    }
  }
}
