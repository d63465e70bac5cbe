/** An operator runs the commands that the tools suggest, exactly as they are printed. */
import { expect } from '@jest/globals'
import { type NodeCluster, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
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
  expect(commandsIn(stderr)).toEqual([...new Set(commandsIn(report))])
  expect((await c.named('n1').admin.request('/readyz?strict')).status).toBe(200)
  if (state === 'dead') await c.named('n2').start()
  await follow(c, /`base-kv node undrain n2`/.exec(await status(c, /undrain n2/))![0])
  await status(c, TOLERANT)
})

test.each(['drain', 'decommission'])('status says how to undo the %s of a spare node', async (verb) => {
  const c = await startNodes(4)
  await sleep(10_000)
  await ok(c, `node ${verb} n2`)
  await follow(c, await status(c, /^healthy[^]*info: node n2 is \w+ed /))
  expect(await status(c, TOLERANT)).not.toContain('info: node n2')
})

test('undrain warns if the node is not running', async () => {
  const c = await startNodes(3)
  c.named('n2').crash()
  await sleep(10_000)
  await run(c, 'node decommission n2')
  expect((await run(c, 'node undrain n2')).stderr).toContain('n2 is not reachable')
})

const TWO_SERVICES = { settings: { stores: ['kv.store', 'dist.worker'] } }

test('the preview of a recovery covers every service', async () => {
  const c = await startNodes(3, TWO_SERVICES)
  await status(c, TOLERANT)
  for (const name of ['n2', 'n3']) c.named(name).crash()
  expect((await follow(c, await status(c, /^unavailable/))).match(/"planned"/g)).toHaveLength(2)
})

test('a hint acts on the service that it is about', async () => {
  const c = await startNodes(3, TWO_SERVICES)
  await status(c, TOLERANT)
  const own = (line: string) => run(c, `${line} --service dist.worker`)
  const [{ id }] = JSON.parse((await own('range list')).stdout)
  expect(await ok(c, 'range list')).not.toContain(id)
  for (const line of ['range transfer --to n1', 'balancer why', 'range recover --node n1 --accept-data-loss'])
    expect(await follow(c, (await own(`${line} --range 1_1`)).stderr)).toContain(id)

  const path = '/store/balancer/rules?store_name=dist.worker&balancer_factory_class=replica-count'
  expect(await follow(c, (await c.named('n1').admin.request(path)).text)).toContain('dist.worker.balance')

  await own('balancer disable replica-count')
  await sleep(2_000)
  await follow(c, (await own('balancer why')).stdout)
  await sleep(2_000)
  expect(commandsIn((await own('balancer why')).stdout)).toEqual([])

  c.named('n2').crash()
  await status(c, /^degraded/)
  const { problems } = JSON.parse(await ok(c, 'status'))
  expect(await follow(c, problems.find(({ service }) => service === 'dist.worker').hint)).toContain(id)
})

test('a name from another interface gets a suggestion', async () => {
  const c = await startNodes(1)
  for (const [name, meant] of [
    ['ReplicaCntBalancer', 'replica-count'],
    ['RangeLeaderBalancerFactory', 'range-leader'],
    ['RangeSplitBalancer', 'range-split'],
  ])
    expect((await run(c, `balancer state ${name}`)).stderr).toContain(`did you mean ${meant}?`)
  expect((await c.named('n1').admin.request('/status')).text).toContain('did you mean /cluster/health?')
})
