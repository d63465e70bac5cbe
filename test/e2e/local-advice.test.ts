/** What the commands print while a user breaks and repairs a local cluster. */
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { runs, TestCluster } from '../harness/cluster.ts'

test('commands that take several nodes change none if a name is wrong', async () => {
  await using cluster = await TestCluster.up()
  const running = () => cluster.nodes().flatMap(({ name, pid }) => (runs(pid) ? name : []))
  for (const verb of ['kill', 'stop'])
    expect(await cluster.run(['cluster', verb, 'n1', 'n9'])).toMatchObject({ code: 2 })
  expect(running()).toEqual(['n1', 'n2', 'n3'])
  expect(await cluster.ok(['cluster', 'kill', 'n1', 'n2', 'n1'])).toMatch(/^killed n1 .*\nkilled n2 .*\n$/)
  expect(await cluster.run(['cluster', 'start', 'n1', 'n9'])).toMatchObject({ code: 2 })
  expect(running()).toEqual(['n3'])
  expect(await cluster.ok(['cluster', 'stop', 'n3', 'n3'])).toBe('stopped n3\n')
})

test('a cluster that grows from one node does not keep bootstrap.expect 1', async () => {
  await using cluster = await TestCluster.up({ nodes: 1 })
  const status = async () => (await cluster.run(['status', '-o', 'table'])).stdout
  await cluster.ok(['cluster', 'add'])
  await until('status has the notice', async () => (await status()).includes('n1 has bootstrap.expect 1'))
  expect(await status()).toMatch(/hint: .*cluster down` and .*cluster up`/)
  for (const verb of ['stop', 'start']) await cluster.ok(['cluster', verb, 'n1'])
  await until('the notice ends', async () => /^healthy: 2 of 2(?![^]*bootstrap\.expect)/.test(await status()))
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
