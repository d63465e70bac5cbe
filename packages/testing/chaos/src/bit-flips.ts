/** The bits that a run has flipped. Each is followed until its node has quarantined the store. */
import { join } from 'node:path'
import { dataPath, isAlive, type TemporaryCluster } from '@base-kv/cli'
import { flipBit, type FlippedBit } from './flip-bit.ts'
import { waitFor, whyUnhealthy } from './health.ts'
import { findQuarantine } from './node-logs.ts'
import { sharedClock } from './shared-clock.ts'
import type { Period } from './silence.ts'

const HEALTHY_WITHIN_MS = 5_000

interface Flip extends FlippedBit {
  readonly node: string
  readonly fromMs: number
  /** The same moment, in the time of the nodes' logs. */
  readonly wallMs: number
  /** When the store was seen to be quarantined; Infinity until then. */
  toMs: number
}

export class BitFlips {
  readonly #cluster: TemporaryCluster
  readonly #note: (text: string) => void
  readonly #flips: Flip[] = []

  constructor(cluster: TemporaryCluster, note: (text: string) => void) {
    this.#cluster = cluster
    this.#note = note
  }

  get count(): number {
    return this.#flips.length
  }

  /** The flip that its node has yet to find. There is at most one, because two could cost a range its majority. */
  get hidden(): Flip | undefined {
    return this.#flips.find(({ toMs }) => toMs === Infinity)
  }

  /**
   * Kills the node, and flips a bit unless the cluster is still short of a replica.
   * @returns why no bit was flipped
   */
  async killAndFlip(node: string, dice: number): Promise<string | null> {
    const cluster = this.#cluster
    const obstacle = this.hidden
      ? 'the previous bit has not been found yet'
      : await waitFor(cluster, performance.now() + HEALTHY_WITHIN_MS, (view) =>
          whyUnhealthy(view, cluster.endpoints.length),
        )
    await cluster.kill(node)
    if (obstacle !== null) return obstacle
    const bit = await flipBit(join(dataPath(cluster.folder, node), 'stores', 'kv.store', 'data'), dice)
    if (bit === null) return `${node} has no table with a key`
    this.#flips.push({ ...bit, node, fromMs: sharedClock.monotonicMs(), wallMs: Date.now(), toMs: Infinity })
    this.#note(`flipped a bit of key ${bit.key} in ${bit.table} on ${node}`)
    return null
  }

  /** Restarts the node of the hidden flip if it has exited, as a supervisor does. Call it regularly. */
  async supervise(isFree: (node: string) => boolean): Promise<void> {
    const flip = this.hidden
    if (flip === undefined) return
    if ((await findQuarantine(this.#cluster.folder, flip)) !== undefined) {
      flip.toMs = sharedClock.monotonicMs()
      return this.#note(`${flip.node} found the bit in ${flip.table}`)
    }
    const node = this.#cluster.nodes().find(({ name }) => name === flip.node)
    if (node && isFree(flip.node) && !isAlive(node)) await this.#cluster.start(flip.node)
  }

  /** Whether a node had a flipped bit during `period`. */
  overlaps(period: Period): boolean {
    return this.#flips.some((flip) => flip.fromMs <= period.toMs && period.fromMs <= flip.toMs)
  }
}
