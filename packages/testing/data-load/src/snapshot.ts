/** Checks that a snapshot shows one instant: whole transactions, and writes in the order in which they were acknowledged. */
import { toKvError } from '@base-kv/base'
import { ACCOUNT, parseAccount } from './bank.ts'
import { text, type Workload } from './workload.ts'

export class SnapshotAudit {
  readonly #load: Workload
  /** Two counters in different ranges. The second is raised only after the first was, so it is never higher. */
  readonly #keys: readonly [string, string]
  #acknowledged = 0

  constructor(load: Workload) {
    this.#load = load
    this.#keys = [load.key('step', load.letters.charAt(0)), load.key('step', load.letters.slice(-1))]
  }

  async step(): Promise<void> {
    const client = this.#load.client
    await client.increment(this.#keys[0])
    this.#acknowledged = await client.increment(this.#keys[1])
  }

  async audit(): Promise<void> {
    const { client, random, letters, key, check, sleep, pauseMs } = this.#load
    const acknowledged = this.#acknowledged
    await using snapshot = await client.snapshot()
    await sleep(random.below(4 * pauseMs))
    const values = new Map<string, Uint8Array>()
    try {
      for await (const item of snapshot.scan({ prefix: '', reverse: random.below(2) === 0 }))
        values.set(text(item.key), item.value)
    } catch (thrown) {
      // A node that held it has restarted.
      if (toKvError(thrown).code === 'HistoryLost') return
      throw thrown
    }
    const under = (suffix: string, some: string[]) => some.map((letter) => values.get(key(suffix, letter)))
    const sum = under(ACCOUNT, Array.from(letters)).reduce((total, value) => total + parseAccount(value).balance, 0)
    check(sum === 0, `the accounts of a snapshot sum to ${sum}`)
    const [first = 0, second = 0] = this.#keys.map((one) => Number(text(values.get(one))))
    check(second <= first, 'a snapshot has a write, but not one that was acknowledged before it began')
    check(second >= acknowledged, 'a snapshot missed an acknowledged write')
  }
}
