/** The guard against a rolling restart from a release before 0.8.0. All nodes here report the version 0.7.0. */
import { expect, jest } from '@jest/globals'
import type { ClusterNode } from '@base-kv/sim/nodes'

jest.unstable_mockModule('../../config/src/version.ts', () => ({ VERSION: '0.7.0' }))
const { sleep, startNodes, test, text } = await import('@base-kv/sim/nodes')

const REFUSAL = {
  code: 'BadConfig',
  message: expect.stringContaining('a release before 0.8.0: n2, n3; nothing was changed'),
  hint: expect.stringContaining('stop all nodes and brokers'),
}

/** Stops the node, and leaves its files as an earlier release would. */
async function stopUnchecked(node: ClusterNode): Promise<void> {
  await node.stop()
  const { files } = node.disk
  const { hasCheckedPeers: _, ...rest } = JSON.parse(files.get('/sim/members.json')!)
  files.set('/sim/members.json', JSON.stringify(rest))
}

test('a node refuses to start beside them and changes nothing, but starts once all have stopped', async () => {
  const c = await startNodes(3)
  await c.client.put('a', 'old')
  await sleep(2_000)
  const n1 = c.named('n1')
  await stopUnchecked(n1)
  await sleep(1_000)
  const before = n1.disk.save()
  await expect(n1.start()).rejects.toMatchObject(REFUSAL)
  expect(n1.disk.save()).toEqual(before)

  for (const node of c.running) await node.stop()
  // n1 asks while the others are down. They have asked at their first start, and do not ask again.
  for (const node of c.nodes) await node.start()
  expect(text(await c.client.get('a'))).toBe('old')
})

test('an empty node asks its seeds', async () => {
  const c = await startNodes(3)
  const n1 = c.named('n1')
  await n1.stop()
  await sleep(1_000)
  n1.disk.wipe()
  await expect(n1.start()).rejects.toMatchObject(REFUSAL)
})
