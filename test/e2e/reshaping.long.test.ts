/**
 * A user splits, merges, moves and transfers ranges on the command line and kills nodes, while clients read and write. No
 * client may see a wrong result. To run it for a minute:
 *
 * BASE_KV_RESHAPE_SECONDS=60 npm run test:long -- reshaping
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from '@jest/globals'
import { checkLinearizability, seededRandom, startRegisterLoad, until } from '@base-kv/test-kit'
import { type Range, TestCluster } from '../harness/cluster.ts'

const SECONDS = Number(process.env.BASE_KV_RESHAPE_SECONDS ?? 12)
const NODES = ['n1', 'n2', 'n3', 'n4']
const LETTERS = 'bdfhjlnprtvx'

type Act = 'split' | 'merge' | 'move' | 'transfer' | 'kill'

/** Performs the user's actions in sequence, on random ranges and nodes. */
class User {
  readonly done: Record<Act, number> = { split: 0, merge: 0, move: 0, transfer: 0, kill: 0 }
  readonly #cluster: TestCluster
  readonly #random = seededRandom(1)

  constructor(cluster: TestCluster) {
    this.#cluster = cluster
  }

  get hasDoneAll(): boolean {
    return Object.values(this.done).every((count) => count > 0)
  }

  async act(act: Act): Promise<void> {
    if (act === 'kill') return this.#kill()
    const args = this.#command(act, await this.#cluster.ranges())
    // A command that conflicts with a dead node or another change is rejected without effect.
    if (args && (await this.#cluster.run(['range', ...args, '--timeout', '5s'])).code === 0) this.done[act]++
  }

  #command(act: Exclude<Act, 'kill'>, ranges: readonly Range[]): string[] | undefined {
    const range = this.#pick(act === 'merge' ? ranges.slice(0, -1) : ranges)
    if (!range) return undefined
    const followers = range.voters.filter(({ node }) => node !== range.leader?.node)
    switch (act) {
      case 'split':
        return ['split', '--key', this.#pick(LETTERS.split('')) ?? '']
      case 'merge':
        return ['merge', '--left', range.id, '--right', ranges[ranges.indexOf(range) + 1]?.id ?? '']
      case 'transfer':
        return ['transfer', '--range', range.id, '--to', this.#pick(followers)?.node ?? '']
      case 'move': {
        const out = this.#pick(NODES)
        return ['replicas', '--range', range.id, '--voters', NODES.filter((name) => name !== out).join(',')]
      }
    }
  }

  async #kill(): Promise<void> {
    const victim = this.#pick(NODES) ?? ''
    await this.#cluster.ok(['cluster', 'kill', victim])
    this.done.kill++
    await this.act('split')
    await this.#cluster.ok(['cluster', 'start', victim])
  }

  #pick<T>(items: readonly T[]): T | undefined {
    return items[this.#random.below(items.length)]
  }
}

test(
  'no client sees a wrong answer while ranges are split, merged, moved and transferred, and nodes die',
  async () => {
    await using cluster = await TestCluster.up({ nodes: NODES.length })
    const clients = Array.from({ length: 4 }, () =>
      cluster.client({ timeoutMs: 10_000, unreachablePatienceMs: 10_000 }),
    )
    const load = startRegisterLoad(
      clients.flatMap((client) => [client, client, client]),
      {
        letters: LETTERS,
        clock: { monotonicMs: () => performance.now(), wallMs: () => Date.now() },
        random: seededRandom(2),
        // Leaves CPU time for the commands.
        pause: () => sleep(25),
      },
    )
    const user = new User(cluster)
    const beganMs = performance.now()
    const isEnough = () => user.hasDoneAll && load.operations.length > 100 * SECONDS
    const acts: readonly Act[] = ['split', 'split', 'transfer', 'move', 'merge', 'kill']
    for (let at = 0; performance.now() - beganMs < SECONDS * 1_000 || !isEnough(); at++) {
      await user.act(acts[at % acts.length] as Act)
    }
    await until('every range has a leader', async () => (await cluster.ranges()).every(({ leader }) => leader !== null))
    await load.stop()
    for (const client of clients) client.close()
    const { operations, flaws, undecided } = checkLinearizability(load.operations)
    console.info(
      `${operations} operations, ${load.unknownCount} unknown, ${load.refusedCount} refused, ` +
        `slowest ${load.slowestMs.toFixed(0)} ms; ${JSON.stringify(user.done)}`,
    )
    expect({ flaws: [...load.flaws, ...flaws], undecided }).toEqual({ flaws: [], undecided: [] })
    expect(operations).toBeGreaterThan(50 * SECONDS)
  },
  (SECONDS + 120) * 1_000,
)
