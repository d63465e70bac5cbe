import { expect } from '@jest/globals'
import { noBalancers, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

test('a client leaves a node that is cut off, although its report hides the leader', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  const leader = await c.leader()
  const stray = c.follower(leader)
  // A transfer raises its term, which its hung disk keeps it from announcing.
  using _ = stray.disk.hold('log')
  await leader.run(() => leader.range.admin.transferLeader(stray.id))
  while (stray.range.describe().role !== 'Candidate') await sleep(0.01)
  c.isolate(stray)
  await until('the transfer is abandoned', () => !leader.range.admin.transferring)
  expect(stray.range.describe().term).toBeGreaterThan(leader.range.describe().term)

  const client = c.openClient({ endpoints: [stray.address], timeoutMs: 10_000 })
  await client.put('key', 'value')
  expect(await client.getText('key')).toBe('value')
})
