/** A replica that begins again on an older copy of its disk: from a backup, or because the disk had lied. */
import { cp, rm } from 'node:fs/promises'
import { afterEach, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { startServing, type TestCluster, type TestNode } from './cluster.ts'

let cluster: TestCluster
afterEach(() => cluster[Symbol.asyncDispose]())

const keep = (node: TestNode) => cp(node.folder, `${node.folder}.old`, { recursive: true })

async function putBack(node: TestNode): Promise<void> {
  await rm(node.folder, { recursive: true })
  await cp(`${node.folder}.old`, node.folder, { recursive: true })
}

test('it is told again what it had, and counts for what it has', async () => {
  const c = (cluster = await startServing(3))
  await c.put('a', '1')
  const leader = await c.leader()
  const back = c.follower(leader)
  const restart = async () => {
    await back.start()
    for (const node of c.running) if (node !== back) node.store.peerUp(back.id)
  }
  await back.stop()
  await keep(back)
  await restart()
  for (const key of 'bcdef') await c.put(key, '1')
  await until('it has all', () => back.range.applied === leader.range.applied)
  await back.stop()
  await putBack(back)
  await restart()
  await until('it has all again', () => back.range.applied === leader.range.applied)
  // Its acknowledgements count.
  await c.nodes.find((node) => node !== leader && node !== back)!.stop()
  await c.put('g', '1')
  expect(leader.range.isLeader).toBe(true)
})

test('a majority that began again without the third: their histories are never mixed', async () => {
  const c = (cluster = await startServing(3))
  const older = c.nodes.slice(0, 2)
  const all = async (work: (node: TestNode) => Promise<unknown>) => void (await Promise.all(c.nodes.map(work)))
  await c.put('a', '1')
  await all((node) => node.stop())
  for (const node of older) await keep(node)
  // Each start has a leader of a later term: histories can be told apart only by the terms at an index.
  let lastIndex = 0
  for (const key of 'bcdefg') {
    await all((node) => node.start())
    await c.put(key, '1')
    lastIndex = (await c.leader()).range.applied
    await until('the third has it', () => c.nodes[2]!.range.applied >= lastIndex)
    await all((node) => node.stop())
  }
  for (const node of older) await putBack(node)
  for (const node of older) await node.start()
  // Their log ends where the third's is five terms ahead, so a repeated election does not make the terms equal.
  while ((await c.leader()).range.applied < lastIndex - 1) await c.put('x', '1')
  await c.nodes[2]!.start()
  // Who meets a leader with another past than its own takes no part any more.
  await until('it shows', () => c.nodes.some((node) => node.described?.damage))
})
