/** An operator runs the commands that the tools suggest, exactly as they are printed. */
import { expect } from '@jest/globals'
import { type NodeCluster, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit/internal'
import { ok, run } from './simulated-cli.ts'

const commandsIn = (text: string): string[] => [...text.matchAll(/`base-kv ([^`]+)`/g)].map(([, line]) => line!)

async function follow(c: NodeCluster, text: string): Promise<string> {
  expect(commandsIn(text)).not.toEqual([])
  let output = ''
  for (const line of commandsIn(text)) output += await ok(c, line)
  return output
}

const status = (c: NodeCluster, expected: RegExp): Promise<string> =>
  until(`status matches ${expected}`, async () => {
    await sleep(2_000)
    const { stdout } = await run(c, 'status -o table')
    return expected.test(stdout) && stdout
  })

const TOLERANT = /^healthy.*any one node may fail/

test('the advice for one of three nodes keeps its voters', async () => {
  const c = await startNodes(3)
  c.named('n2').crash()
  await follow(c, await status(c, /^degraded/))
  await c.named('n2').start()
  await status(c, TOLERANT)
})

test('a decommission is advised once another node can take the replicas', async () => {
  const c = await startNodes(3)
  c.named('n2').crash()
  await status(c, /^degraded[^]*add a node/)
  await c.add().start()
  await follow(c, await status(c, /decommission/))
  expect(await status(c, TOLERANT)).not.toContain('n2')
})

test.each(['dead', 'running'])('the removal of a %s third node is reported until it is undone', async (state) => {
  const c = await startNodes(3)
  if (state === 'dead') c.named('n2').crash()
  await sleep(10_000)
  const { stderr } = await run(c, 'node decommission n2')
  await sleep(120_000)
  const report = await status(c, /^degraded[^]*has 2 of 3 voters/)
  expect(commandsIn(stderr)).toEqual(commandsIn(report))
  expect((await c.named('n1').admin.request('/readyz?strict')).status).toBe(200)
  if (state === 'dead') await c.named('n2').start()
  await follow(c, report)
  await status(c, TOLERANT)
})

test('a cluster that shrinks on purpose is healthy once its rule is lowered', async () => {
  const c = await startNodes(3)
  await ok(c, 'node decommission n2 n3')
  await status(c, /^degraded/)
  await ok(c, 'balancer rules set replica-count votersPerRange=1')
  await status(c, /^healthy/)
})
