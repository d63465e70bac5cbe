/** A range moves to three other nodes in one change, which its departing leader commits. */
import { expect } from '@jest/globals'
import { noBalancers, sleep, startNodes, test } from '@base-kv/sim/nodes'

test('writes during the move neither fail nor wait for a timeout', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  const joining = [4, 5, 6].map(() => Object.assign(c.add(), { settings: { 'bootstrap.expect': 0 } }))
  await Promise.all(joining.map((node) => node.start()))
  await sleep(5_000)
  const state = { isRunning: true, slowestMs: 0, writes: 0 }
  const write = async (put: () => Promise<unknown>) => {
    for (; state.isRunning; state.writes++) {
      const startMs = performance.now()
      await put()
      state.slowestMs = Math.max(state.slowestMs, performance.now() - startMs)
    }
  }
  const overHttp = (at: number) => async () =>
    expect((await c.nodes[at]!.admin.request('/kv/http', { method: 'PUT', body: 'v' })).status).toBe(200)
  const writers = [() => c.client.put('a', 'v'), () => c.client.put('b', 'v'), ...[0, 1, 2, 4].map(overHttp)].map(write)
  await sleep(500)
  const voters = joining.map(({ name }) => name)
  await c.client.changeReplicas({ rangeId: (await c.leader()).range.id, voters })
  await sleep(3_000)
  state.isRunning = false
  await Promise.all(writers)
  expect((await c.leader()).range.describe().config.voters.toSorted()).toEqual(joining.map(({ id }) => id).toSorted())
  expect(state.slowestMs).toBeLessThan(500)
})
