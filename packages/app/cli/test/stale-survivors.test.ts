/** `base-kv cluster recover` from survivors that missed splits and merges. */
import { afterEach, expect } from '@jest/globals'
import { defaultCompactionOptions } from '@base-kv/range'
import {
  type ClusterNode,
  lead,
  mergeAt,
  noBalancers,
  type NodeCluster,
  sleep,
  splitAt,
  startKeys,
  startNodes,
  test,
} from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { ok } from './simulated-cli.ts'

type Five = [ClusterNode, ClusterNode, ClusterNode, ClusterNode, ClusterNode]

const compaction = { ...defaultCompactionOptions }
afterEach(() => void Object.assign(defaultCompactionOptions, compaction))

const start = (count: number) =>
  startNodes(count, { settings: { ...noBalancers, 'storage.flushAgeMs': 50 }, mayDiverge: true })

const place = async (c: NodeCluster, key: string, voters: string[]) =>
  c.client.changeReplicas({ rangeId: (await c.leaderOf(key)).range.id, voters })

async function putAll(c: NodeCluster, keys: string, value: string) {
  for (const key of keys) await c.client.put(key, value)
}

/** Recovers, and checks that later writes outlast splits and a restart. @returns the values after the recovery */
async function recover(c: NodeCluster, lost: ClusterNode[], keys: string) {
  for (const node of lost) node.crash()
  c.heal()
  await ok(c, `cluster recover --lost ${lost.map(({ name }) => name).join()} --accept-data-loss`)
  const values = () => Promise.all(Array.from(keys, (key) => c.client.getText(key)))
  const recovered = await values()
  await putAll(c, keys, 'later')
  for (const key of 'yxwvut') await c.client.split({ key, pinMs: 0 })
  for (const node of c.running) await node.stop().then(() => node.start())
  expect(await values()).toEqual(Array.from(keys, () => 'later'))
  return recovered
}

test.each([
  ['before it froze', false],
  ['while it was frozen', true],
])(
  'a range that was merged away, and missed that %s, keeps only the keys of which it is the last copy',
  async (_, isFrozen) => {
    Object.assign(defaultCompactionOptions, { logEntriesSoft: 10, patienceMs: 0 })
    const c = await start(3)
    const [n1, n2, n3] = c.nodes as Five
    await splitAt(c, 'm')
    for (const key of 'am') await lead(c, key, n1)
    await putAll(c, 'anz', 'old')
    await sleep(1_000)
    const [left, mergee] = [n1.rangeAt('a')!, n3.rangeAt('m')!]
    if (isFrozen) {
      // The left range logs the preparation, and then the merge.
      const mergeIndex = left.describe().lastIndex + 2
      const merged = mergeAt(c, 'm')
      while (!mergee.isFrozen || left.describe().lastIndex < mergeIndex) await sleep(0.1)
      n3.crash()
      await merged
    } else {
      n3.crash()
      for (const key of 'am') await place(c, key, ['n1', 'n2'])
      await mergeAt(c, 'm')
    }
    await splitAt(c, 'p')
    for (let i = 0; i < 10; i++) await c.client.put(`z${i}`, 'x'.repeat(500_000))
    for (let i = 0; i < 30; i++, await sleep(30)) await putAll(c, 'anz', 'new')
    c.degradeLinks(n3, { bytesPerSecond: 1e6 })
    await n3.start()
    if (!isFrozen) await place(c, 'a', ['n1', 'n2', 'n3'])
    while (n3.rangeAt('n')?.id !== left.id) await sleep(1)
    expect(n3.store.range(mergee.id)).toBeDefined()
    expect(await recover(c, [n1, n2], 'anz')).toEqual(['new', 'new', 'old'])
  },
)

test.each([
  ['serves on other nodes', ['n4', 'n5']],
  ['survives on another node, without a quorum', ['n1', 'n2', 'n4']],
])('a survivor that missed a split keeps the left keys if the right half %s', async (_, voters) => {
  const c = await start(5)
  const [n1, n2, n3] = c.nodes as Five
  await place(c, 'a', ['n1', 'n2', 'n3'])
  await putAll(c, 'az', 'old')
  await sleep(1_000)
  await n3.stop()
  await splitAt(c, 'm')
  await place(c, 'z', voters)
  await putAll(c, 'az', 'new')
  const { lastIndex } = (await c.leaderOf('z')).range.describe()
  await until('n4 has the new value', () => c.named('n4').rangeAt('z')!.describe().lastIndex >= lastIndex)
  for (const node of [n1, n2]) node.crash()
  await n3.start()
  await until('n3 holds all keys', () => startKeys(n3).join() === '')
  await sleep(3_000)
  expect(await recover(c, [n1, n2], 'az')).toEqual(['old', 'new'])
})

test('a learner is recovered although its former leader still runs', async () => {
  const c = await start(4)
  const [n1, n2, n3, n4] = c.nodes as Five
  await c.client.changeReplicas({
    rangeId: (await c.leaderOf('')).range.id,
    voters: ['n1', 'n2', 'n3'],
    learners: ['n4'],
  })
  await lead(c, '', n1)
  await putAll(c, 'a', 'old')
  await sleep(500)
  for (const node of [n2, n3]) node.crash()
  await sleep(3_000)
  await ok(c, `range recover --node ${n4.name} --lost n2,n3 --accept-data-loss`)
  expect(await c.client.getText('a')).toBe('old')
})
