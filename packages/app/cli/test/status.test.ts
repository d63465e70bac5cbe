/** What `base-kv status` and `base-kv members` show about the members of a scripted cluster. */
import { expect } from '@jest/globals'
import { converged, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit/internal'
import { ok, run } from './simulated-cli.ts'

test('status warns about a member that would bootstrap alone, and members shows its new host ID', async () => {
  const c = await startNodes(3)
  const node = c.named('n1')
  await node.stop()
  node.settings = { 'bootstrap.expect': 1 }
  await node.start()
  await until('status warns', async () => {
    await sleep(500)
    return (await ok(c, 'status -o table')).includes('node n1 has bootstrap.expect 1')
  })
  expect(JSON.parse(await ok(c, 'members'))).toMatchObject(
    c.nodes.map(({ name, daemon }) => ({ node: name, hostId: daemon.host, incarnation: expect.any(Number) })),
  )
})

test('status names a rejected copy, and exits with 69 because the copy forms no quorum', async () => {
  const c = await startNodes(3, { mayDiverge: true })
  const original = c.named('n3')
  await original.stop()
  const stale = original.disk.save()
  await original.start()
  await c.client.put('later', 'yes')
  await converged(c)
  for (const node of c.others(c.named('n2'))) node.crash()
  const copy = c.add()
  copy.settings = { 'node.name': 'n3' }
  copy.disk.restore(stale)
  await copy.start()
  await copy.ended()
  await sleep(2_000)
  expect(await run(c, 'status -o table')).toMatchObject({
    code: 69,
    stdout: expect.stringContaining(`node n3 at ${copy.address} is rejected`),
  })
})
