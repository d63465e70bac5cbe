/** What the commands print while a user breaks and repairs a local cluster. */
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit/internal'
import { runs, TestCluster } from '../harness/cluster.ts'

test('cluster kill takes several nodes, and kills none if a name is wrong', async () => {
  await using cluster = await TestCluster.up()
  const running = () => cluster.nodes().flatMap(({ name, pid }) => (runs(pid) ? name : []))
  expect(await cluster.run(['cluster', 'kill', 'n1', 'n9'])).toMatchObject({ code: 2 })
  expect(running()).toEqual(['n1', 'n2', 'n3'])
  expect(await cluster.ok(['cluster', 'kill', 'n1', 'n2', 'n1'])).toMatch(/^killed n1 .*\nkilled n2 .*\n$/)
  expect(running()).toEqual(['n3'])
})

test('cluster down without a cluster does not advise starting one', async () => {
  await using cluster = await TestCluster.reserve()
  expect(await cluster.run(['cluster', 'down'])).toMatchObject({ code: 69, stderr: expect.stringMatching(/--data/) })
  expect((await cluster.run(['cluster', 'down'])).stderr).not.toContain('cluster up')
  expect((await cluster.run(['cluster', 'status'])).stderr).toContain('cluster up')
})

test('status and can-stop name the command that brings a local node back', async () => {
  await using cluster = await TestCluster.up()
  await using other = await TestCluster.up({ nodes: 2 })
  const prints = (line: string, text: string, env = {}) =>
    until(`${line} prints ${text}`, async () =>
      (await cluster.run([...line.split(' '), '-o', 'table'], { env })).stdout.includes(text),
    )
  await cluster.ok(['cluster', 'pause', 'n2'])
  await prints('status --timeout 3s', 'cluster resume n2`')
  for (const one of [cluster, other]) await one.ok(['cluster', 'kill', 'n2'])
  for (const line of ['status', 'node can-stop n1']) await prints(line, 'cluster start n2`')
  await prints('status', 'hint: start it;', { BASE_KV_DATA: other.folder })
  expect(await cluster.ok(['cluster', 'start', 'n2'])).toMatch(/n2 is serving \(pid \d+\)\n$/)
})
