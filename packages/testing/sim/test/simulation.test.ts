import { readFile } from 'node:fs/promises'
import { expect, test } from '@jest/globals'
import { put, sleep, startStores, withTimeStopped } from '@base-kv/sim/stores'
import { startNodes } from '@base-kv/sim/nodes'
import { Simulation } from '../src/scripted/simulation.ts'

async function hashOf(seed: number, script: () => Promise<unknown>): Promise<string> {
  const simulation = new Simulation(seed)
  await simulation.run(script)
  return simulation.hash
}

async function failover(): Promise<void> {
  const c = await startNodes(3)
  const leader = await c.leader()
  leader.crash()
  await withTimeStopped(() => readFile(new URL(import.meta.url)))
  await c.client.put('a', '1')
  await leader.start()
  await sleep(2_000)
}

test('a seed determines the run, and another seed gives another run', async () => {
  const first = await hashOf(7, failover)
  expect(await hashOf(7, failover)).toBe(first)
  expect(await hashOf(8, failover)).not.toBe(first)
})

test('real time returns after a run, also after one that fails', async () => {
  const globals = () => [setTimeout, setImmediate, Date.now, Math.random, performance.now]
  const before = globals()
  await expect(hashOf(1, () => Promise.reject(new Error('from the script')))).rejects.toThrow('from the script')
  expect(globals()).toEqual(before)
})

test.each([
  ['an exception in a timer', () => setTimeout(() => JSON.parse('{'), 10)],
  ['an exception in a microtask', () => queueMicrotask(() => JSON.parse('{'))],
  ['an unhandled rejection', () => void Promise.resolve('{').then(JSON.parse)],
])('%s fails the run', async (_, fault) => {
  const script = async () => {
    fault()
    await sleep(100)
  }
  await expect(hashOf(1, script)).rejects.toThrow('JSON')
})

test('a script that waits forever fails', async () => {
  await expect(hashOf(1, () => new Promise(() => {}))).rejects.toThrow('the script has not ended')
})

test('a broken invariant fails the run, although the script does not look for it', async () => {
  const rewriteHistory = async () => {
    const c = await startStores(1)
    const node = await c.leader()
    await node.stop()
    const image = node.disk.save()
    for (const value of ['first', 'second']) {
      await node.start()
      await put(c, 'a', value)
      await node.stop()
      node.disk.restore(image)
    }
  }
  await expect(hashOf(1, rewriteHistory)).rejects.toMatchObject({ checker: 'one leader a term' })
})
