/** An operator changes ranges that have each taken a different number of writes. The bystander makes every kind of call. */
import { EveryCall } from '../../packages/testing/sim/src/planned/every-call.ts'
import { Operator } from '../../packages/testing/sim/src/planned/operator.ts'
import { deposedLeaders, ShortPauses } from '../../packages/testing/sim/src/planned/short-pauses.ts'
import type { NodeCluster } from '../../packages/testing/sim/src/scripted/node-cluster.ts'
import { chargeForRequestTables } from '../../packages/testing/sim/src/scripted/table-cost.ts'
import { requestTableOf } from '../../packages/testing/sim/src/stores/limits.ts'
import { Calls, type Case, figuresOf, type Measured, rateOf, simulated, sleep, startCluster } from './scenario.ts'

/** Stands for the real 100,000. */
const TABLE_WRITES = 400
const KEYS = ['c', 'e', 'g']

interface Site {
  readonly cluster: NodeCluster
  readonly operator: Operator
  /** Makes and measures one change. */
  change(this: void, make: () => Promise<void>): Promise<void>
  /** Like `change`, with more writes in flight, and after more writes to the ranges of some letters than they remember. */
  busyChange(this: void, make: () => Promise<void>, letters?: string): Promise<void>
}

async function measure(script: (site: Site) => Promise<void>, { nodes = 3, coreShare = 1 } = {}): Promise<Measured> {
  using _cost = chargeForRequestTables(coreShare)
  const cluster = await startCluster(nodes, { limits: requestTableOf(TABLE_WRITES) })
  const load = new EveryCall(cluster, { callers: 2, pauseMs: 100 })
  const [operator, changes] = [new Operator(cluster, load), new Calls()]
  const age = async (letters: string): Promise<void> => {
    for (const [at, letter] of Array.from(letters).entries())
      await load.age(letter, (1 + at / 2) * TABLE_WRITES, TABLE_WRITES / 16)
  }
  for (const key of KEYS) await operator.split(key)
  await age('aceg')
  const change: Site['change'] = async (make) => void (await changes.measure('a change', make))
  const busyChange: Site['busyChange'] = async (make, letters = '') => {
    await age(letters)
    await load.whileBusy(() => change(make))
    await sleep(100)
  }
  const rate = await rateOf(
    () => changes.succeeded,
    () => script({ cluster, operator, change, busyChange }),
  )
  await load.stop()
  for (const deposed of deposedLeaders(cluster)) changes.fail(deposed)
  return { ...figuresOf(changes, load.calls), rate, unit: 'changes/s' }
}

const eachRange =
  (rounds: number, make: 'move' | 'transfer') =>
  async ({ operator, busyChange }: Site) => {
    for (let round = 0; round < rounds; round++)
      for (const key of ['a', ...KEYS]) await busyChange(() => operator[make](key))
  }

async function splits({ operator, busyChange }: Site): Promise<void> {
  for (const key of ['b', 'd', 'f', 'h'].flatMap((letter) => [letter, `${letter}/http`, `${letter}/library`]))
    await busyChange(() => operator.split(key))
}

const merges =
  (count: number) =>
  async ({ operator, busyChange }: Site) => {
    for (let done = 0; done < count; done++) {
      await busyChange(() => operator.merge('e'), 'ec')
      await operator.split('e')
    }
  }

async function rollingRestart({ cluster, operator, change }: Site): Promise<void> {
  // The upgrade drains each node first.
  for (const node of cluster.nodes) await change(() => operator.restart(node, { drains: false }))
}

async function transfersWithPauses({ cluster, operator, change }: Site): Promise<void> {
  const pauses = new ShortPauses(cluster)
  for (let round = 0; round < 3; round++) {
    for (const key of ['a', ...KEYS]) {
      await change(() => operator.transfer(key))
      await sleep(1_000)
    }
  }
  await pauses.stop()
}

export const planned: Case[] = [
  simulated('planned/splits', () => measure(splits)),
  simulated('planned/merges', () => measure(merges(8))),
  simulated('planned/merges-on-slow-nodes', () => measure(merges(16), { coreShare: 0.05 })),
  simulated('planned/moves', () => measure(eachRange(2, 'move'), { nodes: 5 })),
  simulated('planned/transfers', () => measure(eachRange(3, 'transfer'))),
  simulated('planned/short-pauses', () => measure(transfersWithPauses)),
  simulated('planned/rolling-restart', () => measure(rollingRestart)),
  simulated('planned/upgrade', () => measure(({ operator, change }) => change(() => operator.restartAll()))),
]
