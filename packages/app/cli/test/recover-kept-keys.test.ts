import { expect } from '@jest/globals'
import { defaultCompactionOptions } from '@base-kv/range'
import {
  type ClusterNode,
  currentSimulation,
  lead,
  noBalancers,
  sleep,
  splitAt,
  startNodes,
  test,
} from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { ok } from './simulated-cli.ts'

test.each(['m', 'mz'])(
  'a survivor with the right halves of missed splits at %s is recovered without their stale keys',
  async (keys) => {
    const before = { ...defaultCompactionOptions }
    Object.assign(defaultCompactionOptions, { logEntriesSoft: 20, patienceMs: 0 })
    currentSimulation().defer(() => void Object.assign(defaultCompactionOptions, before))
    const c = await startNodes(3, { settings: noBalancers, mayDiverge: true })
    const [n1, n2, n3] = c.nodes as [ClusterNode, ClusterNode, ClusterNode]
    await lead(c, '', n1)
    for (let i = 0; i < 20; i++) await c.client.put(`a${i}`, 'x'.repeat(10_000))
    for (const key of ['y', 'z']) await c.client.put(key, 'old')
    await sleep(2_500)
    n3.crash()
    for (const key of keys) await splitAt(c, key)
    await c.client.put('z', 'new')
    await c.client.delete('y')
    for (let round = 0; round < 3; round++) {
      for (let i = 0; i < 60; i++) await c.client.delete(`b${i}`)
      await sleep(1_500)
    }
    // It takes the right half's snapshot, and declines the left half's.
    n3.disk.fill('low')
    await n3.start()
    await until(
      'n3 has the right half',
      () => [...n3.store.ranges].filter(({ boundary }) => boundary).length > keys.length,
    )
    await sleep(3_000)
    n1.crash()
    n2.crash()
    n3.disk.repair()
    await sleep(15_000)
    await ok(c, 'cluster recover --lost n1,n2 --accept-data-loss')
    const check = async () => {
      expect([await c.client.getText('y'), await c.client.getText('z')]).toEqual([undefined, 'new'])
      expect(await c.client.get('a0')).toHaveLength(10_000)
    }
    await check()
    await until('the stale piece is removed', () => [...n3.store.ranges].length === keys.length + 1)
    for (const key of ['k', 'h', 'e', 'c']) await ok(c, `range split --key ${key}`)
    await n3.stop()
    await n3.start()
    await check()
  },
)
