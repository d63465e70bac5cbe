import { expect } from '@jest/globals'
import { noBalancers, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { run } from './simulated-cli.ts'

test('watch reports on standard error when it is disconnected and when it is back', async () => {
  const cluster = await startNodes(1, { settings: noBalancers })
  const node = await cluster.leader()
  const watching = run(cluster, 'watch key --limit 1 --output json')
  await sleep(5_000)
  await node.stop()
  await node.start()
  await sleep(5_000)
  await cluster.client.put('key', 'value')
  const { code, stdout, stderr } = await watching
  expect(code).toBe(0)
  expect(JSON.parse(stdout)).toMatchObject({ key: 'key', value: 'value' })
  expect(stderr).toMatch(/^watch disconnected: .+; retrying\nwatch reconnected\n$/)
})
