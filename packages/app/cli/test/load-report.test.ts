import { expect, jest } from '@jest/globals'
import { noBalancers, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { type Result, start } from './simulated-cli.ts'

async function loadThroughOutage({
  recovers,
  isInterrupted,
}: Record<'recovers' | 'isInterrupted', boolean>): Promise<Result> {
  const c = await startNodes(1, { settings: noBalancers })
  const { result } = start(c, 'load --rate 5 --duration 30s --timeout 1s')
  // `start` restores this method when the command ends.
  const once = jest.fn<(name: string, listener: (name: string) => void) => void>()
  Object.defineProperty(process, 'once', { value: once })
  await sleep(3_000)
  c.named('n1').crash()
  await sleep(3_000)
  if (recovers) await c.named('n1').start()
  await sleep(15_000)
  if (isInterrupted) once.mock.calls.find(([name]) => name === 'SIGINT')?.[1]('SIGINT')
  return result
}

test('Ctrl-C after an outage says when the errors occurred, and does not fail with one', async () => {
  const { code, stderr } = await loadThroughOutage({ recovers: true, isInterrupted: true })
  expect(stderr).toMatch(/^warning: .* between \d s and \d s into the run, and all later operations succeeded\n$/)
  expect(code).toBe(130)
})

test('Ctrl-C during an outage fails with the last error', async () => {
  expect((await loadThroughOutage({ recovers: false, isInterrupted: true })).code).toBe(69)
})

test('a complete run fails if any operation did', async () => {
  const { code, stderr } = await loadThroughOutage({ recovers: true, isInterrupted: false })
  expect(stderr).toMatch(/into the run.*\nerror /)
  expect(code).not.toBe(0)
})
