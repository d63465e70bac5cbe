/** Three real nodes grow to six under load: all nodes compute the same plan, and what-if predicts the result. */
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { TestCluster } from '../harness/cluster.ts'

const RANGES = 12
const VALUE_BYTES = 20_000
/** Published means are whole numbers, so a lower load would leave the comparison of two means to rounding. */
const GETS_PER_RANGE = 8
const [OLD, NEW] = [
  ['n1', 'n2', 'n3'],
  ['n4', 'n5', 'n6'],
]
const ALL = [...OLD, ...NEW]

interface Placement {
  readonly nodes: readonly { readonly node: string; readonly leaders: number; readonly replicas: number }[]
  readonly ranges: readonly {
    readonly id: string
    readonly voters: readonly string[]
    readonly learners: readonly string[]
    readonly bytes: number | null
    readonly meanLoad: readonly { readonly seconds: number; readonly weightedLoad: number }[]
  }[]
}

interface Plan {
  readonly commands: readonly unknown[]
}

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.reserve({ nodes: 6, settings: { bootstrap: { expect: 3 } } })
  for (const name of OLD) start(name)
  await cluster.ready(...OLD)
})
afterAll(() => cluster?.close())

function start(name: string): void {
  cluster.startNode(name, { settings: { cluster: { seeds: OLD.map((seed) => cluster.rpcAddress(seed)) } } })
}

async function ask<Json>(name: string, path: string, body?: object): Promise<Json> {
  const { status, json, text } = await cluster.admin<Json>(
    name,
    path,
    body && { method: 'POST', body: JSON.stringify(body) },
  )
  assert.equal(status, 200, text)
  return json
}

const balancer = (...args: string[]) =>
  cluster.ok(['balancer', ...args, '--endpoints', cluster.rpcAddress('n1')], { inProcess: true })

/** What-if cannot know the new nodes' names and IDs, which break ties. So it is compared by what does not depend on them. */
const shapeOf = ({ nodes, ranges }: Placement) => ({
  nodes: nodes.map(({ leaders, replicas }) => `${leaders}/${replicas}`),
  ranges: ranges
    .map(({ voters, learners }) => {
      const old = voters.filter((name) => OLD.includes(name)).length
      return `${old} old, ${voters.length - old} new, ${learners.length} learners`
    })
    .sort(),
})

/** The voters of each range that has moved are all new, so this is what was copied. */
const bytesOnNewNodes = ({ ranges }: Placement): number =>
  ranges.reduce((sum, { voters, bytes }) => sum + (bytes ?? 0) * voters.filter((name) => !OLD.includes(name)).length, 0)

test('all nodes compute the same plan, and what-if predicts the result', async () => {
  const kv = cluster.client({ endpoints: OLD.map((name) => cluster.rpcAddress(name)), timeoutMs: 60_000 })
  for (let i = 1; i < RANGES; i++) await until('a split', () => kv.split({ key: Uint8Array.of(i) }))
  for (let i = 0; i < RANGES; i++) await kv.put(Uint8Array.of(i, 0), new Uint8Array(VALUE_BYTES))
  let isReading = true
  const reading = (async () => {
    for (; isReading; await sleep(100))
      await Promise.allSettled(
        Array.from({ length: RANGES * GETS_PER_RANGE }, (_, i) => kv.get(Uint8Array.of(i % RANGES, 1, i))),
      )
  })()
  try {
    await until(
      'leaders are even, and sizes and load are known',
      async () => {
        const { nodes, ranges } = await ask<Placement>('n2', '/store/load')
        // A recorded history of new load is lower on the longer time scales.
        const isKnown = ranges.every(
          ({ bytes, meanLoad }) => bytes! >= VALUE_BYTES && meanLoad[1]!.weightedLoad > meanLoad[4]!.weightedLoad,
        )
        return isKnown && nodes.every(({ leaders }) => leaders === RANGES / 3)
      },
      120_000,
    )
    const predicted = await until('what-if converges', async () => {
      const body = { addNodes: 3 }
      const result = await ask<Placement & { converged: boolean; bytesMoved: number }>(
        'n2',
        '/store/balancer/what-if',
        body,
      )
      return result.converged && result
    })
    expect(predicted.bytesMoved).toBeGreaterThan(0)

    // Disabled, the balancer leaves the cluster as it is while each node says what it would do.
    await balancer('disable', 'replica-count')
    await until('every node has disabled it', async () => {
      const answers = await Promise.all(OLD.map((name) => cluster.admin(name, '/store/balancer/why?local=true')))
      return answers.every(({ text }) => text.includes('"disabled"'))
    })
    for (const name of NEW) start(name)
    await until(
      'all six nodes would make the same moves',
      async () => {
        const answers = await Promise.all(
          ALL.map((name) =>
            ask<{ moves: unknown[]; nodes: unknown[] }>(name, '/store/balancer/what-if?local=true', {
              enable: ['replica-count'],
            }),
          ),
        )
        const commandsOf = ({ moves }: (typeof answers)[number]) =>
          moves.map((move) => (move as { command: unknown }).command)
        for (const answer of answers) assert.deepEqual(commandsOf(answer), commandsOf(answers[0]!))
        return answers.every(({ nodes, moves }) => nodes.length === 6 && moves.length > 0)
      },
      180_000,
    )

    await balancer('enable', 'replica-count')
    const reached = await until(
      'the cluster has the predicted shape, and no node plans a move',
      async () => {
        const plans = await Promise.all(ALL.map((name) => ask<Plan>(name, '/store/balancer/plan?local=true')))
        const placement = await ask<Placement>('n6', '/store/load?local=true')
        assert.deepEqual(shapeOf(placement), shapeOf(predicted))
        for (const { commands } of plans) assert.deepEqual(commands, [])
        return placement.ranges.every(({ bytes }) => bytes! >= VALUE_BYTES) && placement
      },
      240_000,
    )
    expect(bytesOnNewNodes(reached)).toBe(predicted.bytesMoved)
    // No detours: each range that moved was copied to three new nodes once.
    const logs = await Promise.all(
      ALL.map((name) =>
        ask<{ what: string; command: { kind: string; range: string } | null }[]>(
          name,
          '/store/balancer/log?local=true',
        ),
      ),
    )
    const copied = logs
      .flat()
      .flatMap(({ what, command }) => (what === 'issue' && command?.kind === 'changeReplicas' ? command.range : []))
    expect(new Set(copied).size).toBe(RANGES / 2)

    // The new leaders continue the history: the two-minute mean of a moved range does not restart at zero.
    const means = reached.ranges.map(({ meanLoad }) => meanLoad[1]!.weightedLoad)
    expect(Math.min(...means)).toBeGreaterThanOrEqual(Math.max(...means) / 2)
  } finally {
    isReading = false
    await reading
  }
}, 600_000)
