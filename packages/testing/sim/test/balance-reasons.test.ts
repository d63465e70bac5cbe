/** What the balancers tell operators while they handle simulated workloads. */
import { expect, test } from '@jest/globals'
import { type Controller, explain } from '@base-kv/runtime/internal'
import { runWorkload } from '../src/balance/workload-run.ts'
import { workloads } from '../src/balance/workloads.ts'

/** Internal terms, failed arithmetic, and numbers that were not rounded or have no unit. */
const UNREADABLE = /\b(units?|benefit|cost|relie\w+|landscape|NaN|Infinity|undefined)\b|\d{4}|\d\.\d\d| -\d/

function run(name: string, seconds: number, inspect: (controller: Controller) => void): void {
  runWorkload({ ...workloads.find((one) => one.name === name)!, seconds }, { seed: 1, balances: true, inspect })
}

test.each([
  ['zipfian', 90],
  ['bursts-hot-key', 40],
  ['cycle-1m', 60],
  ['saturated-writes', 30],
  ['oversplit', 90],
  ['grow-reads', 360],
])('the reasons under the workload %s have no internal units', (name, seconds) => {
  const reasons = new Set<string>()
  run(name, seconds, (controller) => {
    const { instances, situation } = controller.snapshot()
    const explained = explain(instances, situation).flatMap(({ balancers }) => balancers)
    for (const { reason } of [...explained, ...controller.decided()]) reasons.add(reason)
  })
  expect(reasons.size).toBeGreaterThan(5)
  expect([...reasons].filter((reason) => UNREADABLE.test(reason))).toEqual([])
})

test('a wait is logged once, although its measurements change', () => {
  let waits: string[] = []
  run('saturated-reads', 22, (controller) => {
    waits = controller.decided().flatMap(({ reason }) => (reason.includes('must last') ? reason : []))
  })
  expect(waits).toHaveLength(1)
})
