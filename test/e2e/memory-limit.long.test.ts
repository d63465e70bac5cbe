/** Nodes under the least memory limit that they accept. Each test prints the peak memory for docs/internals/performance.md. */
import { randomBytes } from 'node:crypto'
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { allStores, TestCluster } from '../harness/cluster.ts'
import { canLimitMemory, MemoryCgroup } from '../harness/memory-cgroup.ts'

const MIB = 1024 * 1024
const TIMEOUT_MS = 900_000
const withCgroup = canLimitMemory() ? test : test.skip
const random = randomBytes(4 * MIB)

const keyOf = (size: number, index: number): string => `${(Math.imul(index, 0x9e3779b1) >>> 0).toString(16)}/${size}`
const valueOf = (size: number, index: number): Buffer => random.subarray((index * 4099) % (3 * MIB)).subarray(0, size)

/** One group for each node. */
class Limits implements Disposable {
  readonly #groups: readonly MemoryCgroup[]
  readonly #timer: NodeJS.Timeout
  #peakBytes = 0

  constructor(nodes: number) {
    this.#groups = Array.from({ length: nodes }, () => new MemoryCgroup(256 * MIB))
    this.#timer = setInterval(() => {
      this.#peakBytes = Math.max(this.#peakBytes, ...this.#groups.map(({ anonymousBytes }) => anonymousBytes))
    }, 20)
  }

  async start(cluster: TestCluster, names = cluster.names): Promise<void> {
    for (const name of names) cluster.startNode(name, this.#groups[cluster.names.indexOf(name)]!.options)
    for (const name of names) {
      // Copying all data can outlast the harness's watchdog.
      const isReady = async (): Promise<boolean> => (await cluster.admin(name, '/readyz?strict')).status === 200
      await until(`${name} is ready`, isReady, 300_000)
    }
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
    process.stderr.write(`peak anonymous memory of a node: ${Math.round(this.#peakBytes / MIB)} MiB\n`)
    for (const group of this.#groups) group[Symbol.dispose]()
  }
}

/** Writes incompressible values under scattered keys, and fails if a node ends meanwhile. */
async function write(cluster: TestCluster, size: number, inFlight: number, totalMib: number): Promise<void> {
  const client = cluster.client({ timeoutMs: 300_000, attemptTimeoutMs: 60_000 })
  let next = 0
  const writers = Array.from({ length: inFlight }, async () => {
    while (next * size < totalMib * MIB) await client.put(keyOf(size, next), valueOf(size, next++))
  })
  const deaths = cluster.names.map(async (name) => `${name} ended with ${(await cluster.child(name).ended).signal}`)
  expect(await Promise.race([Promise.all(writers).then(() => 'written'), ...deaths])).toBe('written')
}

async function killAll(cluster: TestCluster): Promise<void> {
  for (const name of cluster.names) {
    expect(cluster.child(name).child).toMatchObject({ exitCode: null, signalCode: null })
    await cluster.stop(name, 'SIGKILL')
  }
}

async function expectWritten(cluster: TestCluster, size: number, totalMib: number): Promise<void> {
  const last = (totalMib * MIB) / size - 1
  expect(valueOf(size, last).equals((await cluster.kv.get(keyOf(size, last)))!)).toBe(true)
}

withCgroup(
  'three nodes survive sustained writes, a snapshot and a restart',
  async () => {
    using limits = new Limits(3)
    await using cluster = await TestCluster.reserve({ env: allStores })
    await limits.start(cluster)
    await write(cluster, 1024, 256, 80)
    await write(cluster, MIB, 32, 120)
    await cluster.wipe('n3')
    await limits.start(cluster, ['n3'])
    await cluster.replicated()
    await killAll(cluster)
    await limits.start(cluster)
    await expectWritten(cluster, MIB, 120)
  },
  TIMEOUT_MS,
)

withCgroup(
  'a node recovers what it wrote without a limit',
  async () => {
    using limits = new Limits(1)
    await using cluster = await TestCluster.reserve({ nodes: 1, env: allStores })
    cluster.startNode('n1')
    await cluster.ready()
    await write(cluster, MIB, 32, 300)
    await killAll(cluster)
    await limits.start(cluster)
    await write(cluster, 1024, 256, 20)
    await expectWritten(cluster, MIB, 300)
  },
  TIMEOUT_MS,
)
