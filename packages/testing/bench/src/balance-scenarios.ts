/**
 * Situations that balancers should improve. Each runs on a new cluster, with the default balancers or with none. Results come
 * from the placement and the known workload, not from the metrics that the balancers themselves use.
 */
import { randomInt } from 'node:crypto'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { SnapshotClient } from '@base-kv/client/internal'
import { clusterView } from '@base-kv/health'
import type { Children } from './children.ts'
import { type OurSystem, startOurs } from './our-cluster.ts'
import { measureRouting } from './routing-scenario.ts'
import { median } from './statistics.ts'
import { beginRun, CLONE } from './suite-run.ts'
import { until } from './until.ts'

export interface BalanceScenario {
  readonly what: string
  /** The result with balancers should be at most this. */
  readonly target: number
  measure(system: OurSystem, children: Children, balances: boolean): Promise<number>
}

const ZIPF_KEYS = 100_000
const SLOW_RANGES = 6
const HEALTHY_ROUNDS = 5

export const balanceScenarios: readonly BalanceScenario[] = [
  {
    what: 'Zipfian load of 4,000 operations/s for 60 s: busiest node / mean',
    target: 1.25,
    async measure({ client, endpoints }, children) {
      const load = `load --pattern zipfian --rate 4000 --duration 60s --keys ${ZIPF_KEYS} --prefix z --timeout 30s`
      await children.run('load', process.execPath, [
        join(CLONE, 'bin/base-kv.mjs'),
        ...load.split(' '),
        '--endpoints',
        endpoints.join(),
      ])
      const shareBefore = (key: Uint8Array) =>
        Math.log(2 * Number(Buffer.from(key).toString().slice(1)) + 1) / Math.log(2 * ZIPF_KEYS + 1)
      const shares = new Map<string | undefined, number>()
      for (const { leader, startKey, endKey } of await rangesOf(client)) {
        const share = (endKey ? shareBefore(endKey) : 1) - (startKey ? shareBefore(startKey) : 0)
        shares.set(leader?.node, (shares.get(leader?.node) ?? 0) + share)
      }
      return Math.max(...shares.values()) * endpoints.length
    },
  },
  {
    what: 'one node paused for 200 ms of every 240: put p99 from 25 to 30 s / healthy p99',
    target: 2,
    async measure({ client, nodes }) {
      await preSplit(client, SLOW_RANGES)
      await putP99(client)
      // A single stall of the machine sets the p99 of a round, and would make the pauses look harmless.
      const rounds: number[] = []
      while (rounds.length < HEALTHY_ROUNDS) rounds.push(await putP99(client))
      const healthy = median(rounds)
      const stop = new AbortController()
      const pausing = pauseRepeatedly(nodes[2]?.pid as number, stop.signal)
      try {
        await putP99(client, 25_000)
        return (await putP99(client)) / healthy
      } finally {
        stop.abort()
        await pausing
      }
    },
  },
  {
    what: 'MQTT route matching: CPU time of the busiest node / mean',
    target: 1.25,
    measure: (system, _children, balances) => measureRouting(system, balances),
  },
]

export async function runScenario(scenario: BalanceScenario, balances: boolean, signal: AbortSignal): Promise<number> {
  await using run = beginRun(signal)
  const system = await startOurs(run.children, CLONE, { balances })
  return await scenario.measure(system, run.children, balances).finally(() => system.close())
}

const rangesOf = async (client: SnapshotClient) => clusterView(await client.describe()).ranges

/** One range per first byte, with the leaders spread but not pinned. */
async function preSplit(client: SnapshotClient, count: number): Promise<void> {
  for (let i = 1; i < count; i++) await client.split({ key: Uint8Array.of(i) })
  await until('spread leaders', 60_000, async () => {
    const ranges = await rangesOf(client)
    const led = (node: string) => ranges.filter(({ leader }) => leader?.node === node)
    const [fewest = '', , most = ''] = ['n1', 'n2', 'n3'].sort((a, b) => led(a).length - led(b).length)
    if (led(fewest).length === count / 3) return true
    await client.transfer({ rangeId: led(most)[0]?.id ?? '', to: fewest, pinMs: 0 })
    return undefined
  })
}

/** Sends up to 200 puts a second without waiting for replies. A failed put counts as infinitely slow. */
async function putP99(client: SnapshotClient, forMs = 5_000): Promise<number> {
  const puts: Promise<number>[] = []
  for (const endMs = performance.now() + forMs; performance.now() < endMs; await sleep(5)) {
    const startMs = performance.now()
    puts.push(
      client.put(Uint8Array.of(randomInt(SLOW_RANGES), randomInt(256)), 'x').then(
        () => performance.now() - startMs,
        () => Infinity,
      ),
    )
  }
  const latencies = (await Promise.all(puts)).sort((a, b) => a - b)
  return latencies[Math.floor(0.99 * latencies.length)] as number
}

async function pauseRepeatedly(pid: number, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    process.kill(pid, 'SIGSTOP')
    await sleep(200)
    process.kill(pid, 'SIGCONT')
    await sleep(40)
  }
}
