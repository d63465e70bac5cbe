/** Planned changes at the moments at which they are most likely to fail a call. */
import { expect } from '@jest/globals'
import { unaryCalls } from '../src/planned/call-kinds.ts'
import { EveryCall } from '../src/planned/every-call.ts'
import { Operator } from '../src/planned/operator.ts'
import { Calls } from '../src/scripted/calls.ts'
import { noBalancers, sleep, startNodes, test } from '../src/scripted/nodes.ts'
import { chargeForRequestTables } from '../src/scripted/table-cost.ts'
import { requestTableOf } from '../src/stores/limits.ts'

test('slow nodes merge full request tables without an election or a failed call', async () => {
  using _cost = chargeForRequestTables(0.05)
  const c = await startNodes(3, { settings: noBalancers, limits: requestTableOf(400), latencyMs: 5 })
  const load = new EveryCall(c, { callers: 1, pauseMs: 100 })
  const operator = new Operator(c, load)
  await operator.split('b')
  await load.age('e', 900, 25)
  const term = async (): Promise<number> => (await c.leaderOf('a')).range.describe().term
  const before = await term()
  await load.whileBusy(() => operator.merge('b'))
  await load.stop()
  expect(load.calls.failures).toEqual([])
  expect(await term()).toBe(before)
})

test('a node that stops answers the transactions that were forwarded to it', async () => {
  const c = await startNodes(3, { settings: noBalancers, latencyMs: 5, syncMs: 25 })
  const coordinator = await c.leader()
  await c.client.split({ key: 'm' })
  const [calls, channel] = [new Calls(), c.channel(c.others(coordinator)[0]!)]
  let isStopped = false
  const callers = Array.from({ length: 12 }, async (_, at) => {
    // The shared key keeps transactions waiting until after the hand-over.
    const step = { here: `a${at}`, there: 'z', value: 'x' }
    await sleep(25 * at)
    while (!isStopped) await calls.measure('txn', async () => unaryCalls.txn?.(channel, step))
  })
  await sleep(600)
  await coordinator.stop()
  isStopped = true
  await Promise.all(callers)
  expect(calls.failures).toEqual([])
})
